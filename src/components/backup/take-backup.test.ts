import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { ReadFact } from '../../model/fact.ts';
import { clusterTraces } from '../host/cluster-traces.ts';
import { storedBackups } from './stored-backups.ts';
import { type BackupRequest, takeBackup } from './take-backup.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 0 })), undefined);
const at = new Date('2026-12-18T12:00:00Z');
const ready = (revision: number, leader = '7') => ({ code: 0, stdout: `member ${revision} 2000000000 ${leader}\n`, stderr: '' });
const full = { ...ready(100), code: 1, stderr: 'no space left on device\n' };

/** `checks`: of m1, m2 and m3. `stored`: the time of a backup on m2. */
async function steps(checks: readonly (typeof full)[], request: Partial<BackupRequest> = {}, stored = '', caSha256 = 'a'.repeat(64)) {
  const manifest = { formatVersion: 1, name: 'old-m2', cluster: 'rehearsal', host: 'm2', at: stored, reason: 'timer', revision: 90 };
  const line = `old-m2 1 ${JSON.stringify({ ...manifest, keys: 1, bytes: 1, caSha256, kubernetesVersion: 'v1.34.4' })}`;
  const read: ReadFact = async (host, fact) => {
    if (fact.name === storedBackups.name) return fact.parse({ code: 0, stdout: host.name === 'm2' ? line : '', stderr: '' });
    if (fact.name === clusterTraces.name) return { ...fact.parse({ code: 0, stdout: '', stderr: '' }), caSha256: 'a'.repeat(64) };
    return fact.parse(checks[cluster.hosts.indexOf(host)] ?? full);
  };
  const { plan } = takeBackup({ at, reason: 'test', ...request });
  return (await Promise.all(cluster.hosts.map((host) => plan({ cluster, host, read })))).flat();
}

test('takeBackup: uses a host that has space and stays, with a time limit for its data', async () => {
  expect(await steps([full, ready(99), ready(101)])).toMatchObject([{ host: 'm2', action: { timeoutSeconds: 5800 } }]);
  expect(await steps([full, ready(99), ready(101)], { except: cluster.hosts.slice(1, 2) })).toMatchObject([{ host: 'm3' }]);
});

test('takeBackup: never uses a member that was cut off, or has started empty', async () => {
  expect(await steps([ready(3, '1'), ready(50, ''), ready(100)])).toMatchObject([{ host: 'm3' }]);
  await expect(steps([ready(3, '1'), ready(50, ''), full])).rejects.toMatchObject({ code: 'BACKUP' });
});

test('takeBackup: without space anywhere, only an operation relies on a backup, and only on a recent one of this cluster', async () => {
  const recent = '2026-12-18T11:25:00Z';
  expect(await steps([], {}, recent)).toMatchObject([{ host: 'm2', title: 'no host has space for a backup: rely on old-m2, 35 min old' }]);
  const refusal = { code: 'BACKUP', findings: expect.arrayContaining(['no space left on device']) };
  await expect(steps([], { fresh: true }, recent)).rejects.toMatchObject(refusal);
  await expect(steps([], {}, '2026-12-18T05:00:00Z')).rejects.toMatchObject(refusal);
  await expect(steps([], {}, recent, 'another')).rejects.toMatchObject(refusal);
});
