import { expect, test } from 'vitest';
import { clusterWith } from '../../../test/fake-host/addon-input.ts';
import { findStuck } from './stuck-pods.ts';

const pod = (status: object) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db-0', ownerReferences: [{ uid: '1' }] }, status });
const status = (phase: string, ready: string, state: object) => ({
  phase,
  conditions: [{ type: 'Ready', status: ready, lastTransitionTime: '2026-12-18T14:00:00Z' }],
  containerStatuses: [{ state, restartCount: 0 }],
});
const noImage = status('Pending', 'False', { waiting: { reason: 'ImagePullBackOff' } });
const crashing = status('Running', 'False', { waiting: { reason: 'CrashLoopBackOff' } });
const since = (time: string) => ({ running: { startedAt: `2026-12-18T${time}Z` } });

test.each([
  ['has no image', noImage, {}, 1],
  ['crashes', crashing, {}, 1],
  ['has never been ready', status('Running', 'False', since('14:00:02')), {}, 1],
  ['was ready until its node failed', status('Running', 'False', since('09:00:00')), {}, 0],
  ['is ready', status('Running', 'True', since('14:00:00')), {}, 0],
  ['is below the partition', noImage, { rollingUpdate: { partition: 1 } }, 0],
  ['has run, and is updated by hand', crashing, { type: 'OnDelete' }, 0],
])('findStuck judges the pod of a StatefulSet that %s', async (_, state, updateStrategy, count) => {
  const sets = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db', uid: '1' }, spec: { updateStrategy } }];
  expect((await findStuck(clusterWith([pod(state)]), sets, sets)).pods).toHaveLength(count);
});

test('findStuck repeats a Job only if none of its pods has run', async () => {
  const jobs = [{ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'db', uid: '1' }, status: { active: 1 } }];
  expect((await findStuck(clusterWith([pod(noImage)]), jobs, jobs)).objects).toEqual(jobs);
  expect((await findStuck(clusterWith([pod(noImage), pod(crashing)]), jobs, jobs)).objects).toEqual([]);
});
