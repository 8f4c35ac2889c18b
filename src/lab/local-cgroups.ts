/** The cgroups of this computer: v1 or v2. */

import { readFile } from 'node:fs/promises';
import { cgroupV1 } from './cgroup-v1.ts';
import { cgroupV2 } from './cgroup-v2.ts';
import type { Cgroups } from './cgroups.ts';

/** Whether this computer has any v1 hierarchy. */
export async function hasCgroupV1(): Promise<boolean> {
  return (await localMounts()).v1.length > 0;
}

async function localMounts(): Promise<ReturnType<typeof parseCgroupMounts>> {
  return parseCgroupMounts(await readFile('/proc/self/mounts', 'utf8'));
}

/** Returns the implementation for this computer: v1 if any v1 hierarchy is mounted. */
export async function localCgroups(): Promise<Cgroups> {
  const mounts = await localMounts();
  return mounts.v1.length > 0 ? cgroupV1([...mounts.v1, ...mounts.v2]) : cgroupV2(mounts.v2[0] ?? '/sys/fs/cgroup');
}

/** Returns the mount points of both versions. A hybrid setup also has the v2 hierarchy, without controllers. */
export function parseCgroupMounts(mounts: string): { readonly v1: readonly string[]; readonly v2: readonly string[] } {
  const fields = mounts.split('\n').map((line) => line.split(' '));
  const of = (type: string) => fields.flatMap(([, path, kind]) => (kind === type && path !== undefined ? [path] : []));
  // A program may have mounted a hierarchy of its own beside v2, as some VPNs do.
  return { v1: of('cgroup2').includes('/sys/fs/cgroup') ? [] : of('cgroup'), v2: of('cgroup2') };
}
