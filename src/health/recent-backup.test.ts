import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { sections } from '../../test/fake-host/survey-answers.ts';
import { backupOfUp, recentBackup } from '../components/backup/recent-backup.ts';
import type { Check } from '../model/check.ts';
import type { ReadFact } from '../model/fact.ts';
import { Failure } from '../model/failure.ts';
import { backedUp, backupRoom } from './recent-backup.ts';

interface Given {
  readonly hours?: number;
  readonly timer?: string;
  readonly state?: 'new' | 'off' | 'full';
  /** Of 100. */
  readonly freeGigabytes?: number;
}

const file = clusterFile({ masters: 3, workers: 0 });
const withSpec = (line: string) => file.replace('spec:\n', `spec:\n  ${line}\n`);

function inputOf(hosts: readonly Given[], text = file) {
  const cluster = bind(specOf(text), undefined);
  const read: ReadFact = async (host, fact) => {
    const { hours, timer = 'active', state, freeGigabytes = 50 } = hosts[cluster.hosts.indexOf(host)] ?? {};
    if (state === 'off') throw new Failure('CONNECTION_TIMEOUT', 'no answer');
    if (fact.name === 'backup-readiness') {
      const stderr = state === 'full' ? `no space left on device: ${host.name} has 9 MB free` : '';
      return fact.parse({ code: Number(state === 'full'), stdout: 'member 9 9 9\n', stderr });
    }
    const free = freeGigabytes * 1e9;
    const age = hours === undefined ? '' : String(hours * 3600);
    const { stdout } = sections({ age, timer, id: state === 'new' ? '' : 'a', disk: `${free} /`, disks: `${100e9} ${free} /var/lib /` });
    return fact.parse({ code: 0, stdout, stderr: '' });
  };
  return { cluster, hosts: cluster.hosts, read };
}

const found = async (check: Check, ...given: Parameters<typeof inputOf>) =>
  (await check.run(inputOf(...given))).map(({ severity, host = '', message }) => `${severity} ${host}: ${message}`);

test('backedUp: a missing or overdue backup is an error, and one recent backup on any host suffices', async () => {
  expect(await found(backedUp, [])).toEqual(['error : there is no backup of this cluster']);
  expect(await found(backedUp, [{ hours: 30 }, { hours: 8 }])).toEqual(['error : the newest backup is 8 hours old']);
  expect(await found(backedUp, [{ hours: 30 }, {}, { hours: 6 }])).toEqual([]);
  expect(await found(backedUp, [{ hours: 8 }], withSpec('backup: { every: 12h }'))).toEqual([]);
  expect(await found(backedUp, [], withSpec('backup: { every: never }'))).toEqual([]);
  expect(await found(backedUp, [{ state: 'off' }])).toEqual([]);
});

test('backedUp: a stopped timer is a warning, and an error if none runs', async () => {
  const stopped = { hours: 1, timer: 'inactive' };
  expect(await found(backedUp, [stopped])).toEqual([expect.stringMatching(/^warning m1: .*timer is not running/)]);
  expect(await found(backedUp, [stopped, stopped, stopped])).toEqual(Array(3).fill(expect.stringMatching(/^error m\d/)));
});

test('backedUp: an adopted cluster without a backup gets a warning, and up makes none there', async () => {
  const input = inputOf(Array(3).fill({ timer: 'inactive' }));
  const hosts = input.hosts.map((host) => ({ ...host, adopted: true as const }));
  const cluster = { ...input.cluster, hosts };
  expect(await backedUp.run({ ...input, cluster, hosts })).toMatchObject([
    { severity: 'warning', message: expect.stringContaining('there is no backup') },
  ]);
  expect(recentBackup.hosts(cluster)).toEqual([]);
});

test('backupRoom: refuses if a backup is due and fits on no host', async () => {
  // The kubelet's 15 % fit, but not the images and a backup as well.
  const small = { state: 'new', freeGigabytes: 16 } as const;
  expect(await found(backupRoom, [small, small, small])).toEqual([expect.stringMatching(/^error .*\/ on m1 has 15259 MB free, and needs/)]);
  expect(await found(backupRoom, [small, small, { ...small, freeGigabytes: 18 }])).toEqual([]);
  expect(await found(backupRoom, [small, small, small], withSpec('backup: { every: never }'))).toEqual([]);
  const full = { state: 'full' } as const;
  expect(await found(backupRoom, [full, full, full])).toEqual([expect.stringContaining('room for a backup: m1 has 9 MB free; m2')]);
  expect(await found(backupRoom, [full, full, { ...full, hours: 1 }])).toEqual([]);
});

test('recentBackup: makes one backup, on a host with room, and only if it is due', async () => {
  const takers = async (...given: readonly Given[]) => {
    const input = inputOf(given);
    return (await Promise.all(input.hosts.map((host) => recentBackup.plan({ ...input, host })))).flat().map(({ host }) => host);
  };
  expect([await takers(), await takers({ hours: 8 }, {}, { state: 'full' }), await takers({ hours: 1 })]).toEqual([['m3'], ['m2'], []]);
});

test('in up, the backup waits for the add-ons that are installed', () => {
  const { cluster } = inputOf([]);
  const install = [{ id: 'shop', title: '', action: { kind: 'remove', path: '' } }] as const;
  const counts = (one: typeof cluster) => [false, true].map((after) => backupOfUp(after).hosts(one).length);
  expect([counts(cluster), counts({ ...cluster, addonSteps: { install } })]).toEqual([
    [3, 0],
    [0, 3],
  ]);
});
