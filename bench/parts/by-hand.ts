/** Runs the scripts in bench/ that type the documented commands: the baselines for trivet. */

import { mkdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { enterLab } from '../../src/lab/run-in-lab.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { nodes } from '../../src/model/cluster.ts';
import type { ClusterSpec } from '../../src/model/cluster-spec.ts';
import { readSpec } from '../../src/spec/read-spec.ts';
import { type TimedRun, timedRun } from './timed-run.ts';

/**
 * Runs one of the scripts in bench/ with documented commands, inside the lab's network. `write` fills its folder beforehand. Throws its output
 * if it fails.
 */
export async function runByHand(
  script: string,
  lab: string,
  {
    write,
    args = [],
    signal,
  }: { readonly write: (folder: string) => Promise<void>; readonly args?: readonly string[]; readonly signal: AbortSignal },
): Promise<TimedRun> {
  const folder = join(tmpdir(), `trivet-by-hand-${lab}`);
  try {
    await rm(folder, { recursive: true, force: true });
    await mkdir(folder, { mode: 0o700 });
    await write(folder);
    const run = await timedRun(enterLab(lab, ['sh', join(packageRoot(), 'bench', script), folder, ...args]), signal);
    if (run.code !== 0) throw new Error(`${script} ended with status ${run.code}:\n${run.stdout}\n${run.stderr}`);
    return run;
  } finally {
    // It contains the token and the key of the join.
    await rm(folder, { recursive: true, force: true });
  }
}

/** Writes the input that all scripts need: ssh_config, and `hosts` with name, address and role. */
export async function writeHosts(directory: string, lab: string, clusterFile: string): Promise<void> {
  const spec = await specOf(clusterFile);
  const list = nodes(spec).map(({ name, address, roles }) => `${name} ${address} ${roles.includes('master') ? 'master' : 'worker'}\n`);
  await writeFile(join(directory, 'hosts'), list.join(''));
  await writeFile(join(directory, 'ssh_config'), sshConfig(spec, lab, directory));
}

/** Reuses connections, so that the scripts need no handshake for each command. */
function sshConfig(cluster: ClusterSpec, lab: string, directory: string): string {
  const { key, knownHosts } = labDirectories(lab);
  const common = [
    'User root',
    `IdentityFile ${key}`,
    'IdentitiesOnly yes',
    'BatchMode yes',
    'StrictHostKeyChecking yes',
    `UserKnownHostsFile ${knownHosts}`,
    'LogLevel ERROR',
    'ControlMaster auto',
    'ControlPersist 5',
    `ControlPath ${directory}/%n.sock`,
  ];
  const hosts = nodes(cluster).map(({ name, address, ssh }) => `Host ${name}\n  HostName ${address}\n  Port ${ssh.port}\n`);
  return `${hosts.join('')}Host *\n${common.map((line) => `  ${line}\n`).join('')}`;
}

/** Throws if the cluster file has errors. */
export async function specOf(clusterFile: string): Promise<ClusterSpec> {
  const read = await readSpec(clusterFile);
  if (read.kind !== 'ok') throw new Error(`the lab's cluster file ${clusterFile} is invalid`);
  return read.spec;
}
