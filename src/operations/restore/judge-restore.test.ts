import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { throwawayPki } from '../../../test/care/throwaway-pki.ts';
import { fakeHost } from '../../../test/fake-host/fake-machine.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { BackupManifest } from '../../components/backup/backup-manifest.ts';
import type { RestoreRecord } from '../../components/backup/restore-record.ts';
import { defaultKubernetesVersion } from '../../versions/versions.ts';
import { judgeRestore, restoreId, stateOfSurvey, unfinishedRestore } from './judge-restore.ts';
import type { RestoreRequest } from './restore-request.ts';
import type { Disk, HostFacts, RestoreSurvey } from './survey-restore.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);
const backup: BackupManifest = {
  formatVersion: 1,
  name: '20261218T165003Z-m1',
  cluster: 'rehearsal',
  host: 'm1',
  at: '2026-12-18T16:50:03Z',
  reason: 'timer',
  revision: 1000,
  keys: 800,
  bytes: 20_480,
  caSha256: 'ca',
  kubernetesVersion: defaultKubernetesVersion,
};

const installed = (revision: number | undefined, answers = false): HostFacts => ({
  kubernetes: {
    completed: true,
    begun: true,
    hasAdminKubeconfig: true,
    hasKubeletKubeconfig: true,
    hasApiserverManifest: true,
    hasEtcdData: true,
  },
  traces: { hasReceipt: true, clusterName: 'rehearsal', kubernetes: [], cni: [], caSha256: 'ca', kubeletServer: undefined },
  restore: { record: undefined, restored: undefined, kept: [] },
  backups: [],
  etcd: { answers, revision },
  hasMemberConfig: false,
  kubernetesVersion: defaultKubernetesVersion,
  disks: [],
});
const bare: HostFacts = {
  ...installed(undefined),
  kubernetes: {
    completed: false,
    begun: false,
    hasAdminKubeconfig: false,
    hasKubeletKubeconfig: false,
    hasApiserverManifest: false,
    hasEtcdData: false,
  },
  traces: { hasReceipt: false, clusterName: undefined, kubernetes: [], cni: [], caSha256: undefined, kubeletServer: undefined },
};

const keys = ['ca.crt', 'ca.key', 'etcd/ca.crt', 'etcd/ca.key', 'front-proxy-ca.crt', 'front-proxy-ca.key', 'sa.pub', 'sa.key'];
const allKeys = keys.map((name) => `etc/kubernetes/pki/${name}`);

type Facts = Readonly<Record<string, HostFacts | undefined>>;

function survey(facts: Facts, hasQuorum = false): RestoreSurvey {
  const worker = { ...installed(undefined), kubernetesVersion: undefined };
  return {
    cluster,
    hosts: new Map(cluster.hosts.map((host) => [host, host.name in facts ? facts[host.name] : worker])),
    hasQuorum,
    unlisted: [],
  };
}

function judge(facts: Facts, more: Partial<RestoreRequest> & { readonly hasQuorum?: boolean } = {}) {
  const { hasQuorum, ...request } = more;
  const decision = judgeRestore({
    survey: survey(facts, hasQuorum),
    backup,
    content: { bytes: 5_000_000, files: allKeys },
    disks: [],
    lost: [],
    discardChanges: false,
    unfinished: undefined,
    ...request,
  });
  const names = (hosts: readonly { readonly name: string }[]) => hosts.map(({ name }) => name).join();
  return { ...decision, members: names(decision.members), hosts: names(decision.hosts), unreachable: names(decision.unreachable) };
}

const refusal = (message: string, remedy: string) =>
  expect.objectContaining({ message: expect.stringContaining(message), remedy: expect.stringContaining(remedy) });
const refuses = (work: () => unknown, message: string, remedy: string) => {
  let thrown: unknown;
  try {
    work();
  } catch (error) {
    thrown = error;
  }
  expect(thrown).toEqual(refusal(message, remedy));
};

const disk = ({ revision }: { readonly revision: number }) => ({
  ...{ host: fakeHost('m1'), data: '/var/lib/etcd', bytes: 20_480, problem: undefined, damaged: false },
  state: { revision, keys: 800, bytes: 20_480, disk: { host: 'm1' } },
});

