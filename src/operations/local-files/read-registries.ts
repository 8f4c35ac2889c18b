/** Reads the credentials and certificates of the cluster file's registries. */

import { readFile } from 'node:fs/promises';
import type { Registry } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import { fileProblem } from '../../model/file-problem.ts';
import type { Login } from '../../model/host-extras.ts';
import { Secret } from '../../model/secret.ts';
import { decodeText } from '../../model/text.ts';

/** Throws CLUSTER_FILE if a file cannot be read, and PASSWORD_MISSING without a password. */
export async function readRegistries({ registryOptions = [] }: ClusterSpec): Promise<readonly Registry[]> {
  return Promise.all(
    registryOptions.map(async ({ host, mirror, login, caFile }) => {
      const use = { what: `the registry ${host}`, key: 'registries' };
      return { host, mirror, credentials: login && (await readLogin(use, login)), ca: caFile && (await readText(use, caFile)) };
    }),
  );
}

/** For errors: what needs it, and its key below spec. */
interface Use {
  readonly what: string;
  readonly key: string;
}

/** Returns USER:PASSWORD. */
export async function readLogin(use: Use, { username, password }: Login): Promise<Secret> {
  const text = password.kind === 'environment' ? process.env[password.variable] : await readText(use, password.path);
  const [line = ''] = text?.split(/\r?\n/) ?? [];
  if (line !== '') return new Secret(`${username}:${line}`);
  const where = password.kind === 'environment' ? `the environment variable ${password.variable}` : `the first line of ${password.path}`;
  throw new Failure('PASSWORD_MISSING', `there is no password for ${use.what}: ${where} is empty`, {
    remedy: `set it, or correct spec.${use.key} in the cluster file`,
  });
}

export async function readText({ what, key }: Use, path: string): Promise<string> {
  return readFile(path).then(decodeText, (cause: unknown) => {
    throw new Failure('CLUSTER_FILE', `${path}, for ${what}, ${fileProblem(cause)}`, {
      remedy: `correct spec.${key} in the cluster file`,
      cause,
    });
  });
}
