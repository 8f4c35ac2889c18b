/**
 * The life of a cluster that is in use (`trivet lab fill`), under clients: a dead and a working node are replaced, a setting changes, one minor
 * is upgraded, and the cluster is restored from its last disk. Nothing is tried twice. A complete run writes bench/results/in-use.json.
 *
 * With TRIVET_KEEP_LAB=1, `-t NAME` continues with one step. TRIVET_LAB: an existing lab of m1 to m3, w1 and w2, which is kept;
 * step 4 needs Kubernetes 1.36 there, and a bundle with both minors.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { type Surroundings, surroundings } from '../../bench/parts/surroundings.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { type Lab, requireHost, requireLab, writeLabFile } from '../../src/lab/lab-file.ts';
import { planHosts } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { versionsToBuild } from '../../src/versions/versions.ts';
import { emit, expectNothingToChange, healthyStatus, outputOf, testBundle, trivet, trivetOk, until } from '../lab/on-lab.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { fill, harmingNothing, type Losses } from '../lab/parts/in-use.ts';
import { reinstall } from '../lab/parts/returning-host.ts';
import { lostWrites, type SteadyClients, startSteadyClients } from '../lab/parts/steady-clients.ts';
import { watchStatus } from '../lab/parts/watch-status.ts';

const name = process.env.TRIVET_LAB ?? 'inusetest';
const file = labDirectories(name).clusterFile;
const [older, newer] = ['1.36', '1.37'];
const shape = { masters: 3, workers: 2, etcd: 0, lb: 0 };
// A lab that was kept has that of the last run.
const namespace = `clients-${Date.now()}`;

let lab: Lab;
let clients: SteadyClients;
let on: Surroundings;
let stepCount = 0;
let broken: string | undefined;
const results: object[] = [];

const run = (...args: readonly string[]) => trivetOk(...args, '-f', file, '-y');
const kubectl = (args: string) => outputOf(name, 'm1', `kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}`);
const off = (machine: string) => powerOff({ lab: name, machine, emit });
const ofNodes = async (path: string) => [
  ...new Set((await kubectl(`get nodes -l kubernetes.io/os -o 'jsonpath={.items[*].${path}}'`)).split(' ')),
];

/** The third control-plane node, and the spare host: m3 and m4 change places in every run. */
async function thirdAndSpare(): Promise<readonly [string, string]> {
  return /\bname: m3\b/.test(await readFile(file, 'utf8')) ? ['m3', 'm4'] : ['m4', 'm3'];
}

async function editFile(path: readonly string[], value: unknown): Promise<void> {
  const document = parseDocument(await readFile(file, 'utf8'));
  document.setIn(['spec', 'kubernetes', ...path], value);
  await writeFile(file, document.toString({ lineWidth: 0 }));
}

async function createCluster(): Promise<Lab> {
  const bundle = await testBundle(`${older},${newer}`);
  await labDown(name, { emit });
  const made = await labUp({ name, shape, bundle, vip: true, emit });
  await editFile(['version'], versionsToBuild(older).kubernetes);
  await run('up');
  return made.lab;
}

/** The lab gets m4 only now, so that its cluster file does not list it. */
async function bootEmpty(spare: string): Promise<void> {
  if (lab.machines.some((host) => host.name === spare)) return reinstall(lab, spare);
  const withSpare = { ...shape, masters: 4 };
  await writeLabFile({ ...lab, machines: planHosts(withSpare) });
  lab = (await labUp({ name, shape: withSpare, vip: true, emit })).lab;
}

beforeAll(async () => {
  on = await surroundings();
  lab = process.env.TRIVET_LAB === undefined ? ((await keptLab(name)) ?? (await createCluster())) : await requireLab(name);
  await fill(name);
  const pace = { everyMs: 250, othersEveryMs: 400 };
  clients = await startSteadyClients(lab, { scheme: 'vip-on-masters' }, { namespace, application: 'workers', nodePortOf: 'w2', pace });
}, 90 * 60_000);

if (process.env.TRIVET_LAB === undefined) endLabAfterAll(name, file);

afterAll(async () => {
  await clients?.stop();
  const text = `${JSON.stringify({ on, from: older, to: newer, passed: broken === undefined, failed: broken, steps: results }, null, 2)}\n`;
  console.log(text);
  if (results.length === stepCount) await writeFile(join(packageRoot(), 'bench', 'results', 'in-use.json'), text);
  if (broken === undefined) await kubectl(`delete --wait=false clusterrolebinding/${namespace} namespace/${namespace}`);
});