const dead = { m1: installed(undefined), m2: installed(undefined), m3: installed(undefined) };

describe('judgeRestore', () => {
  test('rebuilds etcd on all control-plane nodes', () => {
    expect(judge(dead)).toMatchObject({ onto: 'existing', members: 'm1,m2,m3', hosts: 'm1,m2,m3', joining: [] });
  });

  test('leaves out one that cannot be reached, and lets a new one join afterwards', () => {
    expect(judge({ ...dead, m3: undefined })).toMatchObject({ members: 'm1,m2', unreachable: 'm3', joining: [] });
    expect(judge({ ...dead, m3: bare })).toMatchObject({ members: 'm1,m2', joining: ['m3'] });
  });

  test('refuses while hosts that are off could start the old cluster again, unless they are gone for good', () => {
    const facts = { ...dead, m2: undefined, m3: undefined };
    refuses(() => judge(facts), 'm2, m3 cannot be reached', 'the same command with --lost m2 --lost m3');
    expect(judge(facts, { lost: ['m2', 'm3'] })).toMatchObject({ members: 'm1', forgotten: ['m2', 'm3'], joining: [] });
    refuses(() => judge(dead, { lost: ['m2'] }), 'the host can be reached', 'leave out --lost m2');
    refuses(() => judge(dead, { lost: ['w1'] }), 'there is no control-plane node w1', 'm1, m2, m3');
  });

  test('refuses to lose newer changes of a working cluster without being told to', () => {
    const alive = { m1: installed(1654, true), m2: installed(1654, true), m3: installed(1654, true) };
    refuses(
      () => judge(alive, { hasQuorum: true }),
      'would lose 654 changes since 2026-12-18T16:50:03Z',
      'the same command with --discard-changes',
    );
    refuses(() => judge({ ...alive, m3: bare }, { hasQuorum: true }), 'would lose 654 changes', 'trivet up joins the hosts');
    expect(judge(alive, { hasQuorum: true, discardChanges: true })).toMatchObject({ members: 'm1,m2,m3', newestRevision: 1654 });
  });

  test('accepts an etcd that works but has lost its data', () => {
    expect(judge({ ...dead, m1: installed(12, true) }, { hasQuorum: true })).toMatchObject({ members: 'm1,m2,m3' });
  });

  test('refuses a backup that is older than what a disk holds, unless told to discard that', () => {
    const facts = { m1: installed(undefined), m2: undefined, m3: undefined };
    const request = { lost: ['m2', 'm3'], disks: [disk({ revision: 1001 })] };
    refuses(() => judge(facts, request), 'lacks 1 change since', 'to keep them: trivet restore --lost m2 --lost m3. To lose them');
    expect(judge(facts, { ...request, discardChanges: true })).toMatchObject({ members: 'm1', newestRevision: 1001, fromDisk: undefined });
    expect(judge(facts, { ...request, backup: { ...backup, ...request.disks[0]?.state } })).toMatchObject({ fromDisk: 'm1' });
    refuses(() => judge({ ...dead, m2: installed(1001, true) }), 'would lose 1 change since', '--discard-changes');
  });

  test('refuses while a disk cannot be read, unless its data are damaged', () => {
    const unread = { ...disk({ revision: 0 }), state: undefined, problem: 'no space left on device' };
    refuses(() => judge(dead, { disks: [unread] }), 'may have the newest state, and cannot be read: no space left', '--discard-changes');
    expect(judge(dead, { disks: [{ ...unread, damaged: true }] })).toMatchObject({ members: 'm1,m2,m3' });
  });

  test('refuses a backup of another cluster', () => {
    refuses(() => judge(dead, { backup: { ...backup, caSha256: 'other' } }), 'is a backup of another cluster', 'trivet backup list');
    refuses(
      () => judge({ m1: bare, m2: bare, m3: bare }, { backup: { ...backup, cluster: 'other' } }),
      'another cluster',
      'its cluster file',
    );
  });

  test('refuses to take a control-plane node out of service because its line is missing', () => {
    const unlisted = { ...survey(dead, true), unlisted: ['m4 (192.0.2.14)'] };
    refuses(() => judge(dead, { survey: unlisted }), 'm4 (192.0.2.14) is a control-plane node of this cluster', 'trivet remove m4');
  });

  test('refuses half-installed hosts', () => {
    const half = { ...bare, kubernetes: { ...bare.kubernetes, begun: true } };
    refuses(() => judge({ ...dead, m2: half }), 'the installation of m2 is incomplete', 'kubeadm reset');
  });

  test('begins again on a new host where it was interrupted before kubeadm had run', () => {
    const record = { id: '20261218T170000Z', backup: backup.name, members: ['m1'] };
    const half: HostFacts = {
      ...bare,
      kubernetes: { ...bare.kubernetes, begun: true, hasEtcdData: true },
      // The CA may have been written by half.
      traces: { ...bare.traces, hasReceipt: true, clusterName: 'rehearsal', caSha256: 'half' },
      restore: { record, restored: undefined, kept: [] },
    };
    expect(judge({ m1: half, m2: bare, m3: bare })).toMatchObject({ onto: 'new', members: 'm1', forgotten: ['m2', 'm3'] });
    const byKubeadm = { ...half, kubernetes: { ...half.kubernetes, hasAdminKubeconfig: true }, traces: bare.traces };
    refuses(() => judge({ m1: byKubeadm, m2: bare, m3: bare }), 'the installation of m1 is incomplete', 'kubeadm reset');
  });

  test('founds the cluster again on new hosts', () => {
    const all = { m1: bare, m2: bare, m3: bare };
    expect(judge(all)).toMatchObject({ onto: 'new', members: 'm1', hosts: 'm1', forgotten: ['m2', 'm3'] });
    refuses(
      () => judge(all, { backup: { ...backup, kubernetesVersion: 'v1.33.1' } }),
      'Kubernetes v1.33.1',
      'set spec.kubernetes.version to v1.33.1',
    );
    refuses(() => judge({ ...all, w1: undefined }), 'w1 cannot be reached', 'start w1');
  });

  test('refuses new hosts without the keys of the CAs; existing ones have their own certificates', () => {
    const without = (...names: readonly string[]) => ({
      content: { bytes: 5_000_000, files: allKeys.filter((path) => !names.some((name) => path === `etc/kubernetes/pki/${name}`)) },
    });
    const all = { m1: bare, m2: bare, m3: bare };
    refuses(() => judge(all, without('ca.key')), 'the backup lacks ca.key', 'docs/backup.md');
    refuses(() => judge(all, without('ca.crt', 'ca.key', 'sa.key')), 'lacks ca.key, sa.key', 'trivet backup list');
    // With an external etcd, kubeadm has no CA for it.
    expect(judge(all, without('etcd/ca.crt', 'etcd/ca.key'))).toMatchObject({ onto: 'new' });
    expect(judge(dead, without('ca.key'))).toMatchObject({ onto: 'existing' });
  });

  test('refuses a backup of a later Kubernetes than any host has', () => {
    const running = (kubernetesVersion: string) => ({ ...installed(undefined), kubernetesVersion });
    const later = { backup: { ...backup, kubernetesVersion: 'v1.35.1' } };
    refuses(
      () => judge({ m1: running('v1.34.4'), m2: running('v1.34.4'), m3: running('v1.34.4') }, later),
      'the hosts have v1.34.4',
      'trivet upgrade',
    );
    // An upgrade was interrupted.
    expect(judge({ m1: running('v1.35.0'), m2: running('v1.34.4'), m3: running('v1.34.4') }, later)).toMatchObject({ members: 'm1,m2,m3' });
  });

  test('refuses full disks: the backup is unpacked, and the data are restored beside the present ones', () => {
    const disk = (directory: string, mountPoint: string, freeBytes: number) => ({ directory, mountPoint, freeBytes });
    const on = (...disks: readonly Disk[]) => ({ ...dead, m2: { ...dead.m2, disks } });
    const large = { backup: { ...backup, bytes: 100_000_000 } };
    const one = (free: number) => on(disk('/var/lib/trivet-backup', '/', free), disk('/var/lib/etcd', '/', free));
    refuses(() => judge(one(400_000_000), large), 'm2 has 400 MB free on /, and the restore needs 474 MB', 'free some space on m2');
    expect(judge(one(480_000_000), large)).toMatchObject({ members: 'm1,m2,m3' });
    const reserved = (reserveBytes: number) => on(...one(480_000_000).m2.disks.map((each) => ({ ...each, reserveBytes })));
    expect(judge(reserved(5_000_000), large).diskWarnings).toEqual([]);
    expect(judge(reserved(9_000_000), large).diskWarnings).toEqual([expect.stringMatching(/^m2 has 480 MB.*less than 9 MB.*evict pods/)]);
    const two = on(disk('/var/lib/trivet-backup', '/', 106_000_000), disk('/var/lib/etcd', '/var/lib/etcd', 369_000_000));
    expect(judge(two, large)).toMatchObject({ members: 'm1,m2,m3' });
    const kept = { ...one(1), m2: { ...one(1).m2, restore: { ...dead.m2.restore, kept: ['/var/lib/etcd/before-20261218T100000Z'] } } };
    refuses(() => judge(kept), 'm2 has 1 MB free', 'trivet restore --delete-old-data');
  });
});

