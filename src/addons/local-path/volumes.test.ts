import { expect, test } from 'vitest';
import { clusterWith } from '../../../test/fake-host/addon-input.ts';
import { outdatedClasses } from '../install/left-behind.ts';
import { openAddon } from '../open-addon.ts';
import { abandonedData } from './abandoned-data.ts';
import { isReleased, volumesOf } from './volumes.ts';

const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data-db-0', namespace: 'shop', uid: '1' } };

function volume(spec: object = {}, manager = 'local-path-provisioner') {
  const managedFields = [{ manager, fieldsV1: { 'f:spec': { 'f:persistentVolumeReclaimPolicy': {} } } }];
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'pvc-1', annotations: { 'pv.kubernetes.io/provisioned-by': 'rancher.io/local-path' }, managedFields },
    spec: { storageClassName: 'local-path', persistentVolumeReclaimPolicy: 'Retain', claimRef: claim.metadata, ...spec },
    status: { phase: 'Released' },
  };
}

test('the class retains its volumes, and replaces one that does not', async () => {
  const { objects } = await (await openAddon({ name: 'local-path' }, async () => '')).render('v1.34.0', []);
  const classes = objects.filter(({ kind }) => kind === 'StorageClass');
  expect(classes).toMatchObject([{ reclaimPolicy: 'Retain' }]);
  const former = classes.map((one) => ({ ...one, reclaimPolicy: 'Delete' }));
  expect([outdatedClasses(objects, former), outdatedClasses(objects, classes)]).toEqual([former, []]);
});

test('volumesOf leaves out other classes, other claims, and a policy that the user has chosen', () => {
  const others = [volume({ storageClassName: 'own' }), volume({ claimRef: { uid: '2' } }), volume({}, 'kubectl-patch')];
  expect(volumesOf([claim], [volume(), ...others], 'Retain')).toEqual([volume()]);
});

test('isReleased leaves out an ephemeral volume, unless the user keeps it', () => {
  const ephemeral = volume({ local: { path: '/opt/ephemeral_pvc-1_shop_a' } });
  const kept = { ...ephemeral, metadata: { ...ephemeral.metadata, labels: { 'trivet.dev/ephemeral': 'true' } } };
  expect([volume(), ephemeral, kept].map(isReleased)).toEqual([true, false, true]);
});

test('abandonedData refuses a new claim in place of a released volume, until that is given back', async () => {
  const spec = { volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
  const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db', namespace: 'shop' }, spec };
  for (const wanted of [claim, set]) {
    const problems = (...live: Parameters<typeof clusterWith>[0]) => abandonedData(clusterWith(live), 'shop', [wanted]);
    expect(await problems(volume())).toMatchObject([
      { severity: 'error', message: expect.stringContaining('shop/data-db-0 would start empty') },
    ]);
    expect(await problems(volume(), claim)).toEqual([]);
    expect(await problems(volume(), volume({ claimRef: { ...claim.metadata, uid: undefined } }))).toEqual([]);
  }
});
