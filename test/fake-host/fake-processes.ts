/** A host's /proc and /var/log/pods in a directory, for the functions of processes.sh. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface PodProcess {
  readonly pid: number;
  /** Of the container and its program. */
  readonly name: string;
  /** Default: the static pod of that component on m1. */
  readonly pod?: string;
  readonly uid?: string;
  readonly args?: readonly string[];
}

/** Adds a process of a pod to `directory`/proc, and its logs to `directory`/pods. */
export function addPodProcess(directory: string, process: PodProcess): void {
  const { pid, name, pod = `kube-system_${name}-m1`, uid = pid.toString(16).padStart(32, 'a'), args = [] } = process;
  addProcess(
    directory,
    pid,
    [name, ...args],
    `/kubepods.slice/kubepods-burstable-pod${uid.replaceAll('-', '_')}.slice/cri-containerd-1.scope`,
  );
  mkdirSync(join(directory, `pods/${pod}_${uid}/${name}`), { recursive: true });
}

export function addProcess(directory: string, pid: number, argv: readonly string[], cgroup: string): void {
  const at = (name: string) => join(directory, `proc/${pid}`, name);
  mkdirSync(at(''), { recursive: true });
  writeFileSync(at('comm'), `${argv[0]?.slice(0, 15)}\n`);
  writeFileSync(at('cmdline'), argv.map((word) => `${word}\0`).join(''));
  writeFileSync(at('cgroup'), `0::${cgroup}\n`);
}
