/**
 * A control-plane node is off while `up` adds a worker, first the founder, then another one with a second worker. Each returns afterwards.
 * About eight minutes.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { withoutHosts } from '../../src/spec/edit-hosts.ts';
import { emit, expectNothingToChange, healthyStatus, outputOf, trivet, trivetOk, vipHolder } from '../lab/on-lab.ts';
import { untilDoctorFindsNothing } from '../lab/parts/doctor-suite.ts';
import { storyLab } from '../lab/parts/story-lab.ts';

const name = 'absent';
const file = join(labDirectories(name).directory, 'absent.yaml');
const ready = (worker: string) => `kubectl --kubeconfig /etc/kubernetes/admin.conf wait --for=condition=Ready node/${worker} --timeout=60s`;
const complete = labDirectories(name).clusterFile;

/** The workers that the cluster does not have yet leave the file. */
const fileWithout = async (...workers: readonly string[]) => {
  const all = await readFile(complete, 'utf8');
  const text = workers.length === 0 ? all : withoutHosts(all, workers);
  if (text === undefined) throw new Error('the cluster file cannot be edited');
  await writeFile(file, text);
};

storyLab(name, complete, {
  masters: 3,
  workers: 2,
  async create() {
    await fileWithout('w1', 'w2');
    await trivetOk('up', '-f', file, '-y');
  },
});

test.each([
  { off: 'm1', on: 'm2', worker: 'w1', later: ['w2'] },
  { off: 'm3', on: 'm1', worker: 'w2', later: [] },
])('$off is off: up adds $worker and says what it left out; a later up completes $off', async ({ off, on, worker, later }) => {
  await powerOff({ lab: name, machine: off, emit });
  await fileWithout(...later);
  const { code, stderr } = await trivet(['up', '-f', file, '-y']);
  expect(code, stderr).toBe(0);
  expect(stderr).toMatch(new RegExp(`${off}.*(skipped|left out|cannot be reached)`));
  await outputOf(name, on, ready(worker));
  await powerOn({ lab: name, machine: off, emit });
  await healthyStatus(file);
  await trivetOk('up', '-f', file, '-y');
  await expectNothingToChange(file);
  await untilDoctorFindsNothing(file);
  expect(['m1', 'm2', 'm3']).toContain(await vipHolder(name, ['m1', 'm2', 'm3']));
});
