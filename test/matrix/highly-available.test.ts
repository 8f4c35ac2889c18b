/**
 * The story in docs/highly-available.md: a cluster of plain kubeadm with one control-plane node is adopted, gets a highly available endpoint,
 * grows to three, and loses the first one, while clients use it. About twelve minutes. TRIVET_ADOPT_ENDPOINT: its controlPlaneEndpoint, or
 * none; default: the address of its control-plane node. TRIVET_STORY_SCHEME: where the endpoint moves. TRIVET_STORY_AT_ONCE=1: the other
 * control-plane nodes join during the move, not after it.
 */

import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { specOf } from '../../bench/parts/by-hand.ts';
import { isNodeLocal, type Variant, variantName } from '../../bench/parts/variant.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { type Lab, requireHost } from '../../src/lab/lab-file.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { powerOff } from '../../src/lab/power.ts';
import { withNewHosts } from '../../src/spec/edit-hosts.ts';
import { emit, outputOf, testBundle, trivetOk, until } from '../lab/on-lab.ts';
import { adoptWithTrivet, createWithKubeadm, forgetHostKeys, podNetworkDaemon } from '../lab/parts/cluster-without-trivet.ts';
import { endLabAfterAll } from '../lab/parts/end-lab.ts';
import { addressOn, adminOn, failuresDuring, kubeletOn, podOn } from '../lab/parts/named-clients.ts';
import { lostWrites, noticedRow, outages, type SteadyClients, startSteadyClients } from '../lab/parts/steady-clients.ts';

const name = 'storytest';
const file = join(labDirectories(name).directory, 'adopted.yaml');
const { TRIVET_ADOPT_ENDPOINT: endpoint = '192.0.2.11:6443', TRIVET_STORY_SCHEME: scheme = 'vip-on-masters/none' } = process.env;
const variants: readonly Variant[] = [
  { scheme: 'vip-on-masters', proxy: 'none' },
  { scheme: 'vip-on-masters', proxy: 'haproxy' },
  { scheme: 'local-care', backend: 'nft' },
];
const atOnce = process.env.TRIVET_STORY_AT_ONCE !== undefined;

let lab: Lab;
let steady: SteadyClients | undefined;
let broken: string | undefined;
const rows: object[] = [];

function chosen(): Variant {
  const variant = variants.find((one) => variantName(one) === scheme);
  if (variant === undefined) throw new Error(`TRIVET_STORY_SCHEME: one of ${variants.map(variantName).join(', ')}`);
  return variant;
}

beforeAll(async () => {
  chosen();
  const bundle = await testBundle();
  await labDown(name, { emit });
  lab = (await labUp({ name, shape: { masters: 3, workers: 2, etcd: 0, lb: 0 }, bundle, emit })).lab;
  await createWithKubeadm({ lab: name, bundle, workers: ['w1', 'w2'], controlPlaneEndpoint: endpoint === 'none' ? undefined : endpoint });
  await forgetHostKeys(lab);
  await rm(file, { force: true });
  const { code, stdout, stderr } = await adoptWithTrivet(name, file);
  if (code !== 0) throw new Error(`${stdout}${stderr}`);
  // Outside the cluster, with the address that their kubeconfigs have had from the beginning.
  steady = await startSteadyClients(lab, chosen(), {
    endpoints: [{ address: requireHost(lab, 'm1').address, port: 6443 }],
    serverName: '',
    application: 'workers',
    outside: true,
  });
});

afterAll(() => forgetHostKeys(lab));
endLabAfterAll(name, file);

afterAll(async () => {
  await steady?.stop().catch((error: unknown) => console.log(error));
  console.table(rows);
});

/** After a failed step the others are skipped. */
function step(what: string, work: () => Promise<void>): void {
  test(what, { timeout: 20 * 60_000 }, async ({ skip }) => {
    if (broken !== undefined) return skip(`${broken} failed`);
    broken = what;
    await work();
    broken = undefined;
  });
}

/** No request fails, whichever way the client finds the API. */
async function unnoticed(what: string, work: () => Promise<unknown>): Promise<void> {
  const clients = [
    kubeletOn('w1'),
    kubeletOn('w2'),
    podOn('w1'),
    podOn('w2'),
    adminOn('m1'),
    addressOn('w2', requireHost(lab, 'm1').address),
  ];
  const failures = await failuresDuring(lab, what, clients, async () => steady?.during(what, work));
  const noticed = steady?.noticed.at(-1);
  if (noticed !== undefined) rows.push(noticedRow(noticed));
  expect.soft(failures).toEqual([]);
  expect.soft(Object.values(noticed?.requests ?? {}).map(({ failed }) => failed)).toEqual([0, 0, 0]);
}

const joining = () => ['m2', 'm3'].map((host) => ({ name: host, address: requireHost(lab, host).address, role: 'master' as const }));
const nothingToDo = async () =>
  expect(JSON.parse(await trivetOk('plan', '-f', file, '--verbose', '-o', 'json'))).toMatchObject({ steps: [] });

step(`the endpoint moves to ${scheme}, and nobody notices`, async () => {
  for (const host of joining()) await podNetworkDaemon(name, host.name);
  if (atOnce) await writeFile(file, withNewHosts(await readFile(file, 'utf8'), joining()) ?? '');
  const vip = isNodeLocal(chosen()) ? [] : ['--vip', labNetwork.vip];
  await unnoticed('endpoint move', () => trivetOk('endpoint', 'move', '--to', scheme, ...vip, '-f', file, '-y'));
  await nothingToDo();
});

step('there are three control-plane nodes, and nobody has noticed', async () => {
  const named = joining().map((host) => `${host.name}=${host.address}`);
  if (!atOnce) await unnoticed('join', () => trivetOk('join', '--master', named.join(), '-f', file, '-y'));
  await nothingToDo();
  expect(JSON.parse(await trivetOk('status', '-f', file, '-o', 'json'))).toMatchObject({ healthy: true, etcd: { voters: 3 } });
});

step('the first control-plane node is powered off: the clients are served again', async () => {
  const acknowledged = (await steady?.stop()) ?? [];
  expect(acknowledged.length).toBeGreaterThan(300);
  const { address, port } = (await specOf(file)).endpoint;
  steady = await startSteadyClients(lab, chosen(), { endpoints: [{ address, port }], application: 'workers', namespace: 'power-off' });
  const clients = [kubeletOn('w1'), kubeletOn('w2'), podOn('w1'), adminOn('m2')];
  // Kubernetes itself leads pods to the dead apiserver until its lease ends, so their failures are only counted.
  await failuresDuring(lab, 'power-off', clients, async () =>
    steady?.during('power-off', async () => {
      await powerOff({ lab: name, machine: 'm1', emit });
      await delay(45_000);
    }),
  );
  const { noticed } = steady;
  rows.push(...noticed.map(noticedRow));
  expect(outages(noticed)).toEqual([]);
  expect(await lostWrites(lab, 'm2', acknowledged)).toEqual([]);
  await until('the workers are Ready', 60, async () => {
    const nodes = await outputOf(name, 'm2', 'kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes w1 w2 --no-headers');
    return nodes.split('\n').every((line) => / Ready /.test(line));
  });
});
