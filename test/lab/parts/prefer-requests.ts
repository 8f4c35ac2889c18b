/** Gives etcd, the apiservers, their gates and the steady clients CPU shares of their own, in place of the cores of real servers. */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { labHostId } from '../../../src/lab/lab-names.ts';

const root = '/sys/fs/cgroup/cpu';
/** Twice those of a host after preferHosts(). */
const shares = '20480';
const groupOf = (pid: string) => join(root, `lab-test-${pid}`);
const read = (pid: string, file: string) => readFileSync(`/proc/${pid}/${file}`, 'utf8');

/**
 * With five busy hosts on two cores, etcd is entitled to 3 % of a core and needs 10 %. It then waits for seconds, as do the clients, whose
 * requests time out. Also applies to processes that start later, until the returned function is called. Does nothing with cgroup v2.
 */
export function preferRequests(lab: Lab): () => void {
  if (!existsSync(join(root, 'cpu.shares'))) return () => undefined;
  const formerGroups = new Map<string, string>();
  const prefer = (pid: string) => {
    if (formerGroups.has(pid) || !handlesRequests(lab, pid)) return;
    const former = /:cpu(?:,cpuacct)?:(.*)/.exec(read(pid, 'cgroup'))?.[1] ?? '/';
    // A subshell of a gate.
    if (former.startsWith('/lab-test-')) return;
    mkdirSync(groupOf(pid), { recursive: true });
    formerGroups.set(pid, join(root, former));
    writeFileSync(join(groupOf(pid), 'cpu.shares'), shares);
    writeFileSync(join(groupOf(pid), 'cgroup.procs'), pid);
  };
  const release = (pid: string, former: string) => {
    for (const member of membersOf(pid)) unlessEnded(() => writeFileSync(join(former, 'cgroup.procs'), member));
    if (membersOf(pid).length > 0) return;
    rmdirSync(groupOf(pid));
    formerGroups.delete(pid);
  };
  const timer = setInterval(() => {
    // Process IDs are reused.
    for (const [pid, former] of formerGroups) if (!existsSync(`/proc/${pid}`)) release(pid, former);
    for (const pid of readdirSync('/proc')) if (/^\d/.test(pid)) unlessEnded(() => prefer(pid));
  }, 2000);
  return () => {
    clearInterval(timer);
    for (const [pid, former] of formerGroups) release(pid, former);
  };
}

function membersOf(pid: string): readonly string[] {
  return readFileSync(join(groupOf(pid), 'cgroup.procs'), 'utf8').match(/\d+/g) ?? [];
}

function handlesRequests(lab: Lab, pid: string): boolean {
  const [, program = '', parent] = /\((.*)\) \S (\d+)/.exec(read(pid, 'stat')) ?? [];
  if (Number(parent) === process.pid) return read(pid, 'cmdline').includes('probe-process');
  if (!['etcd', 'kube-apiserver', 'api-gate'].includes(program)) return false;
  return lab.machines.some(({ name }) => read(pid, 'cgroup').includes(`:/${labHostId(lab.name, name)}/`));
}

function unlessEnded(action: () => void): void {
  try {
    action();
  } catch (error) {
    if (!/ENOENT|ESRCH/.test(String(error))) throw error;
  }
}
