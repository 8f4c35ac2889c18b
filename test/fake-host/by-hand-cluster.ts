/** A fake cluster that was set up without trivet: kubeadm init on m1, kubeadm join on w1 and w2, with kubeadm’s records as 1.34 writes them. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { clusterTraces } from '../../src/components/host/cluster-traces.ts';
import { parseStoredSettings } from '../../src/components/settings/cluster-settings.ts';
import { hostReceipt } from '../../src/engine/receipt.ts';
import type { Host } from '../../src/model/host.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { adoptedCluster } from '../../src/operations/adopt/adopted-cluster.ts';
import { renderClusterFile } from '../../src/spec/render-cluster-file.ts';
import { specByHand } from '../../src/spec/spec-by-hand.ts';
import { appliedManifest, caCertificate, fakeCluster } from './fake-cluster.ts';
import { kubeadmInit, kubeadmJoin } from './fake-kubeadm.ts';
import type { Answer } from './fake-machine.ts';
import { kubernetesMachine } from './kubernetes-answers.ts';
import { machineIdOf } from './living-cluster.ts';
import { bind } from './rehearsal.ts';
import { inSandbox } from './sandbox.ts';

const ssh = { user: 'root', port: 22, keyFile: undefined, password: undefined, knownHosts: undefined };

/** kubeadm's ConfigMaps of a cluster that was created with the defaults, except for `configuration`. */
export function kubeadmRecords(configuration: JsonObject, kubelet: JsonObject = {}, kubeProxy: JsonObject = {}) {
  const path = join(import.meta.dirname, '../../src/components/settings/testdata/configmaps-1.34.json');
  const captured: { items: { data: Record<string, string> }[] } = JSON.parse(readFileSync(path, 'utf8'));
  const document = (index: number, key: string): JsonObject => parse(captured.items[index]?.data[key] ?? '');
  const { maxPods: _, failCgroupV1: __, ...kubeletDefaults } = document(1, 'kubelet');
  const proxy = document(2, 'config.conf');
  const unset = { maxPerCore: null, min: null, tcpBeLiberal: false, tcpCloseWaitTimeout: null, tcpEstablishedTimeout: null };
  const plain = {
    apiServer: {},
    controllerManager: {},
    scheduler: {},
    networking: { dnsDomain: 'cluster.local', serviceSubnet: '10.96.0.0/12' },
  };
  const { controlPlaneEndpoint: ___, ...cluster } = document(0, 'ClusterConfiguration');
  return {
    'kubeadm-config': { ClusterConfiguration: stringify({ ...cluster, ...plain, clusterName: 'kubernetes', ...configuration }) },
    'kubelet-config': { kubelet: stringify({ ...kubeletDefaults, ...kubelet }) },
    'kube-proxy': {
      'config.conf': stringify({
        ...proxy,
        mode: '',
        clusterCIDR: '',
        conntrack: { ...unset, udpStreamTimeout: '0s', udpTimeout: '0s' },
        nftables: { masqueradeAll: false, masqueradeBit: null, minSyncPeriod: '0s', syncPeriod: '0s' },
        ...kubeProxy,
      }),
    },
  };
}

/** `kubectl get configmaps -o json` */
export function configMapsJson(records: ReturnType<typeof kubeadmRecords>): string {
  return JSON.stringify({ items: Object.entries(records).map(([name, data]) => ({ metadata: { name }, data })) });
}

/** What adopt writes, for a cluster of m1, w1 and w2. */
export function adopted(records: ReturnType<typeof kubeadmRecords>, names: readonly string[] = []) {
  const role = 'node-role.kubernetes.io/control-plane';
  const node = (name: string, internalAddress: string, isMaster = false) => ({
    name,
    internalAddress,
    labels: { 'kubernetes.io/hostname': name, ...(isMaster ? { [role]: '' } : { disk: 'ssd' }) },
    taints: isMaster ? [`${role}:NoSchedule`] : [],
  });
  const configuration: Readonly<Record<string, unknown>> = parse(records['kubeadm-config'].ClusterConfiguration);
  const spec = specByHand(
    {
      server: `https://${String(configuration.controlPlaneEndpoint ?? '192.0.2.11:6443')}`,
      serverAddress: undefined,
      addresses: ['192.0.2.11'],
      nodes: [node('m1', '192.0.2.11', true), node('w1', '192.0.2.21'), node('w2', '192.0.2.22')],
      configuration,
    },
    ssh,
  );
  if (spec === undefined) throw new Error('no nodes');
  const { complete: stored } = parseStoredSettings(configMapsJson(records));
  const found = bind(spec, undefined);
  const adoption = adoptedCluster({ found, stored, certificate: { sha256: '', names }, directory: '/home/operator', lab: undefined });
  return { ...adoption, stored, file: renderClusterFile({ ...adoption.spec, bundle: undefined }) };
}

