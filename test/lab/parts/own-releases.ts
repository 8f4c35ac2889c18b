/** Fills a mirror and a registry with our own build, under the names of the official releases. */

import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { verifyBundle } from '../../../src/bundle/verify-bundle.ts';
import { cacheDirectory } from '../../../src/local/directories.ts';
import { trivetOk } from '../on-lab.ts';
import { type OfficialServers, officialServers } from './official-servers.ts';

/** A new directory on the disk of the cache: /tmp may be in memory, or forbid the devices of a root file system. */
export function largeScratch(): string {
  mkdirSync(cacheDirectory(), { recursive: true });
  return mkdtempSync(join(cacheDirectory(), 'scratch-'));
}

/**
 * Compiles what the cache lacks, but changes none of its bundles. Clients must use another cache, or they would keep these programs as the
 * official ones.
 */
export async function serveOwnReleases(scratch: string): Promise<OfficialServers> {
  const compiled = join(scratch, 'compiled');
  await trivetOk('bundle', 'create', '--from', 'source', '--containerd', '--output', compiled);
  const { files } = await verifyBundle(compiled);
  // Compiled bundles have no crictl, and trivet does not run it.
  const crictl = join(scratch, 'crictl');
  writeFileSync(crictl, '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  const programs = files.flatMap(({ path, names = [] }) => names.map((name) => [name, join(compiled, path)] as const));
  const references = files.flatMap(({ path, images = [] }) => (path === 'images/cluster.tar' ? images : []));
  return officialServers(mkdtempSync(join(scratch, 'servers-')), {
    program: join(compiled, 'binaries', 'kube'),
    programs: new Map([...programs, ['crictl', crictl]]),
    archive: join(compiled, 'images', 'cluster.tar'),
    references: references.filter((reference) => !reference.includes('/etcd:')),
  });
}
