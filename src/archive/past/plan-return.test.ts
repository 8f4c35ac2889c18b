import { expect, test } from 'vitest';
import { changeText, objectChange } from './difference.ts';
import { planReturn } from './plan-return.ts';
import { apiObject, objectName } from './resources.ts';

function object(type: string, rest = {}, metadata = {}) {
  const [kind = '', group = ''] = type.split(/\.(.*)/);
  return apiObject(
    { kind, group, name: '', apiVersion: 'v1', namespaced: true, verbs: [], shortNames: [] },
    { metadata: { name: 'a', namespace: 'shop', uid: '1', ...metadata }, ...rest },
  );
}

test('planReturn replaces nothing, runs no Job again, and leaves to controllers what holds no data', () => {
  const owned = { ownerReferences: [{ uid: '2', kind: 'Database', name: 'a', controller: true }] };
  const job = object('Job.batch', { status: { conditions: [{ type: 'Complete', status: 'True' }] } });
  const past = [
    object('ResourceQuota'),
    object('Deployment.apps'),
    object('Pod', {}, owned),
    object('Secret', {}, owned),
    object('ConfigMap'),
    job,
    object('Namespace'),
  ];
  const { create, leftOut } = planReturn(past, [object('ConfigMap')]);
  expect(create.map((one) => objectName(one.past))).toEqual(['namespace/a', 'secret/a', 'deployment.apps/a', 'resourcequota/a']);
  expect(JSON.stringify(create.map(({ body }) => body))).not.toContain('ownerReferences');
  expect(leftOut.map(({ reason }) => reason)).toEqual(['made by a controller', 'exists', 'had finished, and would run again']);
});

test.each([
  ['PerconaServerMongoDBRestore', { state: 'ready' }],
  ['RestoreSession', { phase: 'Running' }],
  ['Backup', { phase: 'PartiallyFailed' }],
  ['Backup', { state: 'ready', completed: '2026-12-18T14:03:00Z' }],
  ['PipelineRun', { conditions: [{ type: 'Succeeded', status: 'True' }] }],
  ['Import', { state: 'Succeeded' }],
])('planReturn leaves a %s with %j out, unless it is named', (kind, status) => {
  const order = object(`${kind}.example.org`, { status });
  expect(planReturn([order], []).create).toEqual([]);
  expect(planReturn([order], [], order).create).toMatchObject([{ note: 'which RUNS AGAIN' }]);
});

test.each([
  ['Database', { state: 'error', conditions: [{ type: 'Complete', status: 'False' }] }],
  ['ScheduledBackup', { lastScheduleTime: '2026-12-18T14:03:00Z', conditions: 'none' }],
])('planReturn brings a %s with %j back, and says what its operator sees', (kind, status) => {
  expect(planReturn([object(`${kind}.example.org`, { status })], []).create).toMatchObject([{ note: 'which its operator takes for new' }]);
});

test('planReturn refuses while a claim of that time is being deleted', () => {
  const ending = object('PersistentVolumeClaim', {}, { deletionTimestamp: '2026-12-18T14:03:00Z' });
  const set = object('StatefulSet.apps');
  expect(() => planReturn([set, object('PersistentVolumeClaim')], [ending])).toThrow('still being deleted');
  expect(planReturn([set, ending], [ending]).create).toHaveLength(1);
});

test.each([
  ['Retain', 'shop', 'a', 'retained'],
  ['Retain', 'other', undefined, 'WITHOUT ITS DATA'],
  ['Delete', 'shop', undefined, 'WITHOUT ITS DATA, although the volume a still exists'],
])('a claim whose volume has the policy %s and a claim in %s', (persistentVolumeReclaimPolicy, namespace, volumeName, note) => {
  const volume = object('PersistentVolume', { spec: { persistentVolumeReclaimPolicy, claimRef: { name: 'a', namespace } } });
  const [claim] = planReturn([object('PersistentVolumeClaim', { spec: { volumeName: 'a' } })], [volume]).create;
  expect([claim?.body.spec, claim?.releases, claim?.note]).toEqual([{ volumeName }, volumeName && volume, expect.stringContaining(note)]);
});

