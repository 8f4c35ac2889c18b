import { expect, test } from 'vitest';
import { nameOf, storesOf } from './stores.ts';

const own = { apiVersion: 'example.org/v1', resource: 'queues', field: 'status.isSynced', healthy: ['true'] };
const postgres = (instances: number, status: object, annotations = {}) => ({ metadata: { annotations }, spec: { instances }, status });
const ceph = (health: string, ...details: string[]) => ({
  status: { ceph: { health, details: Object.fromEntries(details.map((one) => [one, {}])) } },
});

test.for([
  ['clusters.postgresql.cnpg.io', postgres(3, { readyInstances: 3, currentPrimary: 'a', targetPrimary: 'a' }), undefined],
  ['clusters.postgresql.cnpg.io', postgres(3, { readyInstances: 3, currentPrimary: 'a', targetPrimary: 'b' }), 'its primary is changing'],
  ['clusters.postgresql.cnpg.io', postgres(3, { readyInstances: 2 }), '2 of 3 instances are ready'],
  ['clusters.postgresql.cnpg.io', postgres(3, {}, { 'cnpg.io/hibernation': 'on' }), undefined],
  ['volumes.longhorn.io', { status: { robustness: 'degraded' } }, 'degraded'],
  ['volumes.longhorn.io', { status: { robustness: 'unknown' } }, undefined],
  ['cephclusters.ceph.rook.io', ceph('HEALTH_WARN', 'OSDMAP_FLAGS', 'RECENT_CRASH'), undefined],
  ['cephclusters.ceph.rook.io', ceph('HEALTH_WARN', 'OSDMAP_FLAGS', 'OSD_HOST_DOWN'), 'OSD_HOST_DOWN'],
  ['cephclusters.ceph.rook.io', ceph('HEALTH_ERR'), 'HEALTH_ERR'],
  ['cephclusters.ceph.rook.io', {}, 'Ceph reports no health'],
  ['queues.example.org', { status: { isSynced: true } }, undefined],
  ['queues.example.org', {}, 'status.isSynced is not set'],
] as const)('storesOf: %s %j is short: %s', ([name, object, why]) => {
  const stores = storesOf([own]).filter((one) => nameOf(one) === name);
  expect(stores.map(({ short }) => short(Object(object)))).toEqual([why]);
});

test('storesOf: an entry of the cluster file replaces the one that trivet has', () => {
  const stores = storesOf([{ ...own, apiVersion: 'longhorn.io/v1', resource: 'volumes' }]);
  expect(stores.flatMap((one) => (nameOf(one) === 'volumes.longhorn.io' ? [one.apiVersion] : []))).toEqual(['longhorn.io/v1']);
});
