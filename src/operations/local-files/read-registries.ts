/** Reads the credentials and certificates of the cluster file's registries. */

import { readFile } from 'node:fs/promises';
import type { ClusterSpec, Registry, RegistryOptions } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { fileProblem } from '../../model/file-problem.ts';
import { Secret } from '../../model/secret.ts';

/** Throws CLUSTER_FILE if a file cannot be read, and PASSWORD_MISSING without a password. */
export async function readRegistries({ registryOptions = [] }: ClusterSpec): Promise<readonly Registry[]> {
  return Promise.all(
    registryOptions.map(async ({ host, mirror, login, caFile }) => ({
      host,
      mirror,
      credentials: login === undefined ? undefined : await credentials(host, login),
      ca: caFile === undefined ? undefined : await content(host, caFile),
    })),
  );
}

async function credentials(host: string, { username, password }: NonNullable<RegistryOptions['login']>): Promise<Secret> {
  const text = password.kind === 'environment' ? process.env[password.variable] : await content(host, password.path);
  const [line = ''] = text?.split(/\r?\n/) ?? [];
  if (line !== '') return new Secret(`${username}:${line}`);
  const where = password.kind === 'environment' ? `the environment variable ${password.variable}` : `the first line of ${password.path}`;
  throw new Failure('PASSWORD_MISSING', `there is no password for the registry ${host}: ${where} is empty`, {
    remedy: 'set it, or correct spec.registries in the cluster file',
  });
}

async function content(host: string, path: string): Promise<string> {
  return readFile(path, 'utf8').catch((cause: unknown) => {
    throw new Failure('CLUSTER_FILE', `${path}, for the registry ${host}, ${fileProblem(cause)}`, {
      remedy: 'correct spec.registries in the cluster file',
      cause,
    });
  });
}