/** After a failed step the others are skipped. */
function step(what: string, losses: (third: string) => Losses, work: (third: string, spare: string) => Promise<unknown>): void {
  stepCount += 1;
  test(what, { timeout: 20 * 60_000 }, async ({ skip }) => {
    if (broken !== undefined) return skip(`${broken} failed`);
    broken = what;
    const [third, spare] = await thirdAndSpare();
    const earlier = clients.acknowledged().length;
    const stopStatus = watchStatus(file, clients);
    const measured = () => clients.during(what, () => work(third, spare));
    const compared = await harmingNothing(name, measured, losses(third)).finally(stopStatus);
    const status = await stopStatus();
    const acknowledged = clients.acknowledged();
    expect({ lost: await lostWrites(lab, 'm1', acknowledged, namespace), status: status.wrong }).toEqual({ lost: [], status: [] });
    expect(acknowledged.length).toBeGreaterThan(earlier);
    // Waits for the applications and the webhook, and replaces the pods that the step has destroyed.
    await fill(name);
    const { seconds, gapMs, requests } = clients.noticed.at(-1) ?? {};
    results.push({ step: what, seconds, acknowledgedWrites: acknowledged.length - earlier, ...compared, status, gapMs, requests });
    broken = undefined;
  });
}

const nothing = () => ({});

step(
  '1: a dead control-plane node is replaced',
  (third) => ({ dead: [third], removed: [third] }),
  async (third, spare) => {
    await bootEmpty(spare);
    await off(third);
    await kubectl(`wait node/${third} --for=condition=Ready=Unknown --timeout=180s`);
    await run('replace', third, `${spare}=${requireHost(lab, spare).address}`);
    expect((await healthyStatus(file)).etcd).toMatchObject({ voters: 3, healthy: 3 });
  },
);

step('2: a working node is replaced, with the webhook and a local volume', nothing, async () => {
  const uid = () => kubectl("get node w1 -o 'jsonpath={.metadata.uid}'");
  const before = await uid();
  expect(await kubectl('get pods -A --field-selector spec.nodeName=w1 -o name')).toMatch(
    /webhook-[\s\S]*agent-[\s\S]*db-\d[\s\S]*debug-w1/,
  );
  await run('replace', 'w1');
  await healthyStatus(file);
  expect(await uid()).not.toBe(before);
});

step('3: a setting changes', nothing, async () => {
  const maxPods = Number((await ofNodes('status.capacity.pods'))[0]) + 10;
  const extraArgs = [{ name: 'max-requests-inflight', value: String(maxPods * 4) }];
  await editFile(['kubeadm', 'clusterConfiguration', 'apiServer'], { extraArgs });
  await editFile(['kubeadm', 'kubeletConfiguration', 'maxPods'], maxPods);
  await run('up');
  await healthyStatus(file);
  expect(await outputOf(name, 'm2', 'cat /proc/$(pgrep -x kube-apiserver)/cmdline')).toContain(`--max-requests-inflight=${maxPods * 4}`);
  await until('all kubelets have the setting', 30, async () => (await ofNodes('status.capacity.pods')).join() === String(maxPods));
});

step('4: one minor is upgraded', nothing, async () => {
  expect(await ofNodes('status.nodeInfo.kubeletVersion')).toContain(versionsToBuild(older).kubernetes);
  await run('upgrade', newer);
  await healthyStatus(file);
  expect(await ofNodes('status.nodeInfo.kubeletVersion')).toEqual([versionsToBuild(newer).kubernetes]);
});

step(
  '5: all control-plane nodes lose power, and the only one that returns is restored from its disk',
  (third) => ({ dead: ['m1', 'm2', third], removed: ['m2', third] }),
  async (third) => {
    const moreWrites = (count = clients.acknowledged().length) =>
      until('writes are acknowledged', 30, async () => clients.acknowledged().length > count + 10);
    await off('m2');
    // Every quorum includes m1 from now on. No program could restore a write that only the lost disks have.
    await moreWrites();
    await off(third);
    await off('m1');
    await powerOn({ lab: name, machine: 'm1', emit });
    await until('etcd runs on m1, without a quorum', 30, async () => (await outputOf(name, 'm1', 'pgrep -x etcd')) !== '');
    expect((await trivet(['status', '-f', file])).code).toBe(1);
    await run('restore', '--lost', 'm2', '--lost', third);
    await moreWrites();
  },
);

step('6: the lost control-plane nodes join again, with empty disks', nothing, async (third) => {
  for (const machine of ['m2', third]) await reinstall(lab, machine);
  await run('up');
  expect((await healthyStatus(file)).etcd).toMatchObject({ voters: 3, healthy: 3 });
  await expectNothingToChange(file);
});
