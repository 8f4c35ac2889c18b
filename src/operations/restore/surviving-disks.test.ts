import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { ReadFact } from '../../model/fact.ts';
import { diskToSave, survivingDisks } from './surviving-disks.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);

interface Hosts {
  /** What `backup inspect` prints: revision, keys, bytes, members, term and index. Absent: no data. */
  readonly disks: Readonly<Record<string, string>>;
  /** The revisions of the members that answer. */
  readonly answering?: Readonly<Record<string, number>>;
  /** The members of an etcd that has a quorum. */
  readonly quorum?: readonly string[];
}

async function survivors({ disks, answering = {}, quorum = [] }: Hosts) {
  const members = quorum.map((name, index) => ({ ID: index + 1, name }));
  const list = [{ members }, ...members.map(({ ID }) => ({ header: { member_id: ID } }))].map((one) => JSON.stringify(one)).join('\n');
  const read: ReadFact = async ({ name }, fact) => {
    const stdout = {
      'etcd-revision': name in answering ? `answers {"revision":${answering[name]}}` : '',
      'etcd-members': list,
      'database-bytes': name in disks ? '20480' : undefined,
      'disk-inspect': disks[name],
    }[fact.name.replace(/ .*/, '')];
    return fact.parse({ code: stdout === undefined ? 1 : 0, stdout: stdout ?? '', stderr: '' });
  };
  const warnings: string[] = [];
  const found = await survivingDisks(cluster, read, (event) => void (event.kind === 'warning' && warnings.push(event.message)));
  return { ...found, warnings };
}

const newest = async (hosts: Hosts, backup?: Parameters<typeof diskToSave>[1]) => diskToSave(await survivors(hosts), backup)?.host.name;
const state = (revision: number, log: string) => `state ${revision} 800 20480 ${log}\n`;

test('diskToSave: the newest disk, also of a member that answers without a quorum', async () => {
  const disks = { m1: state(1001, 'a 2 1101'), m2: state(1002, 'a 2 1102') };
  expect(await newest({ disks }, { revision: 1000 })).toBe('m2');
  expect(await newest({ disks, answering: { m2: 1000 } }, { revision: 1000 })).toBe('m2');
  expect(await newest({ disks }, { revision: 1002 })).toBeUndefined();
});

test('diskToSave: a later term wins over the higher revision of a leader that was cut off, and of its backup', async () => {
  const disks = { m1: state(1090, 'a 2 1190'), m2: state(1002, 'a 3 1103') };
  expect(await newest({ disks })).toBe('m2');
  expect(await newest({ disks }, { revision: 1090, disk: { host: 'm1', log: { members: 'a', term: 2, index: 1190 } } })).toBe('m2');
});

test('diskToSave: a member that started empty has a quorum and any term, but not the newest state', async () => {
  const disks = { m1: state(12, 'b 9 20'), m2: state(1002, 'a 2 1102') };
  expect(await newest({ disks })).toBe('m2');
  expect(await newest({ disks, answering: { m1: 12 }, quorum: ['m1'] })).toBe('m2');
});

test('survivingDisks: copies no member of a quorum, and a former member is no source', async () => {
  const hosts = { disks: { m1: '', m2: '', m3: state(900, 'a 2 1000') }, answering: { m1: 1000, m2: 1000 }, quorum: ['m1', 'm2'] };
  expect((await survivors(hosts)).disks.map(({ host }) => host.name)).toEqual(['m3']);
  expect(await newest(hosts, { revision: 800 })).toBeUndefined();
});

test('survivingDisks: warns if only the database can be used', async () => {
  const { disks, warnings } = await survivors({ disks: { m1: `log wal: crc mismatch\n${state(990, '')}` } });
  expect(disks).toMatchObject([{ state: { revision: 990, disk: { host: 'm1' } } }]);
  expect(warnings).toEqual([expect.stringMatching(/has its last writes, on m1 cannot be read: wal: crc mismatch$/)]);
});
