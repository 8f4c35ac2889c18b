/** What an upgrade refuses before it begins, by facts in the form in which hosts print them. */

import { describe, expect, test } from 'vitest';
import { caCertificate } from '../../../test/fake-host/fake-cluster.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { sampleManifest } from '../../bundle/sample-bundle.ts';
import { deprecatedApis, storedPrereleases } from '../../components/upgrade/cluster-use.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { versionsToBuild } from '../../versions/versions.ts';
import { planRollback, planUpgrade } from './plan-upgrade.ts';
import { apiProblems, cgroupProblems, diskProblems, healthzProblems, kubeletProblems, upgradeProblems } from './upgrade-problems.ts';

const [v135 = '', v136 = '', v137 = ''] = ['1.35', '1.36', '1.37'].map((minor) => versionsToBuild(minor).kubernetes);
const file = clusterFile({ masters: 3, workers: 1, version: 'v1.34.4' });
const cluster = bind(specOf(file), undefined);

/** `facts`: the output of a fact by its name, the same on all hosts, or by host. */
function reading(facts: Readonly<Record<string, string | Readonly<Record<string, string>>>>): ReadFact {
  return async <T>({ name }: Host, fact: Fact<T>) => {
    const found = facts[fact.name.split(' ')[0] ?? ''];
    const stdout = (typeof found === 'string' ? found : found?.[name]) ?? '';
    return fact.parse({ code: stdout === '' ? 1 : 0, stdout, stderr: '' });
  };
}

const running = (version: string) => `    image: registry.k8s.io/kube-apiserver:${version}\n`;
const healthy = {
  'apiserver-version': running('v1.34.4'),
  'etcd-image': '    image: registry.k8s.io/etcd:3.6.5-0\n',
  'kubelet-installed-by': '/opt/trivet/bin/v1.34.4/kube\n',
  'kubernetes-state': '/var/lib/trivet/completed\n',
};
const record = `{"from":"v1.34.4","to":"${v135}"}\n`;
const plan = (wanted: string | undefined, facts: Parameters<typeof reading>[0] = {}, of: Cluster = cluster) =>
  planUpgrade(of, wanted, reading({ ...healthy, ...facts }));

describe('planUpgrade', () => {
  test('from what runs, not from the cluster file; without a version to that of the file, or to the next minor', async () => {
    expect(await plan('1.36')).toMatchObject({ from: 'v1.34.4', path: [v135, v136], continues: false });
    expect((await plan(undefined)).path).toEqual([v135]);
    const edited = bind(specOf(file.replace('v1.34.4', v136)), undefined);
    expect((await plan(undefined, {}, edited)).path).toEqual([v135, v136]);
  });

  test('goes on with an interrupted upgrade, whatever the apiservers run', async () => {
    const mixed = { 'upgrade-record': { m2: record }, 'apiserver-version': { m1: running(v135), m2: running('v1.34.4') } };
    expect(await plan(undefined, mixed)).toEqual({ from: 'v1.34.4', path: [v135], continues: true });
    expect((await plan('1.37', mixed)).path).toEqual([v135, v136, v137]);
    await expect(plan('v1.34.4', mixed)).rejects.toMatchObject({ remedy: expect.stringContaining('trivet upgrade --rollback') });
  });

  test.each([
    ['adopted hosts', {}, 'does not manage the software of adopted hosts: w1', 'kubeadm'],
    [
      'programs of the user',
      { 'kubelet-installed-by': { m1: '/usr/bin/kubelet\n' } },
      'has not installed the Kubernetes programs',
      'bundle',
    ],
    ['no control plane', { 'apiserver-version': '' }, 'has no running control plane', 'trivet up'],
    [
      'an upgrade that others have begun',
      { 'apiserver-version': { m1: running('v1.35.0'), m2: running('v1.34.4') } },
      'different versions: v1.34.4 and v1.35.0',
      'kubeadm upgrade node',
    ],
    ['a downgrade', { 'apiserver-version': running(v136) }, `cannot go back to ${v135}`, `keep ${v136}`],
  ])('refuses %s, with the way out', async (what, facts, message, remedy) => {
    const text = what === 'adopted hosts' ? file.replace('roles: [worker]', 'roles: [worker], adopted: true') : file;
    await expect(plan('1.35', facts, bind(specOf(text), undefined))).rejects.toMatchObject({
      code: 'USAGE',
      message: expect.stringContaining(message),
      remedy: expect.stringContaining(remedy),
    });
  });
});

