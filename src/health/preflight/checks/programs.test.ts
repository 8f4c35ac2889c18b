import { expect, test } from 'vitest';
import type { Cluster } from '../../../model/cluster.ts';
import { healthy, healthySurvey, runtimePrograms, testCluster } from '../healthy-survey.ts';
import type { SurveyedHost } from '../survey.ts';
import { programs } from './programs.ts';

function withBundle(release: string, names: readonly string[] = ['runc', 'keepalived']): Cluster {
  const files = names.map((name) => ({
    part: 'package' as const,
    path: `${name}.deb`,
    sha256: '',
    bytes: 1,
    package: { name, version: '1', release, needs: [] },
  }));
  const manifest = {
    formatVersion: 1 as const,
    kubernetesVersion: 'v1.34.4',
    architecture: 'amd64' as const,
    etcdVersion: '',
    pauseImage: '',
    files,
  };
  return { ...testCluster, openBundle: { directory: '/bundle', manifest, packageArchives: [] } };
}

function having(name: string, found: readonly string[]): Partial<SurveyedHost> {
  const host = testCluster.hosts.find((each) => each.name === name);
  return host === undefined ? {} : { identity: { ...healthy(host).identity, programs: new Set(found) } };
}

test('programs: no problem without a bundle if all are installed', () => {
  expect(programs(healthySurvey())).toEqual([]);
});

test('programs: no problem on a new host if the bundle has its release', () => {
  expect(programs(healthySurvey({ m1: having('m1', []) }, withBundle('trixie')))).toEqual([]);
});

test('programs: a new host with a release that is not in the bundle is an error', () => {
  expect(
    programs(
      healthySurvey(
        {
          m1: having(
            'm1',
            runtimePrograms.filter((name) => name !== 'containerd'),
          ),
        },
        withBundle('bookworm'),
      ),
    ),
  ).toMatchObject([{ severity: 'error', host: 'm1', message: expect.stringMatching(/^containerd, keepalived: .*bookworm\)$/) }]);
});

test('programs: without a bundle, control-plane nodes need etcdctl, which the packages of Kubernetes lack', () => {
  const fromApt = [...runtimePrograms, 'kubelet', 'kubeadm', 'kubectl', 'keepalived'];
  expect(programs(healthySurvey({ m2: having('m2', fromApt), w1: having('w1', fromApt) }))).toMatchObject([
    { host: 'm2', message: expect.stringMatching(/^etcdctl: not installed/), remedy: expect.stringContaining('etcd-client') },
  ]);
});

test('programs: without a bundle the kubelet must be installed too, keepalived on control-plane nodes only', () => {
  expect(programs(healthySurvey({ w1: having('w1', runtimePrograms) }))).toMatchObject([
    { host: 'w1', message: expect.stringMatching(/^kubelet, kubeadm, kubectl: /), remedy: expect.stringContaining('pkgs.k8s.io') },
  ]);
});

test('programs: packages of the scheme that the bundle lacks are an error that names them', () => {
  expect(programs(healthySurvey({ m1: having('m1', runtimePrograms) }, withBundle('trixie', ['runc'])))).toMatchObject([
    {
      host: 'm1',
      message: 'keepalived: not installed, and not in the bundle',
      remedy: expect.stringContaining('apt-get install keepalived'),
    },
  ]);
});

test('programs: packages are recognized by their programs, nginx’s TCP module separately', () => {
  const scheme = { ...testCluster.scheme, packages: () => ['haproxy', 'socat', 'nginx-light', 'libnginx-mod-stream', 'ipvsadm'] };
  const found = programs(
    healthySurvey(
      { w1: having('w1', [...runtimePrograms, 'kubelet', 'kubeadm', 'kubectl', 'nginx', 'socat']) },
      { ...testCluster, scheme },
    ),
  );
  expect(found.find(({ host }) => host === 'w1')).toMatchObject({
    message: 'haproxy, libnginx-mod-stream, ipvsadm: not installed, and the cluster file names no bundle',
    remedy: expect.stringContaining('apt-get install haproxy libnginx-mod-stream ipvsadm'),
  });
});

test.each(['rocky', 'openEuler'])('programs: the command to install them is that of the distribution: %s', (id) => {
  const m1 = having(
    'm1',
    runtimePrograms.filter((name) => name !== 'conntrack'),
  );
  const os = { id, version: '9.4', codename: '', pretty: id };
  const identity = m1.identity && { ...m1.identity, os };
  expect(programs(healthySurvey({ m1: identity === undefined ? {} : { identity } }, withBundle('trixie')))).toMatchObject([
    { host: 'm1', remedy: expect.stringMatching(/dnf install -y conntrack-tools keepalived;/) },
  ]);
});

test('programs: with the containerd of a bundle, a distribution that the bundle does not know needs no package of it', () => {
  const cluster = withBundle('trixie');
  const path = 'binaries/containerd-2.3.8-runc-1.5.4/containerd';
  const manifest = cluster.openBundle && {
    ...cluster.openBundle.manifest,
    files: [{ part: 'binary' as const, path, names: ['containerd'], sha256: '', bytes: 1 }],
  };
  const m1 = having(
    'm1',
    runtimePrograms.filter((name) => name !== 'containerd' && name !== 'runc'),
  );
  const identity = m1.identity && { ...m1.identity, containerd: undefined, programs: new Set([...m1.identity.programs, 'keepalived']) };
  const bundled = manifest && { ...cluster, openBundle: { directory: '/bundle', manifest, packageArchives: [] } };
  const missing = (given: Cluster | undefined) => programs(healthySurvey({ m1: identity === undefined ? {} : { identity } }, given));
  expect(missing(bundled)).toEqual([]);
  expect(missing(bundled && { ...bundled, containerd: 'host' })).toMatchObject([{ message: expect.stringMatching(/^containerd, runc: /) }]);
});
