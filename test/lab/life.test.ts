/**
 * The life of one cluster of mixed hosts on two subnets, with the changing commands that must respect a quorum; readme.test.ts has the others.
 * Once the cluster is in use, no step may lose an acknowledged write, violate a disruption budget, or change what is not trivet's.
 * The matrix runs a longer version.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { type Lab, requireHost } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import { emit, expectNothingToChange, healthyStatus, outputOf, quick, trivetOk, vipHolders } from './on-lab.ts';
import { anySizeSuite } from './parts/any-size-suite.ts';
import { backupSuite } from './parts/backup-suite.ts';
import { certsSuite } from './parts/certs-suite.ts';
import { doctorSuite } from './parts/doctor-suite.ts';
import { drillSuite } from './parts/drill-suite.ts';
import { endLabAfterAll, keptLab } from './parts/end-lab.ts';
import { fillSuite } from './parts/fill-suite.ts';
import { fill, harmingNothing, type Losses } from './parts/in-use.ts';
import { killInPhase } from './parts/kill-often.ts';
import { killedUpSuite } from './parts/killed-up-suite.ts';
import { memberSuite } from './parts/member-suite.ts';
import { networkSuite } from './parts/network-suite.ts';
import { expectOldNftToRead } from './parts/old-nft.ts';
import { expectOldScriptsToWork } from './parts/old-scripts.ts';
import { routineSuite } from './parts/routine-suite.ts';
import { settingsSuite } from './parts/settings-suite.ts';
import { lostWrites, type SteadyClients, startSteadyClients } from './parts/steady-clients.ts';
import { olderPatch, twoPatches } from './parts/two-patches.ts';
import { vipSuite } from './parts/vip-suite.ts';

const name = 'lifetest';
const file = labDirectories(name).clusterFile;
const masters = ['m1', 'm2', 'm3'];
// A lab that was kept has that of the last run.
const namespace = `clients-${Date.now()}`;
let lab: Lab;
let clients: SteadyClients | undefined;

const run = (...args: readonly string[]) => trivetOk(...args, '-f', file, '-y');
const get = (what: string, path: string) =>
  outputOf(name, 'm1', `kubectl --kubeconfig /etc/kubernetes/admin.conf get ${what} -o 'jsonpath=${path}'`);

beforeAll(async () => {
  lab = (await keptLab(name)) ?? (await createHosts());
});

async function createHosts(): Promise<Lab> {
  const bundle = await twoPatches();
  await labDown(name, { emit });
  const os = ['bullseye', 'stripped', 'trixie', 'bookworm'];
  const made = await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0, os, subnets: 2 }, bundle, emit });
  const document = parseDocument(await readFile(file, 'utf8'));
  document.setIn(['spec', 'kubernetes', 'version'], olderPatch);
  // More files that an interruption may leave incomplete. The README's cluster has the default.
  document.setIn(['spec', 'certificates'], 'copy');
  await writeFile(file, document.toString({ lineWidth: 0, flowCollectionPadding: false }));
  return made.lab;
}

endLabAfterAll(name, file);
afterAll(() => clients?.stop());

const cluster = () => ({ lab, file });
const plain = { cluster, step: (what: string, work: () => Promise<void>) => test(what, work) };
const step = (what: string, work: () => Promise<void>, losses?: Losses) =>
  test(what, async () => void (await harmingNothing(name, work, losses)));

killedUpSuite(name);
networkSuite(name);

test('the nft of Debian 11 and 12 reads the rules of trivet and kube-proxy', () => expectOldNftToRead(name, ['m1', 'w1']));

// test/matrix/cluster.test.ts has their long versions.
if (quick) {
  vipSuite(name);
  drillSuite(plain);
}

test('scripts for earlier releases work', () => expectOldScriptsToWork(name));

test('lab fill puts the cluster in use, and clients start', async () => {
  await fill(name);
  // They ask the control-plane nodes themselves, as the endpoint will move.
  const endpoints = masters.map((machine) => ({ address: requireHost(lab, machine).address, port: 6443 }));
  const pace = { everyMs: 1000, othersEveryMs: 400 };
  clients = await startSteadyClients(lab, { scheme: 'vip-on-masters' }, { endpoints, namespace, pace, nodePortOf: 'm1' });
});

step('upgrade, to a second build of the same source under the next patch number', async () => {
  const kubelets = () => get('nodes -l kubernetes.io/os', '{.items[*].status.nodeInfo.kubeletVersion}');
  expect(await kubelets()).toBe(new Array(4).fill(olderPatch).join(' '));
  await run('upgrade', defaultKubernetesVersion);
  expect(await kubelets()).toBe(new Array(4).fill(defaultKubernetesVersion).join(' '));
  const images = await get('pods -n kube-system', '{.items[*].spec.containers[*].image}');
  expect(images.split(' ').filter((image) => image.endsWith(`/kube-apiserver:${defaultKubernetesVersion}`))).toHaveLength(3);
  const pinned = await outputOf(name, 'w1', `ctr -n k8s.io images ls -q 'labels."io.cri-containerd.pinned"==pinned'`);
  expect(pinned.match(/kube-proxy:.*/g)).toEqual([`kube-proxy:${defaultKubernetesVersion}`]);
  await healthyStatus(file);
});

doctorSuite({ step, cluster, quick });
// Harms the cluster on purpose, and fills it again.
if (!quick) fillSuite(plain);
memberSuite({ step, cluster });
if (!quick) anySizeSuite(name, step);
certsSuite({ step, cluster, quick });

// test/matrix/endpoint-move.test.ts has the long version, and the settings below need the VIP.
if (quick)
  step('endpoint move is killed and rolled back; then it changes the scheme, and the old endpoint is retired', async () => {
    const move = ['endpoint', 'move', '--to', 'local-care'];
    await killInPhase(name, [...move, '-f', file], 'endpoint', () => 0);
    await run('endpoint', 'rollback', '--unused-for', '5');
    expect(await healthyStatus(file)).toMatchObject({ scheme: 'vip-on-masters/none' });
    await run(...move, '--keep-old');
    await run('endpoint', 'retire', '--unused-for', '5');
    expect(await healthyStatus(file)).toMatchObject({ scheme: 'local-care/nft' });
    expect(await vipHolders(name, masters)).toEqual([]);
    await expectOldNftToRead(name, ['w1']);
    await expectNothingToChange(file);
  });

test('no acknowledged write is lost', async () => {
  const acknowledged = (await clients?.stop()) ?? [];
  expect(acknowledged.length).toBeGreaterThan(100);
  expect(await lostWrites(lab, 'm1', acknowledged, namespace)).toEqual([]);
});

// Without the clients, which it would interrupt. test/matrix/routine.test.ts measures them.
if (quick) routineSuite(name, step);

// Without the clients: it destroys a majority of etcd's disks, which alone may have their last write.
backupSuite({ step, cluster });
// Last, as it leaves Secrets encrypted.
if (!quick) settingsSuite({ step, cluster });
