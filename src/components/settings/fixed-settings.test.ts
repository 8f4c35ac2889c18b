import { describe, expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { sampleManifest } from '../../bundle/sample-bundle.ts';
import type { ReadFact } from '../../model/fact.ts';
import { dataDirectory } from '../backup/restore-program.ts';
import { clusterSettings } from '../kubeadm/kubeadm-config.ts';
import { changedFixedArguments, changedFixedSettings, fixedSettings } from './fixed-settings.ts';
import { wantedSettings } from './settings.ts';

const file = clusterFile({ masters: 3, workers: 1 });
const clusterOf = (text: string) => bind(specOf(text), undefined);
const settingsOf = (text: string) => clusterSettings(clusterOf(text), { cgroupV1: false, insideContainer: false }).cluster;

describe('changedFixedSettings', () => {
  test.each([
    ['network: { podSubnet: 10.32.0.0/16 }', 'spec.network.podSubnet', 'set it to 10.244.0.0/16'],
    ['network: { serviceSubnet: 10.97.0.0/16 }', 'spec.network.serviceSubnet', 'set it to 10.96.0.0/12'],
    ['network: { dnsDomain: example.org }', 'spec.network.dnsDomain', 'set it to cluster.local'],
  ])('refuses %s by its name, with the former value', (text, key, remedy) => {
    const changed = file.replace('spec:\n', `spec:\n  ${text}\n`);
    expect(changedFixedSettings(clusterOf(changed), settingsOf(file), settingsOf(changed))).toEqual([
      expect.objectContaining({ message: expect.stringContaining(`${key} cannot change`), remedy: expect.stringContaining(remedy) }),
    ]);
  });

  test('another scheme has another default for the range of Services; only the scheme is an error then', () => {
    const withScheme = (scheme: string) =>
      file.replace(/ *controlPlaneEndpoint: .*\n/, '').replace('spec:\n', `spec:\n  scheme: ${scheme}\n`);
    const [former, now] = [withScheme('local-care'), withScheme('local-proxy')];
    const problems = (text: string, scheme?: string) => changedFixedSettings(clusterOf(text), settingsOf(former), settingsOf(text), scheme);
    expect(problems(now, 'local-care/nft')).toEqual([]);
    const refused = [expect.objectContaining({ remedy: expect.stringContaining('set it to 10.96.0.0/16') })];
    // The user has removed the line, or changed it too.
    expect(problems(now, 'local-proxy/haproxy')).toEqual(refused);
    expect(problems(now.replace('spec:\n', 'spec:\n  network: { serviceSubnet: 10.97.0.0/16 }\n'), 'local-care/nft')).toEqual(refused);
    // A move takes over the former range.
    const moving = { ...clusterOf(now), transition: { kind: 'move' } as const };
    expect(changedFixedSettings(moving, settingsOf(former), settingsOf(now), 'local-care/nft')).toEqual(refused);
  });

  test('another bundle does not change etcd’s image', () => {
    const environment = { cgroupV1: false, insideContainer: false };
    const withEtcd = (etcdVersion: string) =>
      bind(specOf(file), { directory: '/bundle', manifest: { ...sampleManifest(), etcdVersion }, packageArchives: [] });
    const before = clusterSettings(withEtcd('3.6.17'), environment);
    expect(before.cluster).toMatchObject({ etcd: { local: { imageTag: '3.6.17-0' } } });
    for (const cluster of [withEtcd('3.6.18'), bind(specOf(file), undefined)]) {
      const { cluster: after } = wantedSettings(cluster, before);
      expect(after.etcd).toEqual(before.cluster.etcd);
      expect(changedFixedSettings(cluster, before.cluster, after)).toEqual([]);
    }
    // Created by a trivet that left the choice to kubeadm.
    const older = clusterSettings(bind(specOf(file), undefined), environment);
    expect(wantedSettings(withEtcd('3.6.18'), older).cluster.etcd).toEqual(older.cluster.etcd);
  });

  test('refuses to remove a value too, and accepts what can change', () => {
    const kubeadm = (text: string) => file.replace('kubernetes: {', `kubernetes: { kubeadm: { clusterConfiguration: { ${text} } },`);
    const before = settingsOf(kubeadm('imageRepository: registry.example.org'));
    expect(changedFixedSettings(clusterOf(file), before, settingsOf(file))).toEqual([
      expect.objectContaining({ remedy: expect.stringContaining('set it to registry.example.org') }),
    ]);
    const usual = kubeadm('certificatesDir: /etc/kubernetes/pki, imageRepository: registry.k8s.io');
    expect(changedFixedSettings(clusterOf(usual), settingsOf(file), settingsOf(usual))).toEqual([]);
    const other = kubeadm('certificateValidityPeriod: 100h, apiServer: { extraArgs: [{ name: v, value: "2" }] }');
    expect(changedFixedSettings(clusterOf(other), settingsOf(file), settingsOf(other))).toEqual([]);
  });
});

describe('changedFixedArguments', () => {
  const withKubeadm = (text: string) => clusterOf(file.replace('kubernetes: {', `kubernetes: { kubeadm: { ${text} },`));
  const refused = (before: string, after: string) => {
    const former = clusterSettings(withKubeadm(before), { cgroupV1: false, insideContainer: false });
    return changedFixedArguments(withKubeadm(after), former, wantedSettings(withKubeadm(after), former)).map(({ message }) => message);
  };
  const etcd = (name: string) => `clusterConfiguration: { etcd: { local: { extraArgs: [{ name: ${name}, value: x }] } } }`;
  const apiserver = (name: string) => `clusterConfiguration: { apiServer: { extraArgs: [{ name: ${name}, value: x }] } }`;

  test.each([
    ['data-dir', etcd('data-dir')],
    ['force-new-cluster', etcd('force-new-cluster')],
    ['etcd-prefix', apiserver('etcd-prefix')],
    ['staticPodPath', 'kubeletConfiguration: { staticPodPath: /srv }'],
  ])('refuses a new %s, but not one that the cluster has', (name, text) => {
    expect(refused('', text)).toEqual([expect.stringContaining(name)]);
    expect(refused(text, text)).toEqual([]);
  });

  test('refuses to remove one, except force-new-cluster; accepts other arguments', () => {
    expect(refused(apiserver('etcd-prefix'), '')).toHaveLength(1);
    expect(refused(etcd('force-new-cluster'), etcd('quota-backend-bytes'))).toEqual([]);
  });
});

test.each(['dataDir: /data/etcd/', 'extraArgs: [{ name: data-dir, value: /data/etcd }]'])(
  '%s: refused for a new cluster; a restore of an existing one uses it',
  async (text) => {
    const cluster = clusterOf(
      file.replace('kubernetes: {', `kubernetes: { kubeadm: { clusterConfiguration: { etcd: { local: { ${text} } } } },`),
    );
    const read: ReadFact = async (_, fact) => fact.parse({ code: 0, stdout: '', stderr: '' });
    expect(await fixedSettings.run({ cluster, hosts: cluster.hosts, read })).toMatchObject([
      { remedy: expect.stringContaining('mount it at /var/lib/etcd') },
    ]);
    expect(cluster.hosts.map((host) => dataDirectory(cluster, host))).toEqual(['/data/etcd', '/data/etcd', '/data/etcd', undefined]);
  },
);