describe('judgeRestore with an external etcd', () => {
  const lines = [1, 2, 3].map((n) => `    - { name: e${n}, address: 192.0.2.3${n}, roles: [etcd] }\n`).join('');
  const text = `${clusterFile({ masters: 2, workers: 0 }).replace('  hosts:\n', '  etcd: external\n  hosts:\n')}${lines}`;
  const external = bind(specOf(text), undefined);
  const member: HostFacts = { ...bare, hasMemberConfig: true, etcd: { answers: false, revision: 900 } };
  const all: Facts = { m1: installed(undefined), m2: installed(undefined), e1: member, e2: member, e3: member };
  const judged = (facts: Facts, more: Parameters<typeof judge>[1] = {}) => {
    const hosts = new Map(external.hosts.map((host) => [host, facts[host.name]]));
    return judge({}, { survey: { cluster: external, hosts, hasQuorum: more.hasQuorum ?? false, unlisted: [] }, ...more });
  };

  test('rebuilds the members on their hosts', () => {
    expect(judged(all)).toMatchObject({ onto: 'existing', members: 'e1,e2,e3', hosts: 'm1,m2,e1,e2,e3', forgotten: [], joining: [] });
  });

  test('leaves out hosts that are gone for good, and reinstalled ones join afterwards', () => {
    refuses(() => judged({ ...all, e3: undefined }), 'e3 cannot be reached', 'the same command with --lost e3');
    expect(judged({ ...all, e2: bare, e3: undefined }, { lost: ['e3'] })).toMatchObject({
      ...{ members: 'e1', hosts: 'm1,m2,e1', unreachable: 'e3', forgotten: [], joining: ['e2'] },
    });
    refuses(() => judged({ ...all, e1: bare, e2: bare, e3: bare }), 'etcd is not installed on e1, e2, e3', 'docs/backup.md');
  });

  test('new control-plane nodes need only the keys of the backup, as long as etcd works', () => {
    const alive: HostFacts = { ...member, etcd: { answers: true, revision: 1500 } };
    const facts = { m1: bare, m2: bare, e1: alive, e2: alive, e3: alive };
    expect(judged(facts, { hasQuorum: true })).toMatchObject({
      ...{ onto: 'new', keepsData: true, members: '', hosts: 'm1', forgotten: ['m2'], joining: ['m2'] },
    });
    refuses(
      () => judged({ ...facts, e1: member, e2: member }),
      'the external etcd on e1, e2, e3 does not work',
      'journalctl -u trivet-etcd',
    );
    refuses(() => judged({ m1: bare, m2: bare, e1: bare, e2: bare, e3: bare }), 'does not work', 'docs/backup.md');
  });
});

