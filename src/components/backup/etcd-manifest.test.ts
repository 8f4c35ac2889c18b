import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { etcdManifest, etcdManifestPath } from './etcd-manifest.ts';

const usual = readFileSync(join(import.meta.dirname, 'testdata/etcd.yaml'), 'utf8');
const parse = (manifest: string, pods = etcdManifestPath) =>
  etcdManifest.parse({ code: 0, stdout: `\n==section manifest\n${manifest}\n==section pods\n${pods}\n`, stderr: '' });

test('etcdManifest reads the member of kubeadm', () => {
  const member = {
    name: 'm1',
    peerUrl: 'https://192.0.2.11:2380',
    data: '/var/lib/etcd',
    owner: '0:0',
    image: 'registry.k8s.io/etcd:3.6.5-0',
  };
  expect(parse(usual)).toEqual({ kind: 'member', member });
  expect(parse('')).toEqual({ kind: 'missing' });
});

test.each([
  [' path: /var/lib/etcd', ' path: /srv/from-backup/', { data: '/srv/from-backup' }],
  ['--data-dir=/var/lib/etcd', '--data-dir=/var/lib/etcd/new', { data: '/var/lib/etcd/new' }],
  ['--snapshot-count=10000', '--name=later', { name: 'later' }],
  ['    seccompProfile:', '    runAsUser: 990\n    runAsGroup: 991\n    seccompProfile:', { owner: '990:991' }],
])('etcdManifest follows a change of %s', (from, to, member) => {
  expect(parse(usual.replace(from, to))).toMatchObject({ member });
});

test.each([
  ['--wal-dir', '--snapshot-count=10000', '--wal-dir=/wal'],
  ['--wal-dir', '    image:', '    env: [{ name: ETCD_WAL_DIR, value: /wal }]\n      image:'],
  ['--force-new-cluster', '--snapshot-count=10000', '--force-new-cluster'],
  ['--data-dir', '--data-dir=/var/lib/etcd', '--data-dir=/var/lib/etcd2'],
  ['--data-dir', ' path: /var/lib/etcd', ' path: /my data'],
  ['--name', '--name=m1', '--name=$(NODE)'],
  ['exactly one URL', 'advertise-peer-urls=', 'advertise-peer-urls=https://m1:2380,'],
  ['--listen-client-urls', 'https://127.0.0.1:2379,', ''],
  ['--trusted-ca-file', ' path: /etc/kubernetes/pki', ' path: /srv/pki'],
  ['is not a pod', 'status: {}', 'status: {'],
])('etcdManifest names what a restore cannot follow: %s', (reason, from, to) => {
  expect(parse(usual.replace(from, to))).toEqual({ kind: 'unsupported', reason: expect.stringContaining(reason) });
});

test('etcdManifest names a copy beside the manifest', () => {
  expect(parse(usual, `${etcdManifestPath}\n${etcdManifestPath}.bak`)).toMatchObject({ reason: expect.stringContaining('etcd.yaml.bak') });
});