/** Runs kubeadm on fake machines whose software the user has installed. */
export function clusterByHand(records: ReturnType<typeof kubeadmRecords>) {
  const fake = fakeCluster();
  const software = {
    '/usr/bin/kubeadm': 'kubeadm',
    '/etc/systemd/system/kubelet.service': '[Service]\n',
    '/etc/cni/net.d/10-calico.conflist': '{}\n',
  };
  const machineOf = (name: string, internalAddress: string, role: 'master' | 'worker') => {
    const host: Host = {
      name,
      address: internalAddress,
      internalAddress,
      roles: [role],
      ssh,
      labels: {},
      taints: [],
      interface: undefined,
    };
    const machine = kubernetesMachine({
      cluster: fake,
      host,
      packages: ['dpkg', 'containerd'],
      files: { ...software, '/etc/machine-id': `${machineIdOf(name)}\n` },
      answers: [kubeadmReset, realScripts],
    });
    Object.assign(machine.units.get('containerd.service') ?? {}, { active: true });
    Object.assign(machine.units.get('kubelet.service') ?? {}, { enabled: true });
    return machine;
  };
  const master = machineOf('m1', '192.0.2.11', 'master');
  const documents = Object.values(records).flatMap((data) => Object.values(data));
  master.put('/root/kubeadm.yaml', { content: ['kind: InitConfiguration\n', ...documents].join('---\n') });
  kubeadmInit(fake, master, '/root/kubeadm.yaml', false);
  for (const [name, data] of Object.entries(records)) fake.configMaps.set(name, { annotations: {}, data });
  // The pod network is the user's, too.
  master.put(appliedManifest, {});
  fake.tokens.add('abcdef.0123456789abcdef');
  for (const [name, address] of [
    ['w1', '192.0.2.21'],
    ['w2', '192.0.2.22'],
  ] as const) {
    const worker = machineOf(name, address, 'worker');
    worker.put('/root/join.yaml', { content: stringify(joinConfiguration(name)), mode: 0o600 });
    worker.put('/root/discovery.conf', { content: discovery });
    for (const phase of ['preflight', 'kubelet-start', 'finish']) {
      const { code = 0, stderr = '' } = kubeadmJoin(fake, worker, phase, '/root/join.yaml');
      if (code !== 0) throw new Error(stderr);
    }
    Object.assign(fake.nodes.get(name)?.labels ?? {}, { disk: 'ssd' });
  }
  return fake;
}

const realScripts: Answer = (argv, machine, stdin) =>
  [clusterTraces, hostReceipt].some((fact) => fact.argv.join('\n') === argv.join('\n')) ? inSandbox(argv, machine, stdin) : undefined;

const kubeadmReset: Answer = (argv, machine) => {
  if (argv.join(' ') === 'test ! -e /etc/kubernetes/kubelet.conf')
    return { code: machine.files.has('/etc/kubernetes/kubelet.conf') ? 1 : 0 };
  if (argv[2]?.includes('kubeadm reset -f') !== true) return undefined;
  for (const path of machine.files.keys()) if (path.startsWith('/etc/kubernetes/')) machine.files.delete(path);
  Object.assign(machine.units.get('kubelet.service') ?? {}, { active: false });
  return {};
};

function joinConfiguration(name: string): JsonObject {
  return {
    kind: 'JoinConfiguration',
    discovery: { file: { kubeConfigPath: '/root/discovery.conf' }, tlsBootstrapToken: 'abcdef.0123456789abcdef' },
    nodeRegistration: { name },
  };
}

const discovery = stringify({
  clusters: [
    { cluster: { server: 'https://192.0.2.11:6443', 'certificate-authority-data': Buffer.from(caCertificate).toString('base64') } },
  ],
});