describe('planRollback', () => {
  const back = (facts: Parameters<typeof reading>[0]) => planRollback(cluster, reading({ ...healthy, ...facts }));

  test('only while an upgrade is under way, and etcd has not gone on', async () => {
    expect(await back({ 'upgrade-record': record })).toEqual({ from: 'v1.34.4', to: v135 });
    await expect(back({})).rejects.toThrow('no upgrade is under way');
    const last = { 'upgrade-record': `{"from":"${v136}","to":"${v137}"}` };
    expect(await back({ ...last, 'etcd-cluster-version': '{"etcdserver":"3.7.4","etcdcluster":"3.6.0"}' })).toMatchObject({
      from: v136,
    });
    await expect(back({ ...last, 'etcd-cluster-version': '{"etcdserver":"3.7.4","etcdcluster":"3.7.0"}' })).rejects.toThrow(
      'all members of etcd have gone to 3.7',
    );
  });
});

test('kubeletProblems: never newer than the apiservers, and at most three minors older', () => {
  const node = (name: string, kubeletVersion: string) => ({
    ...{ name, kubeletVersion, internalAddress: '', podCidr: undefined, ready: true, labels: {}, annotations: {}, taints: [] },
    ...{ runtimeVersion: '', cordoned: false, pressures: [] },
  });
  const start = {
    cluster: { ...bind(specOf(file.replace('v1.34.4', v135)), undefined), transition: { kind: 'upgrade', from: 'v1.34.4' } as const },
  };
  const nodes = [node('a', 'v1.34.4'), node('b', 'v1.32.1'), node('c', 'v1.31.9'), node('d', 'v1.35.0'), node('virtual', '')];
  expect(kubeletProblems(start, { nodes, leaders: [] }).map(({ host, message }) => `${host}: ${message}`)).toEqual([
    `c: its kubelet is v1.31.9, which is too old for apiservers ${v135}`,
    'd: its kubelet is v1.35.0, and the apiservers are v1.34.4',
  ]);
});

test('deprecatedApis: what clients have requested, and when it ends', () => {
  const stdout = `apiserver_requested_deprecated_apis{group="flowcontrol.apiserver.k8s.io",removed_release="1.36",resource="flowschemas",subresource="",version="v1beta3"} 1
apiserver_requested_deprecated_apis{group="",removed_release="",resource="componentstatuses",subresource="",version="v1"} 1
`;
  expect(deprecatedApis('192.0.2.11').parse({ code: 0, stdout, stderr: '' })).toEqual([
    { name: 'flowcontrol.apiserver.k8s.io/v1beta3 flowschemas', removedIn: '1.36' },
  ]);
});

test('storedPrereleases: resources that have objects, and are stored in that version', () => {
  // IP addresses are also served as v1beta1, but stored as v1.
  const stdout = (count: number) => `
{"groupVersion":"storagemigration.k8s.io/v1alpha1","resources":[{"kind":"StorageVersionMigration","name":"storageversionmigrations","storageVersionHash":"N0mJdFqO17c="}]}
{"groupVersion":"networking.k8s.io/v1beta1","resources":[{"kind":"IPAddress","name":"ipaddresses","storageVersionHash":"3f/plJFChNE="}]}
apiserver_resource_objects{group="networking.k8s.io",resource="ipaddresses"} 2
apiserver_resource_objects{group="storagemigration.k8s.io",resource="storageversionmigrations"} ${count}
`;
  const found = [1, 0, -1].map((count) => storedPrereleases.parse({ code: 0, stdout: stdout(count), stderr: '' }));
  expect(found).toEqual([['storagemigration.k8s.io/v1alpha1 storageversionmigrations'], [], []]);
});