describe('unfinishedRestore', () => {
  const record: RestoreRecord = { id: '20261218T170000Z', backup: backup.name, members: ['m1', 'm2', 'm3'] };
  const with_ = (restored: string | undefined): HostFacts => ({ ...installed(1), restore: { record, restored, kept: [] } });

  const soon = Date.parse('2026-12-18T18:00:00Z');

  test('continues only what has replaced data, with the same members', () => {
    const facts = { m1: with_(record.id), m2: with_('earlier'), m3: undefined };
    expect(unfinishedRestore(survey(facts), undefined, soon)).toEqual(record);
    expect(unfinishedRestore(survey(facts), backup.name, soon)).toEqual(record);
    expect(unfinishedRestore(survey(facts), 'another', soon)).toBeUndefined();
    expect(unfinishedRestore(survey({ ...facts, m1: with_(undefined) }), undefined, soon)).toBeUndefined();
    expect(unfinishedRestore(survey({ ...facts, m2: undefined }), undefined, soon)).toBeUndefined();
    expect(unfinishedRestore(survey(facts), undefined, soon + 24 * 3_600_000)).toBeUndefined();
    expect(judge(facts, { unfinished: record })).toMatchObject({ members: 'm1,m2,m3', hosts: 'm1,m2', unreachable: 'm3' });
  });

  test('is refused if the old members have accepted writes since, unless their loss is accepted', () => {
    const at = (revision: number) => ({ ...with_(undefined), etcd: { answers: true, revision } });
    const facts = (revision: number) => ({ m1: with_(record.id), m2: at(revision), m3: at(revision) });
    const unfinished = { ...record, lossless: true };
    refuses(() => judge(facts(1001), { unfinished }), 'etcd on m2, m3 has accepted writes', 'trivet replace m1');
    const state = { revision: 1001, keys: 1, bytes: 1 };
    const disks = cluster.hosts.slice(1, 2).map((host) => ({ host, data: '', bytes: 1, state, problem: undefined, damaged: false }));
    refuses(() => judge(facts(1000), { unfinished, disks }), 'etcd on m2 has accepted writes', '--discard-changes');
    const unread = disks.map((disk) => ({ ...disk, state: undefined, problem: 'No space left on device' }));
    refuses(() => judge(facts(1000), { unfinished, disks: unread }), 'the disk of m2 cannot be checked', '--discard-changes');
    expect(judge(facts(1000), { unfinished }).hosts).toBe('m1,m2,m3');
    expect(judge(facts(1001), { unfinished, discardChanges: true }).hosts).toBe('m1,m2,m3');
    expect(judge(facts(1001), { unfinished: record }).hosts).toBe('m1,m2,m3');
  });

  test('does not continue once a host has joined the restored etcd: the data of its member would be replaced', () => {
    const restoredAt = Date.parse('2026-12-18T17:00:00Z');
    const joined = { ...installed(restoredAt + 500, true), restore: { record: undefined, restored: undefined, kept: [] } };
    expect(unfinishedRestore(survey({ m1: with_(record.id), m2: joined, m3: with_(record.id) }), undefined, soon)).toBeUndefined();
  });
});

