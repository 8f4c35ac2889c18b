/** The steps that `up` plans for what real hosts and their cluster files bring along: docs/hosts.md. */

import { expect, test } from 'vitest';
import { backupService } from '../../../src/components/backup/backup-units.ts';
import { binaries } from '../../../src/components/binaries/binaries.ts';
import { runtime } from '../../../src/components/containerd/containerd.ts';
import { etcdMemberState } from '../../../src/components/etcd/etcd-member-state.ts';
import { etcdServiceUnit } from '../../../src/components/etcd/etcd-unit.ts';
import { machine } from '../../../src/components/host/host.ts';
import { finish } from '../../../src/components/nodes/finish.ts';
import { podNetwork } from '../../../src/components/pod-network/pod-network.ts';
import type { ReadFact } from '../../../src/model/fact.ts';
import type { Phase } from '../../../src/model/phase.ts';
import { quote } from '../../../src/model/quote.ts';
import { bind, clusterFile, specOf } from '../../fake-host/rehearsal.ts';
import { runProgram } from '../../fake-host/run-program.ts';

const plain = clusterFile({ masters: 1, workers: 0 });
const withKubeadm = (kubeadm: string) => clusterFile({ masters: 1, workers: 0, version: `v1.34.4, kubeadm: ${kubeadm}` });

/** The actions of a phase on a new host without a bundle, by id. `printed`: by name, the output of facts; the others print nothing. */
async function planned(phase: Phase, text: string, printed: Readonly<Record<string, string>> = {}) {
  const cluster = bind(specOf(text), undefined);
  const read: ReadFact = async (_, fact) => fact.parse({ code: 0, stdout: printed[fact.name] ?? '', stderr: '' });
  const steps = (await Promise.all(cluster.hosts.map((host) => phase.plan({ cluster, host, read })))).flat();
  return Object.fromEntries(steps.map(({ id, action }) => [id, action]));
}

const having = (text: string) => ({ content: expect.stringContaining(text) });

test('cloud-init: the lines of /etc/hosts are in its template too, and are watched', async () => {
  const path = '/etc/cloud/templates/hosts.debian.tmpl';
  expect(await planned(machine, plain, { 'hosts-templates': `${path}\n` })).toMatchObject({
    'machine/hosts-template': { path, ...having('192.0.2.100 apiserver.cluster.local') },
    'machine/keep-hosts': having('check apiserver.cluster.local in /etc/hosts'),
  });
});

test('an endpoint that has only a name gets no line in /etc/hosts', async () => {
  const text = plain.replace('{ address: 192.0.2.100 }', '{ domain: api-1.elb.example.org }\n  scheme: external');
  expect(await planned(machine, text)).toMatchObject({ 'machine/hosts': { content: '192.0.2.11 m1\n' } });
});

test('protectKernelDefaults: the sysctls that the kubelet expects are set', async () => {
  expect(await planned(machine, withKubeadm('{ kubeletConfiguration: { protectKernelDefaults: true } }'))).toMatchObject({
    'machine/sysctl-file': having('vm.overcommit_memory = 1\nvm.panic_on_oom = 0\nkernel.panic = 10\nkernel.panic_on_oops = 1\n'),
  });
});

test('imageRepository: the pause image comes from the mirror too', async () => {
  expect(await planned(runtime, withKubeadm('{ clusterConfiguration: { imageRepository: mirror.example.org/k8s } }'))).toMatchObject({
    'runtime/config': having('sandbox_image = "mirror.example.org/k8s/pause:'),
  });
});

test('the packages of Kubernetes: the unit finds their kubelet, and their plugins stay', async () => {
  const steps = await planned(binaries, plain, { 'own-programs': '==section kubelet\n/usr/bin/kubelet\n==section plugins\nbridge\n' });
  expect(steps['binaries/link-kubelet']).toEqual({ kind: 'link', path: '/usr/local/bin/kubelet', target: '/usr/bin/kubelet' });
  expect(steps['binaries/plugin-bridge']).toBeUndefined();
});

test('NetworkManager keeps its other unmanaged devices, and the bridge of an earlier cluster gets the new address', async () => {
  expect(await planned(podNetwork, plain, { 'network-manager': '/etc/NetworkManager/conf.d\n' })).toMatchObject({
    'pod-network/network-manager': having('unmanaged-devices+=interface-name:cni0'),
    'pod-network/cni': having('"forceAddress": true'),
  });
});

test('a manifest is applied by the server, and again until its own kinds are known', async () => {
  const { 'pod-network/apply': apply } = await planned(podNetwork, `${plain}  network: { cni: { manifest: ./calico.yaml } }\n`);
  const script = apply?.kind === 'command' ? (apply.argv[2] ?? '') : '';
  const { status, calls } = runProgram(`echo kind: Pool | sh -c ${quote([script])}`, [], {
    kubectl: '[ -e $state ] || { : > $state; exit 1; }',
    sleep: '',
  });
  expect([status, calls.filter((call) => call.includes('apply --server-side')).length]).toEqual([0, 3]);
});

test('the proxies of systemd and of ~/.curlrc do not apply within the cluster', async () => {
  for (const unit of [etcdServiceUnit(), backupService('backup')]) expect(unit).toMatch(/^UnsetEnvironment=.*HTTPS_PROXY/m);
  expect(await planned(finish, plain)).toMatchObject({ 'finish/endpoint': { argv: expect.arrayContaining(['--noproxy']) } });
});

test('lost+found is not the data of an external etcd', () => {
  const { stdout } = runProgram(etcdMemberState.argv[2] ?? '', [], { ls: '[ "$1" != -A ] || echo lost+found' });
  expect(etcdMemberState.parse({ code: 0, stdout, stderr: '' }).data).toEqual([]);
});
