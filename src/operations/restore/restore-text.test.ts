import { expect, test } from 'vitest';
import { fakeHost } from '../../../test/fake-host/fake-machine.ts';
import { smallCluster } from '../../../test/fake-host/small-operation.ts';
import { noObjects } from '../../components/backup/lost-objects.ts';
import { restoreText } from './restore-text.ts';

const hosts = [fakeHost('m1'), fakeHost('m2'), fakeHost('m3')];
const [m1, m2, m3] = hosts;
if (m1 === undefined || m2 === undefined || m3 === undefined) throw new Error('no hosts');
const manifest = {
  formatVersion: 1 as const,
  name: '20261218T165003Z-m1',
  cluster: 'test',
  host: 'm1',
  at: '2026-12-18T16:50:03Z',
  reason: 'timer',
  revision: 1000,
  keys: 800,
  bytes: 20_480,
  caSha256: 'ca',
  kubernetesVersion: 'v1.34.4',
};
const objects = { created: [1, 2, 3, 4, 5, 6, 7, 8].map((n) => `configmaps shop/c${n}`), changed: ['deployments shop/web'] };
const input = {
  cluster: smallCluster(hosts),
  manifest,
  unfinished: undefined,
  objects: noObjects,
  now: Date.parse('2026-12-18T17:20:03Z'),
};
const decision = { keepsData: false, forgotten: [], joining: [], newestRevision: 1654, unreachable: [], hosts, members: hosts };

test('restoreText: says what is lost, rebuilt and kept', () => {
  expect(
    restoreText({ ...input, objects, decision: { ...decision, onto: 'existing', members: [m1, m2], unreachable: [m3] } }),
  ).toBe(`Restore test
  backup   20261218T165003Z-m1, 30 min old, 800 objects
  lost     654 changes made after 2026-12-18T16:50:03Z
           created since then: configmaps shop/c1, configmaps shop/c2, configmaps shop/c3, configmaps shop/c4, configmaps shop/c5, configmaps shop/c6 and 2 more
           changed since then: deployments shop/web
  rebuilt  etcd on m1, m2; apiservers and controllers restart; no API for about 20 s, or minutes with gigabytes of data
  kept     the present data, in /var/lib/etcd/before-* on m1, m2; to delete them: trivet restore --delete-old-data
  left out m3: cannot be reached
`);
});

test('restoreText: new hosts, and an interrupted restore', () => {
  const unfinished = { id: '20261218T171003Z', backup: manifest.name, members: ['m1'] };
  expect(
    restoreText({ ...input, unfinished, decision: { ...decision, onto: 'new', members: [m1], hosts: [m1], newestRevision: undefined } }),
  ).toBe(
    `Continue the restore of test that began 10 min ago
  backup   20261218T165003Z-m1, 30 min old, 800 objects
  lost     all changes made after 2026-12-18T16:50:03Z
  new      m1 starts with the data and keys of the backup; the other hosts join it
`,
  );
});

test('restoreText: a disk as the source; nodes that joined, and a list that is incomplete', () => {
  expect(restoreText({ ...input, decision: { ...decision, onto: 'existing', fromDisk: 'm1' } })).toContain(
    '  source   the disk of m1, 800 objects; kept as a backup\n  lost     only writes that never reached the disk of m1\n',
  );
  const more = { ...noObjects, nodes: ['w3'], incomplete: 'etcd did not answer' };
  expect(restoreText({ ...input, objects: more, decision: { ...decision, onto: 'existing' } })).toMatch(
    /joined since then: w3; .*restart kubelet\n +the list is incomplete: etcd did not answer\n/,
  );
});

test('restoreText: new control-plane nodes of an external etcd', () => {
  const text = restoreText({ ...input, decision: { ...decision, onto: 'new', members: [], hosts: [m1], keepsData: true } });
  expect(text).toContain('  lost     nothing: the external etcd keeps its data\n');
  expect(text).toContain('  new      m1 starts with the keys of the backup; the other hosts join it\n');
});