describe('restoreId', () => {
  const now = Date.parse('2026-12-18T17:00:00Z');
  const day = 24 * 3_600_000;
  const idOf = (m2: HostFacts, revision = 1000) => restoreId(survey({ ...dead, m2 }), { ...backup, revision }, now);

  test('is the time, also soon after another restore', () => {
    expect(idOf(installed(1654))).toBe('20261218T170000Z');
    expect(idOf(installed(now - 60_000), now - 90_000)).toBe('20261218T170000Z');
  });

  test.each([
    ['etcd', installed(now + day)],
    [
      'a lost etcd of which a backup is left',
      { ...dead.m2, backups: [{ name: 'b', fileBytes: 1, manifest: { ...backup, revision: now + day } }] },
    ],
    ['a restore by a computer whose clock was ahead', { ...dead.m2, restore: { ...dead.m2.restore, restored: '20261219T170000Z' } }],
  ])('is larger than the revision of %s', (_, facts) => {
    expect(idOf(facts)).toBe('20261220T170000Z');
  });
});

describe('stateOfSurvey', () => {
  const state = (m1: HostFacts, hasQuorum = false) => stateOfSurvey(survey({ ...dead, m1 }, hasQuorum));
  const before = state(installed(1500));

  test('ignores writes and an etcd that starts and fails', () => {
    expect(state(installed(1700, true))).toBe(before);
  });

  test('ignores a backup that a timer makes meanwhile, and an older one that it prunes', () => {
    const withBackups = (...made: (readonly [string, string])[]) =>
      state({ ...installed(1500), backups: made.map(([name, reason]) => ({ name, fileBytes: 1, manifest: { ...backup, reason } })) });
    const asked = withBackups(['1', 'manual'], ['2', 'before removing m3']);
    expect(withBackups(['2', 'before removing m3'], ['3', 'timer'])).toBe(asked);
    expect(withBackups(['2', 'before removing m3'], ['3', 'before removing m2'], ['4', 'timer'])).not.toBe(asked);
  });

  test('of an unfinished restore stays the same while its cluster starts, and differs once it has ended', () => {
    const record: RestoreRecord = { id: '20261218T171003Z', backup: backup.name, members: ['m1', 'm2', 'm3'] };
    const [down, started] = [survey(dead), survey({ ...dead, m1: installed(1500, true) }, true)];
    expect(stateOfSurvey(started, record)).toBe(stateOfSurvey(down, record));
    expect(stateOfSurvey(down)).not.toBe(stateOfSurvey(down, record));
  });

  test('differs once another operator has repaired or restored the cluster, or has made a backup before a change', () => {
    expect(state(installed(1500), true)).not.toBe(before);
    const restored = { record: undefined, restored: '20261218T171003Z', kept: [] };
    expect(state({ ...installed(1500), restore: restored })).not.toBe(before);
    expect(state({ ...installed(1500), backups: [{ name: '20261218T171003Z-m1', fileBytes: 1, manifest: undefined }] })).not.toBe(before);
  });
});

