/**
 * Kills the operations of a running cluster with SIGKILL at random points: each next run of the same command must continue, until it is
 * complete and the cluster is healthy. About five minutes each. TRIVET_KILLS: kills of each operation; TRIVET_SEED: repeats a run.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { type Lab, requireHost, requireLab } from '../../src/lab/lab-file.ts';
import { powerOff } from '../../src/lab/power.ts';
import { emit, healthyStatus, trivetOk, until, vipHolders } from '../lab/on-lab.ts';
import { killOften } from '../lab/parts/kill-often.ts';
import { sshProcesses, tracesOn } from '../lab/parts/killed-run-traces.ts';
import { reinstall } from '../lab/parts/returning-host.ts';
import { storyLab } from '../lab/parts/story-lab.ts';
import { seededRandom } from '../parts/seeded-random.ts';

const name = 'killoperations';
const masters = ['m1', 'm2', 'm3', 'm4'];
const { directory } = labDirectories(name);
const file = join(directory, 'three-masters.yaml');
const kills = Number(process.env.TRIVET_KILLS ?? 20);
const seed = Number(process.env.TRIVET_SEED ?? Date.now() % 1_000_000);
let lab: Lab;

storyLab(name, file, { masters: masters.length, workers: 1 });
beforeAll(async () => {
  lab = await requireLab(name);
});

/** `prepare`: returns the arguments of a command that has work to do. `round`: 0 at first, then the number of times it has completed. */
function killed(operation: string, prepare: (round: number) => Promise<readonly string[]>): void {
  test(`${operation}, killed ${kills} times, continues each time and completes`, { timeout: 40 * 60_000 }, async () => {
    console.log(`seed: TRIVET_SEED=${seed}`);
    let round = 0;
    await killOften({
      cluster: name,
      kills,
      random: seededRandom(seed),
      prepare: () => prepare(round++),
      startsOver: operation === 'restore',
    });
    await healthyStatus(file);
    expect(await vipHolders(name, masters)).toHaveLength(1);
  });
}

killed('join', async () => {
  if (await isListed('m4')) await trivetOk('remove', 'm4', '-f', file, '-y');
  return ['join', '--master', at('m4'), '-f', file];
});

killed('remove of a working host', async () => {
  if (!(await isListed('m4'))) await trivetOk('join', '--master', at('m4'), '-f', file, '-y');
  return ['remove', 'm4', '-f', file];
});

killed('a change of settings', async (round) => {
  const extraArgs = [{ name: 'profiling', value: String(round % 2 === 1) }];
  await writeFile(file, await withSetting(['apiServer', 'extraArgs'], extraArgs));
  return ['up', '-f', file];
});

killed('certs renew', async (round) => {
  // New certificates are renewed if their validity is not that of the file.
  const path = join(directory, 'other-validity.yaml');
  await writeFile(path, await withSetting(['certificateValidityPeriod'], round % 2 === 0 ? '4380h0m0s' : '8760h0m0s'));
  return ['certs', 'renew', '-f', path];
});

killed('replace of a dead host, first of the founder', async (round) => {
  if (round === 0 && (await isListed('m4'))) await trivetOk('remove', 'm4', '-f', file, '-y');
  const listed = await Promise.all(masters.map(isListed));
  const spare = masters.find((_, index) => !listed[index]) ?? '';
  const victim = masters.find((_, index) => listed[index]) ?? '';
  // The last victim is off, and has its old data.
  if (round > 0) await reinstall(lab, spare);
  await healthyStatus(file);
  await powerOff({ lab: name, machine: victim, emit });
  return ['replace', victim, at(spare), '-f', file];
});

killed('restore', async () => {
  await healthyStatus(file);
  const { path } = JSON.parse(await trivetOk('backup', 'now', '-f', file, '-o', 'json'));
  return ['restore', path, '--discard-changes', '-f', file];
});

test('then up has nothing to change, and nothing of the killed runs is left', async () => {
  await trivetOk('up', '-f', file, '-y');
  expect(JSON.parse(await trivetOk('up', '-f', file, '-y', '-o', 'json'))).toMatchObject({ changed: 0, skipped: [] });
  for (const machine of ['w1', ...masters]) {
    if (await isListed(machine)) expect(`${machine}: ${await tracesOn(name, machine)}`).toBe(`${machine}: `);
  }
  await until('the killed runs’ ssh processes end', 60, async () => (await sshProcesses(name)).length === 0, 1000);
});

function at(machine: string): string {
  return `${machine}=${requireHost(lab, machine).address}`;
}

async function isListed(machine: string): Promise<boolean> {
  return new RegExp(`\\bname: ${machine}\\b`).test(await readFile(file, 'utf8'));
}

/** Returns the cluster file with another value in kubeadm's ClusterConfiguration. */
async function withSetting(path: readonly string[], value: unknown): Promise<string> {
  const document = parseDocument(await readFile(file, 'utf8'));
  document.setIn(['spec', 'kubernetes', 'kubeadm', 'clusterConfiguration', ...path], document.createNode(value));
  return String(document);
}
