import { expect, test } from 'vitest';
import { testCluster } from '../../health/preflight/healthy-survey.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Role } from '../../model/host.ts';
import { binaries } from './binaries.ts';

const compiled = [['kube', ['kubeadm', 'kubectl', 'kubelet', 'etcdctl', 'etcdutl']]] as const;
const official = ['kubeadm', 'kubelet', 'kubectl', 'etcd', 'etcdctl', 'etcdutl', 'crictl'].map((name) => [name, [name]] as const);

/** The programs on a host as `NAME → FILE`. */
async function linked(files: readonly (readonly [string, readonly string[]])[], roles: readonly Role[], etcd: 'stacked' | 'hosted') {
  const [first] = testCluster.hosts;
  if (first === undefined) throw new Error('no host');
  const host = { ...first, roles };
  const manifest = {
    ...({ formatVersion: 1, kubernetesVersion: 'v1.34.4', architecture: 'amd64', etcdVersion: '3.6.5', pauseImage: '' } as const),
    files: files.map(([name, names]) => ({ part: 'binary' as const, path: `binaries/${name}`, names, sha256: '', bytes: 0 })),
  };
  const cluster: Cluster = {
    ...testCluster,
    hosts: [host],
    etcd: { ...testCluster.etcd, name: etcd },
    openBundle: { directory: '/bundle', manifest, packageArchives: [] },
  };
  const steps = await binaries.plan({ cluster, host, read: async (_, fact) => fact.parse({ code: 0, stdout: '', stderr: '' }, host) });
  const uploads = steps.flatMap(({ action }) => (action.kind === 'upload' ? [action.path] : []));
  const links = steps.flatMap(({ action }) => (action.kind === 'link' && action.path.startsWith('/usr/local/bin/') ? [action] : []));
  // For backups, also where no member runs.
  const server = files === official ? ['/opt/trivet/bin/v1.34.4/etcd'] : [];
  expect(new Set([...links.map(({ target }) => target), ...server])).toEqual(new Set(uploads));
  return links.map(({ path, target }) => `${path.replace(/.*\//, '')} → ${target.replace('/opt/trivet/bin/v1.34.4/', '')}`).sort();
}

test.each([
  ['a control-plane node', ['master'], 'stacked', ['crictl', 'etcdctl', 'etcdutl', 'kubeadm', 'kubectl', 'kubelet']],
  [
    'a control-plane node with its own member',
    ['master', 'etcd'],
    'hosted',
    ['crictl', 'etcd', 'etcdctl', 'etcdutl', 'kubeadm', 'kubectl', 'kubelet'],
  ],
  ['a host with only a member', ['etcd'], 'hosted', ['etcd', 'etcdctl', 'etcdutl', 'kubeadm']],
] as const)(
  'binaries: %s has the same programs from both kinds of bundle, and crictl from official releases',
  async (_, roles, etcd, names) => {
    expect(await linked(official, roles, etcd)).toEqual(names.map((name) => `${name} → ${name}`));
    expect(await linked(compiled, roles, etcd)).toEqual(names.filter((name) => name !== 'crictl').map((name) => `${name} → kube`));
  },
);