test('objectChange hides the values of a Secret, also in its annotations, unless asked', () => {
  const after = object(
    'Secret',
    { data: { key: 'c2VjcmV0' } },
    { annotations: { original: 'c2VjcmV0' }, managedFields: [{ manager: 'helm\u001b' }] },
  );
  const [hidden, shown] = [false, true].map((shows) => objectChange(object('Secret'), after, { showSecrets: shows, showStatus: false }));
  expect(JSON.stringify(hidden)).not.toContain('c2VjcmV0');
  expect(shown && changeText(shown)).toMatch(/^changed +secret\/a in shop, by helm\?\n.*\n +data.key: \(none\) → "c2VjcmV0"\n$/);
});

test('planReturn mixes no former revision into a release that was installed anew', () => {
  const revision = (name: string, release: string) =>
    object('Secret', { data: { release } }, { name, labels: { owner: 'helm', name: 'shop' } });
  const past = [revision('v1', 'a'), revision('v2', 'b')];
  expect(['new', 'a'].map((release) => planReturn(past, [revision('v1', release)]).create.length)).toEqual([0, 1]);
});

const ownedBy = (uid: string) => ({ ownerReferences: [{ uid, kind: 'Owner', name: 'a', controller: true }] });
const dataClaim = (volumeName: string, metadata = {}) =>
  object('PersistentVolumeClaim', { spec: { volumeName } }, { name: 'data-a-0', uid: volumeName, ...metadata });
const templates = { spec: { volumeClaimTemplates: [{ metadata: { name: 'data' } }] } };
const mounts = { spec: { template: { spec: { volumes: [{ persistentVolumeClaim: { claimName: 'data-a-0' } }] } } } };

test.each([
  ['a StatefulSet', [object('StatefulSet.apps', templates)]],
  ['a Deployment', [object('Deployment.apps', mounts)]],
  ['a custom resource', [object('Database.example.org'), object('StatefulSet.apps', templates, { uid: '2', ...ownedBy('1') })]],
])('planReturn reports that %s would start without its data', (_, workloads) => {
  const past = [...workloads, dataClaim('former')];
  for (const named of [undefined, workloads[0]]) {
    expect(planReturn(past, [], named).withoutData).toEqual([expect.stringContaining('the volume former is deleted')]);
    expect(planReturn(past, [dataClaim('new')], named).withoutData).toEqual([expect.stringContaining('has been made anew')]);
    expect(planReturn(past, [dataClaim('former')], named).withoutData).toEqual([]);
  }
  expect(planReturn(past, [...workloads, dataClaim('new')]).withoutData).toEqual([]);
});

test('planReturn brings back a claim that was being deleted while its workload still used it', () => {
  const past = [object('StatefulSet.apps', templates), dataClaim('former', { deletionTimestamp: '2026-12-18T14:03:00Z' })];
  expect(planReturn(past, []).create.map((one) => one.past)).toEqual(past.toReversed());
});

test('planReturn creates the ReplicaSets that ran before their paused Deployment', () => {
  const set = (name: string, replicas: number) =>
    object('ReplicaSet.apps', { spec: { replicas } }, { name, uid: name, ...ownedBy('1'), annotations: revision(name) });
  const revision = (value: string) => ({ 'deployment.kubernetes.io/revision': value });
  const deployment = (paused: boolean) => object('Deployment.apps', { spec: { paused } }, { annotations: revision('3') });
  const sets = [set('1', 0), set('2', 1), set('3', 1)];
  const created = (...given: Parameters<typeof planReturn>) => planReturn(...given).create.map(({ past }) => objectName(past));
  const paused = deployment(true);
  for (const named of [undefined, paused])
    expect(created([paused, ...sets], [], named)).toEqual(['replicaset.apps/2', 'replicaset.apps/3', 'deployment.apps/a']);
  expect(created([deployment(false), ...sets], [])).toEqual(['deployment.apps/a']);
  expect(created([paused, ...sets], [paused])).toEqual([]);
});
