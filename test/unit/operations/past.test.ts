/** What `trivet past restore` refuses, on fake hosts. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { apiObject } from '../../../src/archive/past/resources.ts';
import { decidePastRestore } from '../../../src/operations/past/decide.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';
import { siteOf } from '../../fake-host/site.ts';

function object(kind: string, name: string, spec: object = {}) {
  const resource = { name: `${kind.toLowerCase()}s`, kind, namespaced: kind !== 'Namespace' };
  return apiObject({ ...resource, apiVersion: 'v1', group: '', verbs: [], shortNames: [] }, { metadata: { name }, spec });
}

test('decidePastRestore gives a claim an empty volume only with --empty-volumes', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'trivet-past-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const { cluster, connect } = await livingCluster(clusterFile({ masters: 1, workers: 0 }), await fakeBundle(directory));
  const objects = [object('Namespace', 'shop'), object('PersistentVolumeClaim', 'data', { volumeName: 'gone' })];
  const past = { resources: objects.map(({ resource }) => resource), objects };
  const request = { client: Object({ list: async () => [] }), namespace: 'shop', wanted: undefined, past, unread: [] };
  await expect(decidePastRestore(siteOf(cluster, connect), request)).rejects.toMatchObject({
    findings: [expect.stringContaining('persistentvolumeclaim/data would come back WITHOUT ITS DATA')],
    remedy: expect.stringContaining('--empty-volumes'),
  });
  const { outcome } = await decidePastRestore(siteOf(cluster, connect), { ...request, emptyVolumes: true });
  expect(outcome.plan.create.map((one) => one.past)).toEqual(objects);
});
