import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { RestoreRecord } from '../../components/backup/restore-record.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { lossSince } from './loss-since.ts';
import type { HostFacts, RestoreSurvey } from './survey-restore.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 0 })), undefined);
const backup = { name: '20261218T165003Z-m1', revision: 1000 };
const lost = { created: ['configmaps default/canary-new'], changed: [] };
const removals = { records: [`trivet-removed-m3-${'3'.repeat(32)}`, 'trivet-removed-m4-unknown'], balancers: ['192.0.2.31'] };
const record: RestoreRecord = { id: '20261218T170000Z', backup: backup.name, members: ['m1', 'm2', 'm3'], objects: lost, removals };

/** Each member has written a lease since, and m4 and a load balancer were removed. */
const read: ReadFact = async <T>(_: Host, fact: Fact<T>) => {
  const entry = (key: string, value = '') => {
    const [encodedKey, encodedValue] = [key, value].map((text) => Buffer.from(text, 'latin1').toString('base64'));
    return JSON.stringify({ kvs: [{ key: encodedKey, value: encodedValue, create_revision: 2000, mod_revision: 2000 }] });
  };
  // As kube-apiserver stores a ConfigMap with an annotation.
  const info = 'k8s\0\n\x0f\n\x02v1\x12\tConfigMapb6\n&trivet.dev/removed-balancer-192.0.2.31\x12\n1796000000z\0';
  // m3 was reinstalled.
  const node = `k8s\0\n\x0a\n\x02v1\x12\x04Node\n ${'3'.repeat(32)}\x12$4c4c4544-0000-0000-0000-000000000000`;
  const stdout = fact.name.startsWith('known-removals')
    ? `${entry('/registry/minions/m3', node)}\n${entry('/registry/configmaps/kube-system/trivet-removed-m4-unknown')}\n${entry('/registry/configmaps/kube-public/cluster-info', info)}\n`
    : '2000 2000 "/registry/secrets/kube-system/x"\ncomplete\n';
  return fact.parse({ code: 0, stdout, stderr: '' });
};

function survey(answers: boolean, found: RestoreRecord | undefined): RestoreSurvey {
  const facts: HostFacts = {
    kubernetes: {
      completed: true,
      begun: true,
      hasAdminKubeconfig: true,
      hasKubeletKubeconfig: true,
      hasApiserverManifest: true,
      hasEtcdData: true,
    },
    traces: { hasReceipt: true, clusterName: 'rehearsal', kubernetes: [], cni: [], caSha256: 'ca', kubeletServer: undefined },
    restore: { record: found, restored: undefined, kept: [] },
    backups: [],
    etcd: { answers, revision: 2000 },
    hasMemberConfig: false,
    kubernetesVersion: undefined,
    disks: [],
  };
  return { cluster, hosts: new Map(cluster.hosts.map((host) => [host, facts])), hasQuorum: answers, unlisted: [] };
}

test('lossSince: asks etcd, except when a restore continues: its members may have the restored data already', async () => {
  const objects = { created: ['secrets kube-system/x'], changed: [] };
  expect(await lossSince(backup, undefined, survey(true, undefined), [], read)).toEqual({ objects, removals });
  expect(await lossSince(backup, record, survey(true, record), [], read)).toEqual({ objects: lost, removals });
  // Killed after the members had stopped, before any data were replaced.
  expect(await lossSince(backup, undefined, survey(false, record), [], read)).toEqual({ objects: lost, removals });
  const nothing = { objects: { created: [], changed: [] }, removals: undefined };
  expect(await lossSince(backup, undefined, survey(false, { ...record, backup: 'another' }), [], read)).toEqual(nothing);
  // A member that has lost its data knows no removal.
  expect(await lossSince({ ...backup, revision: 2000 }, undefined, survey(true, undefined), [], read)).toEqual(nothing);
});

test('lossSince: reads a disk that is newer than the backup and than every member that answers', async () => {
  const state = { revision: 2001, keys: 800, bytes: 20_480 };
  const disks = cluster.hosts.slice(0, 1).map((host) => ({ host, data: '/srv/etcd', bytes: 1, state, problem: undefined, damaged: false }));
  const fromDisk: ReadFact = (host, fact) => {
    expect(fact.argv.slice(3, 6)).toEqual(['backup', 'inspect', '/srv/etcd']);
    return read(host, fact);
  };
  for (const answers of [false, true]) {
    const loss = await lossSince(backup, undefined, survey(answers, undefined), disks, fromDisk);
    expect(loss).toEqual({ objects: { created: ['secrets kube-system/x'], changed: [] }, removals });
  }
});
