/**
 * One group of the cpu controller for all programs of the operator, which weighs as much as one host. Without it, every ssh would. With
 * cgroup v2, the operator's session is such a group already.
 */

import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';

const root = '/sys/fs/cgroup/cpu';
const group = `${root}/trivetlab-operator`;

/** Moves this process there; its children inherit the group. */
export function joinOperators(): void {
  if (!existsSync(`${root}/cpu.shares`) || readFileSync('/proc/self/cgroup', 'utf8').includes(':/trivetlab-operator\n')) return;
  unlessRefused(() => {
    mkdirSync(group, { recursive: true });
    writeFileSync(`${group}/cgroup.procs`, String(process.pid));
  });
}

/** After the last lab. Its processes run on. */
export function removeOperators(): void {
  unlessRefused(() => {
    for (const pid of readFileSync(`${group}/cgroup.procs`, 'utf8').match(/\d+/g) ?? [])
      unlessRefused(() => writeFileSync(`${root}/cgroup.procs`, pid));
    rmdirSync(group);
  });
}

/** A lab works without the group, and processes end at any time. */
function unlessRefused(action: () => void): void {
  try {
    action();
  } catch {
    return;
  }
}
