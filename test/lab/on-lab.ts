/** Shared by the tests on the lab: runs the CLI as users do, runs commands on hosts, and waits for conditions. */

import { setTimeout as delay } from 'node:timers/promises';
import { realClock } from '../../src/engine/clock.ts';
import { patiently } from '../../src/engine/patience.ts';
import { requireHost, requireLab } from '../../src/lab/lab-file.ts';
import { labSshCommand } from '../../src/lab/lab-ssh.ts';
import { runInLab } from '../../src/lab/run-in-lab.ts';
import type { RunResult } from '../../src/model/connection.ts';
import type { EventBody } from '../../src/model/event.ts';
import { Failure } from '../../src/model/failure.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import { noteClusterFile, printedByTrivet, spawnTrivet, type TrivetOptions } from './parts/spawn-trivet.ts';
import { changedLab, commandClock, underInvariants } from './parts/under-invariants.ts';
import { until } from './parts/until.ts';

export { commandClock, printedByTrivet, until };

export const emit = (event: EventBody): void => {
  if (event.kind === 'progress') process.stderr.write(`${event.task}: ${event.message}\n`);
};

/** Runs ./trivet ARGS without a terminal. Throws if it has violated an invariant of a lab's cluster. */
export async function trivet(args: readonly string[], options: TrivetOptions = {}): Promise<RunResult> {
  noteClusterFile(args);
  const lab = changedLab(args);
  return lab === undefined ? spawnTrivet(args, options) : underInvariants(lab, args, () => spawnTrivet(args, options));
}

/** Runs ./trivet ARGS and returns its standard output; throws with its errors if it fails. */
export async function trivetOk(...args: readonly string[]): Promise<string> {
  const result = await trivet(args);
  if (result.code !== 0) throw new Error(`trivet ${args.join(' ')} ended with ${result.code}:\n${result.stderr}`);
  return result.stdout;
}

/** The path of the bundle with the default version of Kubernetes, or another one; creates it if it is not cached. */
export async function testBundle(version: string = defaultKubernetesVersion): Promise<string> {
  return (await trivetOk('bundle', 'create', '--from', 'source', '--kubernetes', version)).trim();
}

/** Runs a shell command as root on a host of the lab. Logs in again if sshd dropped the connection before that, as a busy one does. */
export async function onHost(lab: string, machine: string, command: string, timeoutSeconds = 240): Promise<RunResult> {
  const argv = labSshCommand(lab, requireHost(await requireLab(lab), machine), [command]);
  for (let left = 3; ; left -= 1) {
    const result = await runInLab(lab, argv, { timeoutSeconds });
    if (left === 0 || result.code !== 255 || !result.stderr.includes('kex_exchange_identification')) return result;
    await delay(1000);
  }
}

/**
 * Runs a shell command on a host and returns its standard output; throws on a non-zero exit. Repeats it if the API or etcd did not answer for a
 * moment, as the engine does.
 */
export async function outputOf(lab: string, machine: string, command: string): Promise<string> {
  const patience = { clock: realClock, signal: new AbortController().signal, emit, task: machine, limitSeconds: 120 };
  return patiently(patience, async () => {
    const { code, stdout, stderr } = await onHost(lab, machine, command);
    if (code === 0) return stdout.trim();
    throw new Failure('STEP_FAILED', `${machine}: ${command}: exit ${code}: ${stderr}`, { findings: stderr.trim().split('\n') });
  });
}

/** The hosts that hold the VIP now. One that is off has none; one that is busy is asked again. */
export async function vipHolders(lab: string, machines: readonly string[]): Promise<readonly string[]> {
  const addresses = async (machine: string) => {
    for (const seconds of [5, 15]) {
      const result = await onHost(lab, machine, 'hostname -I', seconds).catch(() => undefined);
      if (result !== undefined) return result.stdout.split(/\s+/);
    }
    return [];
  };
  const found = await Promise.all(machines.map(async (machine) => ((await addresses(machine)).includes('192.0.2.100') ? [machine] : [])));
  return found.flat();
}

/** While the VIP moves, one reading may find it on two hosts. Drills allow VRRP the same time to settle. */
const settleMs = 3000;

/** Waits until a host holds the VIP, and returns it. Throws if several keep it: waiting for one of them to give up would hide that. */
export async function vipHolder(lab: string, machines: readonly string[]): Promise<string> {
  let found: readonly string[] = [];
  let since = 0;
  await until('a holder of the VIP', 30, async () => {
    const [before, asked] = [found.join(), performance.now()];
    found = await vipHolders(lab, machines);
    if (found.join() !== before) since = performance.now();
    return found.length === 1 || (found.length > 1 && asked - since > settleMs);
  });
  if (found.length > 1) throw new Error(`${found.join(' and ')} hold the VIP at once`);
  return found[0] ?? '';
}

/** Waits until `trivet status` has no problem, and returns its JSON. Does not wait for one of two holders of the VIP to give up. */
export async function healthyStatus(file: string) {
  let splits = 0;
  let text = '';
  await until(
    'trivet status is healthy',
    180,
    async () => {
      const { code, stdout, stderr } = await trivet(['status', '-f', file, '-o', 'json'], { env: { TRIVET_TEST_QUIET: '1' } });
      text = stdout;
      splits = stdout.includes('all hold the virtual IP') ? splits + 1 : 0;
      if (code !== 0 && splits < 3) throw new Error(stdout === '' ? stderr : JSON.stringify(JSON.parse(stdout).problems));
      return true;
    },
    2000,
  );
  if (splits > 0) throw new Error(JSON.parse(text).problems.join('; '));
  return JSON.parse(text);
}

/** Waits until a dry run of `up` finds no difference, and proves that `up` changes nothing. */
export async function expectNothingToChange(file: string): Promise<void> {
  const options = { env: { TRIVET_TEST_QUIET: '1' } };
  await until(
    'there is nothing to change',
    60,
    async () => {
      const { stdout, stderr } = await trivet(['plan', '-f', file, '--verbose', '-o', 'json'], options);
      if (stdout === '') throw new Error(stderr);
      const { steps, skipped, edits } = JSON.parse(stdout);
      if (steps.length + skipped.length + edits.length > 0) throw new Error(stdout);
      return true;
    },
    2000,
  );
  const { changed } = JSON.parse(await trivetOk('up', '-f', file, '-y', '-o', 'json'));
  if (changed !== 0) throw new Error(`up changed ${changed} steps that a dry run had found done`);
}

declare module 'vitest' {
  interface TaskMeta {
    /** In a file without a cluster: after this test has failed, the file does not run again. */
    safety?: boolean;
    /** Of a story that makes choices at random. It is stored with the result. */
    seed?: number;
  }
}
