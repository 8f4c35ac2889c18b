/** Practice hosts on a computer with cgroup v1: each has its own cgroup in every hierarchy. */

import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { Failure } from '../model/failure.ts';
import { cgroupDirectories, frozenSoon, listIds, pidsBelow, removeTrees } from './cgroup-tree.ts';
import type { Cgroups } from './cgroups.ts';

/**
 * Uses all hierarchies, including the empty v2 one of a hybrid setup. nspawn derives its position from that one, and would otherwise put
 * all hosts into one systemd tree at its root, where stopping a service on one host kills it on all of them.
 */
export function cgroupV1(hierarchies: readonly string[]): Cgroups {
  const directoriesOf = (id: string) => hierarchies.map((hierarchy) => join(hierarchy, id));
  return {
    nspawn: {
      environment: { SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: '0' },
      // Required by the systemd of Debian 13 to boot on cgroup v1.
      initArguments: ['SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1'],
    },
    create: async (id) => {
      for (const hierarchy of hierarchies) await createIn(hierarchy, id);
    },
    enter: (id, argv) => {
      const script = 'while [ "$1" != -- ]; do echo $$ > "$1" || exit 1; shift; done; shift; exec "$@"';
      const files = directoriesOf(id).map((directory) => join(directory, 'cgroup.procs'));
      return ['/bin/sh', '-c', script, 'enter', ...files, '--', ...argv];
    },
    pids: (id) => pidsBelow(directoriesOf(id)),
    freeze: (id) => freeze(directoriesOf(id).find(isFreezer)),
    thaw: (id) => thawBelow(directoriesOf(id)),
    share: async (id, share) => {
      for (const directory of directoriesOf(id)) {
        const file = join(directory, 'cpu.shares');
        if (existsSync(file)) await writeFile(file, { small: '102', usual: '1024' }[share]);
      }
    },
    remove: (id) => removeTrees(directoriesOf(id)),
    ids: () => listIds(hierarchies),
  };
}

async function createIn(hierarchy: string, id: string): Promise<void> {
  const directory = join(hierarchy, id);
  await mkdir(directory, { recursive: true });
  if (!(await readdir(hierarchy)).includes('cpuset.cpus')) return;
  for (const file of ['cpuset.cpus', 'cpuset.mems']) await writeFile(join(directory, file), await readFile(join(hierarchy, file)));
}

/** Also freezes descendants. The state is FREEZING until the last process has stopped. */
async function freeze(directory: string | undefined): Promise<void> {
  if (directory === undefined)
    throw new Failure('LAB', 'the cgroup freezer is not available on this computer', {
      remedy:
        'Mount it: mkdir -p /sys/fs/cgroup/freezer && mount -t cgroup -o freezer freezer /sys/fs/cgroup/freezer, then create the lab again',
    });
  const file = join(directory, 'freezer.state');
  await writeFile(file, 'FROZEN');
  await frozenSoon(
    async () => (await readFile(file, 'utf8')).trim() === 'FROZEN',
    () => thawBelow([directory]),
  );
}

function isFreezer(directory: string): boolean {
  return directory.includes('/freezer/') || basename(directory) === 'freezer';
}

async function thawBelow(roots: readonly string[]): Promise<void> {
  for (const root of roots.filter(isFreezer)) {
    for (const directory of await cgroupDirectories(root))
      await writeFile(join(directory, 'freezer.state'), 'THAWED').catch(() => undefined);
  }
}