describe('problems of a start', () => {
  const manifest = { ...sampleManifest(), kubernetesVersion: v135 };
  const target = { ...bind(specOf(file.replace('v1.34.4', v135)), undefined), transition: { kind: 'upgrade', from: 'v1.34.4' } as const };
  const large = manifest.files.map((one) => ({ ...one, bytes: one.part === 'image' ? 200e6 : one.part === 'binary' ? 160e6 : 0 }));
  const start = {
    cluster: target,
    bundles: [{ directory: '/bundle', manifest: { ...manifest, files: large }, packageArchives: [] }],
    allowRemovedApis: false,
  };
  const [m1] = target.hosts;
  if (m1 === undefined) throw new Error('no host');

  const expired = `\n==section now\n${Date.UTC(2300, 0)}\n==section files\n==> /etc/kubernetes/pki/apiserver.crt <==\n${caCertificate}`;
  test.each([
    ['a host that has not joined', { 'kubernetes-state': '' }, 'upgrade-joins', 'trivet up'],
    ['an unhealthy cluster', { 'host-health': '\n==section requests\nendpoint 200\napiserver 500\n' }, 'apiservers', 'readyz'],
    ['an expired certificate', { 'host-certificates': expired }, 'certificates', 'trivet certs renew'],
  ])('upgradeProblems refuses %s, with the way out', async (_, facts, check, remedy) => {
    expect(await upgradeProblems(start, reading({ ...healthy, ...facts }))).toContainEqual(
      expect.objectContaining({ severity: 'error', check, remedy: expect.stringContaining(remedy) }),
    );
  });

  test('diskProblems: a disk that would pass the threshold at which kubelets evict pods', async () => {
    const disk = (free: number) => `\n==section disks\nsize avail file target\n100000000000 ${free} /var/lib/containerd /var\n`;
    expect(await diskProblems(start, reading({ 'host-capacity': disk(40e9) }))).toEqual([]);
    const { kubernetes } = start.cluster;
    const kubeadm = { ...kubernetes.kubeadm, kubelet: { evictionHard: { 'imagefs.available': '2Gi' } } };
    const lenient = { ...start, cluster: { ...start.cluster, kubernetes: { ...kubernetes, kubeadm } } };
    expect(await diskProblems(lenient, reading({ 'host-capacity': disk(15e9) }))).toEqual([]);
    const prepared = { 'host-capacity': disk(15e9), 'container-images': `registry.k8s.io/kube-proxy:${v135}\n` };
    expect(await diskProblems(start, reading(prepared))).toEqual([]);
    const [first, ...others] = await diskProblems(start, reading({ 'host-capacity': disk(15e9) }));
    expect([first, others.length]).toEqual([
      expect.objectContaining({ host: 'm1', code: 'DISK_FULL', message: expect.stringContaining('15.0 GB free on /var') }),
      3,
    ]);
  });

  test('apiProblems: an API that clients use and the new version lacks, unless the operator accepts that', async () => {
    const used = (release: string) => ({
      'deprecated-apis': `apiserver_requested_deprecated_apis{group="x",removed_release="${release}",resource="ys",version="v1beta1"} 1\n`,
    });
    expect(await apiProblems(start, reading(used('1.36')))).toEqual([]);
    expect(await apiProblems(start, reading(used('1.35')))).toMatchObject([
      { severity: 'error', message: 'clients use x/v1beta1 ys, which Kubernetes 1.35 no longer has' },
    ]);
    expect(await apiProblems({ ...start, allowRemovedApis: true }, reading(used('1.35')))).toMatchObject([{ severity: 'warning' }]);
  });

  test('cgroupProblems: control groups of version 1, unless the cluster file accepts them', async () => {
    const settings = (kubelet: string) =>
      `${JSON.stringify({
        items: [
          { metadata: { name: 'kubeadm-config' }, data: { ClusterConfiguration: 'kind: ClusterConfiguration' } },
          { metadata: { name: 'kubelet-config' }, data: { kubelet } },
        ],
      })}\n`;
    const found = async (kubelet: string, ignored: boolean, environment = 'tmpfs\nnone\nN\n') => {
      const kubernetes = { ...target.kubernetes, ignorePreflightErrors: ignored ? ['SystemVerification'] : [] };
      const read = reading({ surroundings: environment, 'stored-settings': settings(kubelet) });
      return (await cgroupProblems({ ...start, cluster: { ...target, kubernetes } }, m1, read)).length;
    };
    expect(await found('{}', true)).toBe(4);
    expect(await found('failCgroupV1: false', false)).toBe(4);
    expect(await found('failCgroupV1: false', true)).toBe(0);
    expect(await found('{}', false, 'cgroup2fs\nnone\nN\n')).toBe(0);
  });
});

test.each([
  ['maxPods: 50', 0],
  ['healthzBindAddress: 0.0.0.0', 0],
  ['healthzPort: 0', 1],
])('healthzProblems: %s gives %i', (setting, count) => {
  const text = file.replace('kubernetes: {', `kubernetes: { kubeadm: { kubeletConfiguration: { ${setting} } },`);
  expect(healthzProblems(bind(specOf(text), undefined))).toHaveLength(count);
});