describe('judgeRestore with an adopted control-plane node', () => {
  const member = (name: string, address: string): HostFacts => ({
    ...installed(undefined),
    manifest: { kind: 'member', member: { name, peerUrl: `https://${address}:2380`, data: '/srv/etcd', owner: '0:0', image: 'etcd' } },
  });
  const withFirst = (m1: HostFacts) => {
    const own = survey({ m1, m2: member('m2', '10.0.0.2'), m3: member('m3', '10.0.0.3') });
    const hosts = new Map([...own.hosts].map(([host, facts]) => [host.name === 'm1' ? { ...host, adopted: true as const } : host, facts]));
    return judge({}, { survey: { ...own, hosts, cluster: { ...cluster, hosts: [...hosts.keys()] } } });
  };

  test('takes the members from their manifests', () => {
    const { members, staticMembers } = withFirst(member('one', '10.0.0.1'));
    expect([members, staticMembers?.get('m1')?.name, staticMembers?.get('m2')?.data]).toEqual(['m1,m2,m3', 'one', '/srv/etcd']);
  });

  test.each<[string, HostFacts]>([
    ['runtime of m1 is at /run/crio/crio.sock', { ...dead.m1, otherRuntime: '/run/crio/crio.sock' }],
    ['m1: /etc/kubernetes/manifests/etcd.yaml is missing', { ...dead.m1, manifest: { kind: 'missing' } }],
    ['etcd.yaml sets --wal-dir', { ...dead.m1, manifest: { kind: 'unsupported', reason: 'sets --wal-dir' } }],
    ["has the endpoint's address", member('m1', cluster.endpoint.address)],
    ['as on m2', member('m2', '10.0.0.1')],
    ['m1 was adopted, and is no node any more', bare],
  ])('refuses: %s', (message, facts) => refuses(() => withFirst(facts), message, 'adopt'));
});

test('new hosts get no keys that this computer knows to be replaced', async () => {
  // Certificates have whole seconds.
  const [former, , present] = [throwawayPki(), await delay(1000), throwawayPki()];
  for (const pki of [former, present]) pki.remove();
  const restore = (authority: string) => () =>
    judge({ m1: bare, m2: bare, m3: bare, w1: bare }, { content: { bytes: 1, files: allKeys, authority }, keptAuthority: present.ca });
  expect(restore(former.ca)).toThrow('were replaced since, as this computer knows');
  expect(restore(present.ca)).not.toThrow();
});
