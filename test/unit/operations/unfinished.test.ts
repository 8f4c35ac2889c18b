/** What status and the guard make of operations that were left half done, on fake hosts. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { diagnose } from '../../../src/cli/actions/doctor.ts';
import { restoredMarker, timeStamp } from '../../../src/components/backup/backup-paths.ts';
import { restoreRecordPath, stoppedMarker } from '../../../src/components/backup/restore-record.ts';
import { storedBackups } from '../../../src/components/backup/stored-backups.ts';
import { clusterFilePath } from '../../../src/components/cluster-file/cluster-file.ts';
import { maintenancePath } from '../../../src/components/host/maintenance-record.ts';
import { upgradeRecordPath } from '../../../src/components/kubeadm/upgrade-record.ts';
import { batchingFactReader } from '../../../src/engine/fact-reader.ts';
import { causesFirst, unfinished } from '../../../src/health/unfinished.ts';
import { moveRecordPath } from '../../../src/model/receipt.ts';
import type { Decision, Site } from '../../../src/operations/decision.ts';
import { decideRemove } from '../../../src/operations/members/decide-remove.ts';
import { decideAbandon } from '../../../src/operations/restore/abandon.ts';
import { decideRotation } from '../../../src/operations/security/secrets.ts';
import { decideUp } from '../../../src/operations/up/decide.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import type { Answer } from '../../fake-host/fake-machine.ts';
import { carryOut, largeBundle, largeCluster, largeClusterFile } from '../../fake-host/large-cluster.ts';
import { specOf } from '../../fake-host/rehearsal.ts';

const file = largeClusterFile(5);
const drainSeconds = 60;
const controlPlane = ['m1', 'm2', 'm3'];
let directory = '';
let living: ReturnType<typeof largeCluster>;

/** What only a restore reads, and the start of what it has stopped. */
const survey: Answer = ([, , script = '', name], machine) => {
  if (name === 'abandon-restore') {
    if (script.includes('systemctl start')) started.push(machine.host.name);
    return { code: started.includes(machine.host.name) ? 0 : 1 };
  }
  return name === 'free-space' || script === storedBackups.argv[2] || script.startsWith('answers=') ? {} : undefined;
};
const started: string[] = [];

async function up(text = file) {
  const site = living.siteOfFile(text);
  return { ...(await carryOut(site, await decideUp(site, { drainSeconds }))), warnings: site.warnings };
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-unfinished-'));
  living = largeCluster([await largeBundle(directory, defaultKubernetesVersion)], undefined, [survey]);
  await up();
});
afterAll(() => rm(directory, { recursive: true }));

const given: (() => void)[] = [];
afterEach(() => {
  for (const remove of given.splice(0)) remove();
});

function put(hosts: readonly string[], path: string, value: object | string): void {
  for (const machine of hosts.map((name) => living.fake.machines.get(name))) {
    machine?.put(path, { content: typeof value === 'string' ? value : JSON.stringify(value) });
    given.push(() => machine?.files.delete(path));
  }
}

function problems() {
  const site = living.siteOfFile(file);
  return unfinished.run({ cluster: site.cluster, hosts: site.cluster.hosts, read: batchingFactReader(site) });
}

const lines = async () => (await problems()).map(({ message, remedy }) => `${message}; ${remedy}`);

/** Runs the stages before that of this phase. */
async function interrupted(site: Site, decision: Decision<unknown>, phase: string): Promise<void> {
  const operation = decision.operation ?? expect.fail();
  const end = operation.stages.findIndex(({ phases }) => phases.some(({ name }) => name === phase));
  expect(end).toBeGreaterThan(0);
  await carryOut(site, { ...decision, operation: { ...operation, stages: operation.stages.slice(0, end) } });
}

const id = timeStamp(new Date());
const restore = { id, backup: 'b-m1', members: controlPlane, lossless: false };
const refusal = (text: string) => ({ code: 'PREFLIGHT', findings: [expect.stringContaining(text)] });

test('a restore that has replaced nothing: up names both ways on, and takes neither', async () => {
  put(controlPlane, restoreRecordPath, restore);
  put(['m1'], stoppedMarker, id);
  const both = 'finish it: trivet restore b-m1 --discard-changes; or keep the present data: trivet restore --abandon';
  await expect(up()).rejects.toMatchObject(refusal(both));
});

