/**
 * The move of an adopted cluster's endpoint is interrupted at every stage, while clients use the cluster: it is rolled back, or it continues,
 * also on another operator's computer. About fifteen minutes. TRIVET_SEED: repeats a run.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import type { Lab } from '../../src/lab/lab-file.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { runInLab } from '../../src/lab/run-in-lab.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import type { RunResult } from '../../src/model/connection.ts';
import { emit, healthyStatus, outputOf, testBundle, trivet, trivetOk, until, vipHolders } from '../lab/on-lab.ts';
import { adoptWithTrivet, createWithKubeadm, forgetHostKeys } from '../lab/parts/cluster-without-trivet.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { killInPhase } from '../lab/parts/kill-often.ts';
import { addressOn, adminOn, failuresDuring, kubeletOn } from '../lab/parts/named-clients.ts';
import { seededRandom } from '../parts/seeded-random.ts';

const name = 'interruptedmove';
/** kubeadm's default. */
const cluster = 'kubernetes';
const { directory, key } = labDirectories(name);
const file = join(directory, 'adopted.yaml');
const seed = Number(process.env.TRIVET_SEED ?? Date.now() % 1_000_000);
const random = seededRandom(seed);
const move = ['endpoint', 'move', '--to', 'vip-on-masters', '--vip', labNetwork.vip, '-f', file];
const rollback = ['endpoint', 'rollback', '--unused-for', '5', '-f', file];
/** The phases that change something in every move. The address of a host is not retired: endpoint-move.test.ts has that stage. */
const phases = ['backup', 'endpoint', 'kube-proxy-endpoint', 'kubeconfigs', 'publish-settings'];
let lab: Lab;

beforeAll(async () => {
  console.log(`seed: TRIVET_SEED=${seed}`);
  lab = (await keptLab(name)) ?? (await adoptedLab());
});

afterAll(() => forgetHostKeys(lab));
endLabAfterAll(name, file);

async function adoptedLab(): Promise<Lab> {
  const bundle = await testBundle();
  await labDown(name, { emit });
  const made = await labUp({ name, shape: { masters: 1, workers: 2, etcd: 0, lb: 0 }, bundle, emit });
  await createWithKubeadm({ lab: name, bundle, workers: ['w1', 'w2'], controlPlaneEndpoint: '192.0.2.11:6443' });
  await forgetHostKeys(made.lab);
  await rm(file, { force: true });
  expect(await adoptWithTrivet(name, file)).toMatchObject({ code: 0 });
  return made.lab;
}

async function unnoticed(what: string, work: () => Promise<unknown>): Promise<void> {
  const clients = [kubeletOn('w1'), adminOn('m1'), addressOn('w2', '192.0.2.11')];
  expect(await failuresDuring(lab, what, clients, work)).toEqual([]);
}

/** Every kubeconfig and ConfigMap names this server, and nothing is left to do. */
async function expectEndpoint(server: string, clusterFile = file): Promise<void> {
  const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
  const maps = `${kubectl} -n kube-system get configmap kube-proxy kubeadm-config -o yaml; ${kubectl} -n kube-public get configmap cluster-info -o yaml`;
  const servers = "sed -nE 's#^ *(server: https://|controlPlaneEndpoint: )##p'";
  const found = await Promise.all([
    outputOf(name, 'm1', `{ ${maps}; cat /etc/kubernetes/admin.conf; } | ${servers}`),
    ...['w1', 'w2'].map((host) => outputOf(name, host, `${servers} /etc/kubernetes/kubelet.conf`)),
  ]);
  expect(found.join('\n').split('\n')).toEqual(Array(6).fill(server));
  await healthyStatus(clusterFile);
  expect(JSON.parse(await trivetOk('plan', '-f', clusterFile, '--verbose', '-o', 'json'))).toMatchObject({ steps: [] });
}

async function expectAsBefore(): Promise<void> {
  await expectEndpoint('192.0.2.11:6443');
  expect(await vipHolders(name, ['m1'])).toEqual([]);
}

// The new names stay in the certificate, so only the first move has something to do in endpoint-names.
test.each(['endpoint-names', ...phases])('killed in %s, and rolled back', async (phase) => {
  await unnoticed(`rollback from ${phase}`, async () => {
    await killInPhase(cluster, move, phase, random);
    await trivetOk(...rollback, '-y');
  });
  await expectAsBefore();
});

test('the new endpoint fails while clients move to it: the move stops by itself, and the rollback needs only the old one', async () => {
  const moving = trivet([...move, '--budget', '5', '-y']);
  const hasMoved = `grep -c ${labNetwork.domain} /etc/kubernetes/kubelet.conf`;
  await until('the first kubelet moves', 60, async () => (await outputOf(name, 'w1', hasMoved)) === '1');
  // The rule ends by itself, whatever happens to this test.
  const addresses = `set shut { type ipv4_addr; flags timeout; elements = { ${labNetwork.vip} timeout 10m }; }`;
  const drop = 'chain in { type filter hook input priority 0; ip daddr @shut drop; }';
  await outputOf(name, 'm1', `nft 'table ip failed-vip { ${addresses}; ${drop}; }'`);
  expect(await moving).toMatchObject({ code: 1, stderr: expect.stringContaining('could not connect to the API for 5 s') });
  await trivetOk(...rollback, '-y');
  await outputOf(name, 'm1', 'nft delete table ip failed-vip');
  await expectAsBefore();
});

test('killed at every stage and continued, in the end by another operator who has only the key', async () => {
  const recovered = join(directory, 'recovered.yaml');
  await rm(recovered, { force: true });
  await unnoticed('continued', async () => {
    for (const phase of phases) await killInPhase(cluster, move, phase, random);
    expect((await onAnotherComputer('adopt', 'root@192.0.2.11', '--pk', key, '-f', recovered)).stdout).toContain('is being moved');
    let result: RunResult | undefined;
    await until('the lock of the lost computer ends', 30, async () => {
      result = await onAnotherComputer('up', '-f', recovered, '-y');
      return !result.stderr.includes('is working on this cluster');
    });
    expect(result?.code, result?.stderr).toBe(0);
  });
  await expectEndpoint(`${labNetwork.domain}:6443`, recovered);
});

/** With another host name, and without the state of earlier runs. */
function onAnotherComputer(...args: readonly string[]): Promise<RunResult> {
  const elsewhere = [
    'unshare',
    '--uts',
    'sh',
    '-c',
    'hostname another && XDG_STATE_HOME=$0 KUBECONFIG=$0/kubeconfig exec "$@"',
    join(directory, 'another'),
  ];
  return runInLab(name, [...elsewhere, join(packageRoot(), 'trivet'), ...args], { timeoutSeconds: 400 });
}
