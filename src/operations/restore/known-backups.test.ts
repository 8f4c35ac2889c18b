import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { fakeHost } from '../../../test/fake-host/fake-machine.ts';
import type { StoredBackup } from '../../components/backup/stored-backups.ts';
import { backupTable } from './backup-table.ts';
import { chooseBackup, knownBackups } from './known-backups.ts';

const directory = mkdtempSync(join(tmpdir(), 'trivet-known-'));
afterAll(() => rmSync(directory, { recursive: true }));

const stored = (name: string, revision: number | undefined): StoredBackup => ({
  name,
  fileBytes: 4_200_000,
  manifest:
    revision === undefined
      ? undefined
      : {
          formatVersion: 1,
          name,
          cluster: 'c',
          host: 'm1',
          at: '2026-12-18T16:50:03Z',
          reason: 'timer',
          revision,
          keys: 800,
          bytes: 20_480,
          caSha256: 'ca',
          kubernetesVersion: 'v1.34.4',
        },
});

const [m1, m2] = [fakeHost('m1'), fakeHost('m2')];
writeFileSync(join(directory, '20261218T120000Z-m2.tar.gz'), 'damaged');
const known = await knownBackups(
  new Map([
    [m1, [stored('20261218T150000Z-m1', 900), stored('20261218T160000Z-m1', undefined)]],
    [m2, [stored('20261218T140000Z-m2', 1_792_000_000_000), stored('20261218T120000Z-m2', 100)]],
  ]),
  directory,
);

test('chooseBackup: the newest state has the largest revision, whatever the clocks said', () => {
  expect(chooseBackup(known, undefined).name).toBe('20261218T140000Z-m2');
  const earlier = known.map((backup) => {
    const { manifest } = backup;
    return manifest?.revision === 1_792_000_000_000 ? { ...backup, manifest: { ...manifest, caSha256: 'of an earlier cluster' } } : backup;
  });
  expect(chooseBackup(earlier, undefined, new Set(['ca'])).name).toBe('20261218T150000Z-m1');
  expect(chooseBackup(earlier, undefined, new Set(['lost'])).name).toBe('20261218T140000Z-m2');
  expect(chooseBackup(known, '20261218T150000Z-m1').hosts).toEqual([m1]);
  expect(() => chooseBackup(known, '20261218T160000Z-m1')).toThrow('the backup 20261218T160000Z-m1 is damaged');
  expect(() => chooseBackup(known, 'other')).toThrow('there is no backup other');
  expect(() => chooseBackup([], undefined)).toThrow('there is no backup of this cluster');
});

test('backupTable: newest first, with the places that have an intact copy', () => {
  expect(backupTable(known, Date.parse('2026-12-18T17:00:00Z'))).toBe(`BACKUP               AGE     OBJECTS  SIZE    REASON   STORED ON
20261218T140000Z-m2  3 h     800      4.2 MB  timer    m2
20261218T150000Z-m1  2 h     800      4.2 MB  timer    m1
20261218T120000Z-m2  5 h     800      4.2 MB  timer    m2
20261218T160000Z-m1  60 min  -        -       damaged  -
`);
});
