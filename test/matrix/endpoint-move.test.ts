/**
 * Moves the endpoint of a running cluster from scheme to scheme, in both directions, while clients use it: about 70 minutes. Some moves are
 * killed on the way. TRIVET_SEED: repeats a run.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { variantFile } from '../../bench/parts/variant.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { type Lab, requireHost } from '../../src/lab/lab-file.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { withEndpoint } from '../../src/spec/edit-endpoint.ts';
import { emit, expectNothingToChange, healthyStatus, outputOf, testBundle, trivet, trivetOk, vipHolders } from '../lab/on-lab.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { leftOn } from '../lab/parts/host-state.ts';
import { fill, harmingNothing } from '../lab/parts/in-use.ts';
import { killInPhase } from '../lab/parts/kill-often.ts';
import { adminOn, failuresDuring, kubeletOn, type NamedClient, podOn } from '../lab/parts/named-clients.ts';
import { lostWrites, noticedRow, type SteadyClients, startSteadyClients } from '../lab/parts/steady-clients.ts';
import { seededRandom } from '../parts/seeded-random.ts';

const name = 'endpointmove';
const masters = ['m1', 'm2', 'm3'];
const file = join(labDirectories(name).directory, 'moving.yaml');
const seed = Number(process.env.TRIVET_SEED ?? Date.now() % 1_000_000);
const random = seededRandom(seed);
const namespace = `clients-${seed}`;
const variant = { scheme: 'vip-on-masters', proxy: 'none' } as const;
const soon = ['--unused-for', '10', '-f', file];
const moveTo = (...target: readonly string[]) => ['endpoint', 'move', '--to', ...target, ...soon];

let lab: Lab;
let steady: SteadyClients | undefined;
let clients: readonly NamedClient[] = [];
let broken: string | undefined;

beforeAll(async () => {
  console.log(`seed: TRIVET_SEED=${seed}`);
  lab = (await keptLab(name)) ?? (await createCluster());
  await fill(name);
  // Writes go to the control-plane nodes themselves, so they are measured through all moves.
  const endpoints = masters.map((machine) => ({ address: requireHost(lab, machine).address, port: 6443 }));
  steady = await startSteadyClients(lab, variant, { endpoints, namespace, pace: { everyMs: 1000, othersEveryMs: 400 } });
  const nodeOfPod = `kubectl --kubeconfig /etc/kubernetes/admin.conf -n ${namespace} get pods -o 'jsonpath={.items[0].spec.nodeName}'`;
  // Each request starts curl.
  clients = [kubeletOn('w1'), adminOn('m1'), podOn(await outputOf(name, 'm1', nodeOfPod))].map((one) => ({
    ...one,
    pauseSeconds: 0.4,
  }));
});

endLabAfterAll(name, file);

afterAll(async () => {
  await steady?.stop().catch((error: unknown) => console.log(error));
  console.table(steady?.noticed.map(noticedRow));
  console.log(steady?.noticed.flatMap(({ failures }) => failures));
});

async function createCluster(): Promise<Lab> {
  const bundle = await testBundle();
  await labDown(name, { emit });
  const made = await labUp({ name, shape: { masters: masters.length, workers: 1, etcd: 0, lb: 2 }, bundle, emit });
  await writeFile(file, variantFile(await readFile(made.clusterFile, 'utf8'), variant));
  await trivetOk('up', '-f', file, '-y');
  return made.lab;
}

/** No client may notice the work, after which the cluster has this scheme. If the work itself fails, the later steps are skipped. */
function step(what: string, scheme: string, work: () => Promise<unknown>): void {
  test(what, { timeout: 30 * 60_000 }, async ({ skip }) => {
    if (broken !== undefined) return skip(`${broken} failed`);
    broken = what;
    const failures = await failuresDuring(lab, what, clients, async () => steady?.during(what, () => harmingNothing(name, work)));
    expect(await healthyStatus(file)).toMatchObject({ scheme });
    await expectNothingToChange(file);
    broken = undefined;
    expect(failures).toEqual([]);
    expect(steady?.noticed.at(-1)?.requests.application.failed).toBe(0);
  });
}

step('1: vip-on-masters to local-proxy, which takes two legs', 'local-proxy/haproxy', async () => {
  await trivetOk(...moveTo('local-proxy'), '-y');
  expect(await vipHolders(name, masters)).toEqual([]);
});

step('2: to local-care, by the cluster file and up', 'local-care/nft', async () => {
  const settings = { scheme: 'local-care', address: '10.112.97.2', port: undefined, serviceSubnet: '10.96.0.0/12', without: [] };
  await writeFile(file, withEndpoint(await readFile(file, 'utf8'), settings) ?? '');
  expect(await trivet(['plan', '--exit-code', '-f', file])).toMatchObject({ code: 2, stdout: expect.stringContaining('The API moves') });
  await trivetOk('up', '-f', file, '-y');
});

step('3: to external-pair, keeping the old endpoint until it is retired', 'external-pair/haproxy', async () => {
  const balancers = ['l1', 'l2'].map((host) => requireHost(lab, host).address).join();
  await trivetOk(...moveTo('external-pair', '--vip', labNetwork.vip, '--lb', balancers), '--keep-old', '-y');
  expect(await trivet(['up', '-f', file, '-y'])).toMatchObject({ code: 1, stderr: expect.stringContaining('trivet endpoint retire') });
  await trivetOk('endpoint', 'retire', ...soon, '-y');
});

step('4: to local-care, killed at every stage', 'local-care/nft', async () => {
  const phases = ['backup', 'endpoint', 'kube-proxy-endpoint', 'count-clients', 'undo'];
  for (const phase of phases) await killInPhase(name, moveTo('local-care'), phase, random);
  await trivetOk(...moveTo('local-care'), '-y');
  for (const host of ['l1', 'l2']) expect(await leftOn(lab, host)).toBe('');
});

step('5: to local-proxy', 'local-proxy/haproxy', () => trivetOk(...moveTo('local-proxy'), '-y'));

step('6: to vip-on-masters, which takes two legs', 'vip-on-masters/none', () =>
  trivetOk(...moveTo('vip-on-masters', '--vip', labNetwork.vip), '-y'),
);

step('7: killed while the old endpoint is removed, then between two legs, and rolled back', 'vip-on-masters/none', async () => {
  for (const phase of ['retire-endpoint', 'record-next-move']) await killInPhase(name, moveTo('local-proxy'), phase, random);
  await trivetOk('endpoint', 'rollback', ...soon, '-y');
});

test('no acknowledged write is lost', async () => {
  const acknowledged = (await steady?.stop()) ?? [];
  console.log(`${acknowledged.length} writes were acknowledged`);
  expect(acknowledged.length).toBeGreaterThan(500);
  expect(await lostWrites(lab, 'm1', acknowledged, namespace)).toEqual([]);
});
