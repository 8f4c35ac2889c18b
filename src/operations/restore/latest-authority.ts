/** This computer keeps the certificate of a new CA: after the loss of all hosts, nothing else tells that a backup has replaced keys. */

import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { makeDirectory, stateDirectory } from '../../local/directories.ts';
import { replaceFile } from '../../local/replace-file.ts';
import { masters, reachableHosts } from '../../model/cluster.ts';
import type { Site } from '../decision.ts';

/** `id`: of the cluster, as its backups have it. */
export function authorityPath(id: string): string {
  return join(stateDirectory(), 'authorities', `${id.replaceAll(/\W/g, '')}.crt`);
}

export async function keepAuthority({ cluster, reader }: Site): Promise<void> {
  const [master] = reachableHosts(cluster, masters(cluster));
  const { caSha256, caText } = master ? await reader()(master, clusterTraces) : {};
  if (caSha256 === undefined || caText === undefined) return;
  makeDirectory(dirname(authorityPath(caSha256)), 0o700);
  await replaceFile(authorityPath(caSha256), caText, 0o644);
}

export function keptAuthority(id: string): Promise<string | undefined> {
  return readFile(authorityPath(id), 'utf8').catch(() => undefined);
}
