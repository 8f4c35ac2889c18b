/**
 * A cluster loses two control-plane nodes, then all, and is restored from a backup: onto the same hosts with new disks, and onto hosts with
 * other names. Its worker stays. About 15 minutes.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { type Lab, requireHost, requireLab } from '../../src/lab/lab-file.ts';
import { powerOff } from '../../src/lab/power.ts';
import { withReplacedHost } from '../../src/spec/edit-hosts.ts';
import { emit, expectNothingToChange, healthyStatus, outputOf, trivet, trivetOk, vipHolder } from '../lab/on-lab.ts';
import { untilDoctorFindsNothing } from '../lab/parts/doctor-suite.ts';
import { fill, harmingNothing } from '../lab/parts/in-use.ts';
import { runKilledAfter } from '../lab/parts/kill-often.ts';
import { bootRemoved, reinstall } from '../lab/parts/returning-host.ts';
import { storyLab } from '../lab/parts/story-lab.ts';

const name = 'restorenew';
const first = ['m1', 'm2', 'm3'];
const others = ['m4', 'm5', 'm6'];
const file = join(labDirectories(name).directory, 'three-masters.yaml');
const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
let lab: Lab;

storyLab(name, file, {
  masters: first.length + others.length,
  workers: 1,
  async create() {
    await off(others);
    await trivetOk('up', '-f', file, '-y');
    await fill(name);
  },
});
beforeAll(async () => {
  lab = await requireLab(name);
});

/** Whatever happens to the control-plane nodes, the worker and the objects must stay as they are. */
function step(what: string, work: () => Promise<void>): void {
  test(what, async () => void (await harmingNothing(name, work, { dead: first, removed: first, reinstalled: first })));
}

async function off(machines: readonly string[]): Promise<void> {
  for (const machine of machines) await powerOff({ lab: name, machine, emit });
}

/** Creates an object, and returns the path of a backup that has it. */
async function backupWith(object: string): Promise<string> {
  await outputOf(name, 'm1', `${admin} create configmap ${object}`);
  return JSON.parse(await trivetOk('backup', 'now', '-f', file, '-o', 'json')).path;
}

/** The cluster has these control-plane nodes, its worker and the objects, and needs nothing. */
async function expectRestored(masters: readonly string[], ...objects: readonly string[]): Promise<void> {
  expect((await healthyStatus(file)).etcd).toMatchObject({ voters: 3, healthy: 3 });
  const on = (command: string) => outputOf(name, masters[0] ?? '', `${admin} ${command}`);
  await on(`get configmap ${objects.join(' ')}`);
  const nodes = await on("get nodes -o 'jsonpath={.items[*].metadata.name}'");
  expect(nodes.split(' ').toSorted()).toEqual([...masters, 'virtual-1', 'w1']);
  await on('wait --for=condition=Ready node/w1 --timeout=60s');
  await vipHolder(name, masters);
  await expectNothingToChange(file);
  await untilDoctorFindsNothing(file);
}

step('two of three are gone for good: the third is restored, and new ones join it; one that boots nevertheless fences itself', async () => {
  await backupWith('one');
  await outputOf(name, 'm1', `${admin} create configmap after-the-backup`);
  await off(['m2', 'm3']);
  await trivetOk('restore', '--lost', 'm2', '--lost', 'm3', '-f', file, '-y');
  await bootRemoved(name, 'm3');
  for (const machine of ['m2', 'm3']) await reinstall(lab, machine);
  await trivetOk('up', '-f', file, '-y');
  await expectRestored(first, 'one', 'after-the-backup');
});

step('all three have new disks: up refuses to begin anew, and the restore continues after a kill', async () => {
  const path = await backupWith('two');
  for (const machine of first) await reinstall(lab, machine);
  const { code, stderr } = await trivet(['up', '-f', file, '-y']);
  expect([code, stderr]).toEqual([1, expect.stringContaining('trivet restore FILE')]);
  await runKilledAfter(name, ['restore', path, '-f', file], { events: 60, delayMs: 500 });
  await trivetOk('restore', path, '-f', file, '-y');
  await expectRestored(first, 'one', 'two');
});

step('all three are gone, and hosts with other names take their place; the former ones fence themselves when they boot', async () => {
  const path = await backupWith('three');
  await off(first);
  for (const [index, machine] of others.entries()) {
    const { address } = requireHost(lab, machine);
    const edited = withReplacedHost(await readFile(file, 'utf8'), first[index] ?? '', { name: machine, address });
    if (edited === undefined) throw new Error('the cluster file cannot be edited');
    await writeFile(file, edited);
    await reinstall(lab, machine);
  }
  await trivetOk('restore', path, '-f', file, '-y');
  await expectRestored(others, 'one', 'two', 'three');
  for (const machine of first) await bootRemoved(name, machine);
  expect(others).toContain(await vipHolder(name, [...first, ...others]));
  await expectRestored(others, 'three');
});