test('restore --abandon starts the control plane and leaves nothing, unless data were replaced', async () => {
  const site = living.siteOfFile(file);
  await expect(decideAbandon(site, undefined)).rejects.toMatchObject({ code: 'USAGE' });
  put(controlPlane, restoreRecordPath, restore);
  put(controlPlane, '/var/lib/etcd/trivet-restore/member/snap/db', 'a copy');
  put(['m2'], restoredMarker, id);
  await expect(decideAbandon(site, undefined)).rejects.toMatchObject({ code: 'RESTORE_REFUSED' });
  living.fake.machines.get('m2')?.files.delete(restoredMarker);
  await carryOut(site, await decideAbandon(site, undefined));
  const left = [...living.fake.machines.values()].flatMap(({ files }) => [...files.keys()].filter((path) => /[-/]restore\//.test(path)));
  expect([started.toSorted(), left, await lines()]).toEqual([controlPlane, [], []]);
});

test('a restore that a node has missed comes first, and hides what follows from it', async () => {
  put(controlPlane, restoreRecordPath, restore);
  put(['m2', 'm3'], restoredMarker, id);
  const other = (check: string) => ({ severity: 'error', check, message: check, remedy: '' }) as const;
  expect(causesFirst([other('etcd'), other('reachable'), ...(await problems())])).toEqual([
    {
      ...other('unfinished'),
      message: 'a restore of b-m1 is unfinished: the restored data are on m2, m3, and the former ones on m1',
      remedy: 'finish it: trivet restore b-m1 --discard-changes',
    },
    other('reachable'),
  ]);
  const site = living.siteOfFile(file);
  const slow = { name: 'slow', run: () => expect.fail('doctor has asked half a control plane') };
  expect((await diagnose(site, [slow])).problems[0]?.check).toBe('unfinished');
  const remove = () => decideRemove(living.siteOfFile(file), { names: ['worker-5'], drainSeconds });
  await expect(remove()).rejects.toMatchObject(refusal('a restore of b-m1'));
  // Repairs run once no host has the former data.
  put(['m1'], restoredMarker, id);
  await expect(remove()).resolves.toBeDefined();
  await expect(up()).rejects.toMatchObject(refusal('the data are restored'));
});

test('a restore that is too old to continue can only be abandoned, and one before a later restore is forgotten', async () => {
  const old = '20200101T000000Z';
  put(['m1'], restoreRecordPath, { ...restore, id: old });
  put(['m1'], restoredMarker, old);
  expect(await lines()).toEqual([expect.stringMatching(/too old to continue.*--abandon$/)]);
  put(['m2'], restoredMarker, id);
  expect(await lines()).toEqual([]);
});

test.each([
  [restoreRecordPath, '{"id":"2026', 'it is not JSON'],
  [upgradeRecordPath, '{"from":"v1.35.1"}', 'to: '],
  [moveRecordPath, '', 'it is not JSON'],
  [maintenancePath, '{"state":"away"}', 'state: '],
])('a damaged %s is an error with a remedy', async (path, text, why) => {
  put(['m2'], path, text);
  const message = expect.stringContaining(`${path} is damaged (${why}`);
  expect(await problems()).toMatchObject([{ severity: 'error', host: 'm2', message, remedy: expect.stringContaining('the file') }]);
  await expect(up()).rejects.toMatchObject({ code: 'DAMAGED_RECORD', host: 'm2', message });
});

test('a former endpoint that is kept is one warning', async () => {
  const { schemeOptions, endpoint } = specOf(file);
  const layout = { schemeOptions, endpoint, server: 'a:1' };
  put(controlPlane, moveRecordPath, { former: layout, next: layout, balancers: [], keepsFormer: true });
  expect(await problems()).toMatchObject([{ severity: 'warning', remedy: expect.stringContaining('trivet endpoint retire') }]);
});

test('a change of settings is unfinished until an up has run to its end, and an idle up records nothing', async () => {
  const changed = file.replace('kubernetes: {', 'kubernetes: { kubeadm: { kubeletConfiguration: { maxPods: 99 } },');
  const site = living.siteOfFile(changed);
  await interrupted(site, await decideUp(site, { drainSeconds }), 'worker-settings');
  expect(await lines()).toEqual(['a change of settings is unfinished; finish it: trivet up']);
  await up();
  expect([await lines(), (await up()).changed]).toEqual([[], 0]);
});

test('the removal of an add-on continues while one host still has it in its cluster file', async () => {
  const site = living.siteOfFile(file);
  const remove = () => decideUp(site, { drainSeconds, addons: { remove: { names: ['shop'], listed: [], deleteData: false } } });
  put(controlPlane, clusterFilePath, { spec: {} });
  await expect(remove()).rejects.toThrow('has no add-on shop');
  put(['m3'], clusterFilePath, { spec: { addons: [{ name: 'shop', manifests: ['shop.yaml'] }] } });
  expect((await remove()).operation?.name).toBe('up');
});

test('a rotation is unfinished until it has run again', async () => {
  const site = living.siteOfFile(file);
  await interrupted(site, await decideRotation(site, undefined), 'share-key');
  expect(await lines()).toEqual(['a change of the key of the Secrets is unfinished; finish it: trivet secrets rotate']);
  await carryOut(site, await decideRotation(site, undefined));
  expect(await lines()).toEqual([]);
});

test('a removal is unfinished until it has run again, or up has kept the host', async () => {
  const site = living.siteOfFile(file);
  await interrupted(site, await decideRemove(site, { names: ['worker-5'], drainSeconds }), 'drain');
  const taints = () => living.fake.nodes.get('worker-5')?.taints;
  expect(taints()).toEqual([expect.stringContaining('unschedulable')]);
  const line = expect.stringContaining('the removal of worker-5 is unfinished; finish it: trivet remove worker-5;');
  expect(await lines()).toEqual([line]);
  expect((await up()).warnings).toContainEqual(line);
  expect([await lines(), taints()]).toEqual([[], []]);
});

test('a record on a host that has missed the end of its operation does not count, and up deletes it', async () => {
  const path = '/var/lib/trivet/unfinished-removal-w9.json';
  put(['m3'], path, { kind: 'removal', host: 'w9', command: 'trivet remove w9', on: controlPlane });
  expect(await lines()).toEqual([]);
  await up();
  expect(living.fake.machines.get('m3')?.files.has(path)).toBe(false);
});

test('objects that a restore has taken back are one problem, until up has run', async () => {
  for (const host of controlPlane)
    put([host], '/var/lib/trivet/unfinished-restored.json', { kind: 'restored', command: 'trivet up', on: [host] });
  expect(await lines()).toEqual([expect.stringMatching(/^since a restore.*: trivet up$/)]);
  await up();
  expect(await lines()).toEqual([]);
});

test('after a restore, up deletes the node of a worker that was removed since the backup, but not one whose line is only missing', async () => {
  const { nodes, objects } = living.fake;
  const listing = (...names: string[]) => JSON.stringify({ spec: { hosts: names.map((name) => ({ name })) } });
  for (const [index, name] of ['removed', 'unlisted'].entries())
    nodes.set(name, { ...structuredClone(nodes.get('worker-4') ?? expect.fail()), address: `198.18.9.${index + 1}` });
  objects.set('secrets', [{ metadata: { name: 'trivet-cluster' }, data: { 'cluster.yaml': btoa(listing('m1', 'removed', 'unlisted')) } }]);
  given.push(() => void (nodes.delete('unlisted') && objects.delete('secrets')));
  put(controlPlane, '/var/lib/trivet/cluster.yaml', listing('m1', 'unlisted'));
  put(['m1'], '/var/lib/trivet/unfinished-restored.json', { kind: 'restored', command: 'trivet up', on: ['m1'] });
  const site = living.siteOfFile(file);
  await interrupted(site, await decideUp(site, { drainSeconds }), 'publish-settings');
  expect([nodes.has('removed'), nodes.has('unlisted')]).toEqual([false, true]);
});

test('up refuses hosts that are half reset', async () => {
  put(['worker-4'], '/var/lib/trivet/unfinished-reset.json', { kind: 'reset', command: 'trivet reset', on: ['worker-4'] });
  await expect(up()).rejects.toMatchObject(refusal('the reset of worker-4 is unfinished'));
});
