/**
 * kubeadm: ClusterConfiguration and its companions. They name no hosts except the first one.
 * https://kubernetes.io/docs/reference/config-api/kubeadm-config.v1beta4/
 */

import type { Taint } from '../../model/host.ts';
import { parseIpv4 } from '../../model/ipv4.ts';
import { listOf } from '../../model/json.ts';
import { record } from '../record.ts';
import { safeArguments } from './component-arguments.ts';
import type { ForeignCluster, ForeignHost, Note, Tool } from './foreign-cluster.ts';
import {
  etcdDirectory,
  explain,
  type Hints,
  hasPlaceholder,
  isEmpty,
  isTrue,
  itemsOf,
  notNeeded,
  type Settings,
  settings,
  textOf,
} from './settings.ts';
import { isControlPlaneTaint, labelsOf } from './taint-text.ts';

const kinds = ['ClusterConfiguration', 'InitConfiguration', 'JoinConfiguration', 'KubeletConfiguration', 'KubeProxyConfiguration'];

export const hasKubeadmKind = (document: unknown) => kinds.includes(String(record(document).kind));

const isKubeadmDocument = (document: unknown) => {
  const { apiVersion } = record(document);
  return /^(kubeadm\.k8s\.io|kubelet\.config\.k8s\.io|kubeproxy\.config\.k8s\.io)\//.test(String(apiVersion)) && hasKubeadmKind(document);
};

export const kubeadm: Tool = {
  name: 'kubeadm',
  usesKubeadm: true,
  recognises: ({ documents }) => documents.some(isKubeadmDocument),
  read: ({ documents }) => {
    const { first, taints: _, ...cluster } = kubeadmSettings(documents.filter(isKubeadmDocument));
    const others = documents
      .filter((document) => !isKubeadmDocument(document))
      .map((document) => String(record(document).kind ?? 'a document'));
    const notes =
      others.length === 0 ? [] : [{ settings: others, text: 'does not belong to kubeadm: apply it with kubectl once the cluster runs' }];
    return { ...cluster, hosts: first === undefined ? [] : [first], notes: [...cluster.notes, ...notes] };
  },
};

export interface KubeadmSettings extends Omit<ForeignCluster, 'hosts'> {
  /** The host of `kubeadm init`, if the file names its address. */
  readonly first: ForeignHost | undefined;
  /** Of control-plane nodes. undefined: kubeadm's own. */
  readonly taints: readonly Taint[] | undefined;
}

export function kubeadmSettings(documents: readonly unknown[]): KubeadmSettings {
  const notes: Note[] = [];
  const of = (kind: string): unknown => {
    const found = documents.filter((document) => record(document).kind === kind);
    if (found.length > 1) notes.push({ settings: [kind], text: `the file has ${found.length} of them: only the first was read` });
    const { apiVersion: _, kind: __, ...content } = record(found[0]);
    const named = Object.keys(content).some((key) => /^[A-Z]/.test(key)) ? withLowerCase(content) : content;
    return withArgumentLists(named);
  };
  const [cluster, init, join] = [
    settings(of('ClusterConfiguration')),
    settings(of('InitConfiguration')),
    settings(of('JoinConfiguration')),
  ];
  const [kubelet, proxy] = [of('KubeletConfiguration'), of('KubeProxyConfiguration')];
  const name = cluster.text('clusterName');
  const { registration, first } = readInit(init, notes);
  const endpoint = splitEndpoint(cluster.text('controlPlaneEndpoint'));
  const port = init.port('localAPIEndpoint', 'bindPort');
  if (port !== undefined && port !== 6443) {
    notes.push({ settings: [`localAPIEndpoint.bindPort ${port || ''}`.trim()], text: 'the apiservers of trivet listen on port 6443' });
  }
  if (!/^\/var\/lib\/etcd\/?$/.test(cluster.text('etcd', 'local', 'dataDir') ?? '/var/lib/etcd')) {
    notes.push({ settings: ['ClusterConfiguration.etcd.local.dataDir'], text: etcdDirectory });
  }
  const etcd = settings(cluster.take('etcd', 'external'));
  const endpoints = etcd.list('endpoints');
  const external = { endpoints, caFile: etcd.text('caFile'), certFile: etcd.text('certFile'), keyFile: etcd.text('keyFile') };
  const argumentValues = new Map<unknown, string | undefined>();
  const components = ['apiServer', 'controllerManager', 'scheduler'].flatMap((component) => {
    const given = cluster.list(component, 'extraArgs');
    for (const item of given) argumentValues.set(record(item).name, textOf(record(item).value));
    const extraArgs = safeArguments(component, given, notes);
    return extraArgs.length === 0 ? [] : [[component, { extraArgs }] as const];
  });
  const result = {
    name: name === 'kubernetes' ? undefined : name,
    version: cluster.text('kubernetesVersion'),
    endpoint: {
      ...endpoint,
      port: endpoint.address === undefined ? undefined : (endpoint.port ?? port),
      extraSANs: cluster.list('apiServer', 'certSANs').map(String),
    },
    // Something keeps that address available; trivet cannot know what.
    scheme: endpoint.address === undefined ? undefined : 'external',
    network: {
      podSubnet: cluster.text('networking', 'podSubnet') ?? argumentValues.get('cluster-cidr'),
      serviceSubnet: cluster.text('networking', 'serviceSubnet') ?? argumentValues.get('service-cluster-ip-range'),
      dnsDomain: cluster.text('networking', 'dnsDomain'),
    },
    ...(endpoints.length === 0 ? {} : foreignEtcd(external, notes)),
    kubeadm: {
      ...(components.length === 0 ? {} : { clusterConfiguration: Object.fromEntries(components) }),
      ...section('kubeletConfiguration', 'KubeletConfiguration', kubelet, ownOfKubelet, notes),
      ...section('kubeProxyConfiguration', 'KubeProxyConfiguration', proxy, ownOfProxy, notes),
    },
  };
  const left = [cluster, init, join].flatMap((each, index) => each.left().map((path) => `${kinds[index]}.${path}`));
  left.push(...etcd.left().map((path) => `etcd.external.${path}`));
  return { ...result, first, taints: registration, notes: [...notes, ...explain(left, hints)] };
}

function readInit(init: Settings, notes: Note[]) {
  const node = (key: string) => init.take('nodeRegistration', key);
  const address = init.text('localAPIEndpoint', 'advertiseAddress');
  const given = node('taints');
  const taints = Array.isArray(given)
    ? given.flatMap((taint: unknown): readonly Taint[] => {
        const { key, value, effect } = record(taint);
        const known = effect === 'NoSchedule' || effect === 'PreferNoSchedule' || effect === 'NoExecute';
        return known ? [{ key: String(key), value: textOf(value), effect }] : [];
      })
    : undefined;
  const flags = new Map(listOf(node('kubeletExtraArgs')).map((item) => [String(record(item).name), String(record(item).value)]));
  const others = Array.from(flags.keys()).filter((flag) => flag !== 'node-labels');
  if (others.length > 0) {
    const text = 'use the field with the same meaning in spec.kubernetes.kubeadm.kubeletConfiguration';
    notes.push({ settings: others.map((flag) => `kubeletExtraArgs ${flag}`), text });
  }
  if (taints !== undefined || flags.has('node-labels')) {
    const text = 'kubeadm sets them on the first host only: check roles, labels and taints of the hosts below';
    notes.push({ settings: ['the labels and taints of InitConfiguration.nodeRegistration'], text });
  }
  const name = textOf(node('name'));
  // kubeadm config print init-defaults writes both.
  const isExample = address === '1.2.3.4';
  const ipv4 = address !== undefined && parseIpv4(address) !== undefined && !isExample && !address.startsWith('0.');
  if (!ipv4 && name !== undefined && name !== 'node') {
    notes.push({ settings: [`nodeRegistration.name ${name}`], text: 'the file has no address for this host: set its name in spec.hosts' });
  }
  const first: ForeignHost | undefined = ipv4
    ? {
        name: name === 'node' ? undefined : name,
        address,
        roles: taints?.some(isControlPlaneTaint) === false ? ['master', 'worker'] : ['master'],
        ssh: {},
        labels: labelsOf(flags.get('node-labels') ?? ''),
        taints: taints?.filter((taint) => !isControlPlaneTaint(taint)),
      }
    : undefined;
  return { registration: taints, first };
}

/** `NAME:PORT`, where the port may be missing. */
function splitEndpoint(text: string | undefined): NonNullable<ForeignCluster['endpoint']> {
  if (text === undefined) return {};
  const [, host = text, port] = /^(.*):(\d{1,5})$/.exec(text) ?? [];
  return { ...(parseIpv4(host) === undefined ? { domain: host } : {}), address: host, port: port === undefined ? undefined : Number(port) };
}

/** The user's own etcd: its certificates must be on this computer. */
export function foreignEtcd(
  {
    endpoints,
    caFile,
    certFile,
    keyFile,
  }: Readonly<Record<'caFile' | 'certFile' | 'keyFile', string | undefined>> & { readonly endpoints: readonly unknown[] },
  notes: Note[],
): Pick<ForeignCluster, 'etcd'> {
  const files = { caFile: 'etcd-ca.crt', certFile: 'etcd-client.crt', keyFile: 'etcd-client.key' };
  const named = [caFile, certFile, keyFile].filter((path) => path !== undefined);
  const places = `copy ${named.length === 0 ? 'its CA certificate, a client certificate and its key' : named.join(', ')}`;
  notes.push({
    settings: ['external etcd'],
    text: `${places} from a host to ${Object.values(files).join(', ')} beside this file`,
    needs: 'etcd',
  });
  return { etcd: { topology: 'external', endpoints, ...files } };
}

/** Set by kubeadm or trivet; other values would break the node. */
const ownOfKubelet = ['clusterDNS', 'clusterDomain', 'staticPodPath', 'authentication', 'authorization', 'cgroupDriver', 'resolvConf'];
const ownOfProxy = ['clusterCIDR', 'clientConnection', 'hostnameOverride', 'bindAddress'];

/** The part of the file for one section of spec.kubernetes.kubeadm, without what could keep the component from starting. */
function section(key: string, kind: string, content: unknown, own: readonly string[], notes: Note[]): Readonly<Record<string, unknown>> {
  const place = `spec.kubernetes.kubeadm.${key}`;
  const groups = Map.groupBy(Object.entries(record(withoutZeros(content))), ([name, value]) => {
    if (own.includes(name)) return notNeeded;
    if (isOfOneHost(name, value)) return 'left out: it belongs to one host, and this configuration applies to all nodes';
    if (name === 'nodePortAddresses' && itemsOf(value).every((subnet) => String(subnet).includes(':')))
      return 'left out: trivet supports IPv4 only';
    if (hasPlaceholder(value)) return `left out: replace the placeholders, then add it to ${place}`;
    if (name !== 'featureGates' && !(typeof value === 'string' && value.startsWith('/'))) return undefined;
    return `check that the hosts have the files, and this version of Kubernetes the feature gates; then add it to ${place}`;
  });
  for (const [text, group] of groups) {
    if (text !== undefined) notes.push({ settings: group.map(([name]) => `${kind}.${name}`), text });
  }
  const kept = groups.get(undefined);
  return kept === undefined ? {} : { [key]: Object.fromEntries(kept) };
}

/** Every host can listen on the wildcard and loopback addresses. */
function isOfOneHost(name: string, value: unknown): boolean {
  if (!/^address$|BindAddress$/.test(name)) return name === 'providerID' || name === 'podCIDR';
  return !/^(0\.0\.0\.0|127\.[\d.]+|localhost|\[?::1?\]?)?(:\d+)?$/.test(String(value));
}

/** Fields that get their default only if they are absent (defaults.go of the kubelet and kube-proxy): 0 and [] are choices. */
const zeroIsChoice = [
  ...['registryPullQPS', 'eventRecordQPS', 'kubeAPIQPS', 'imageGCHighThresholdPercent', 'imageGCLowThresholdPercent', 'healthzPort'],
  ...['oomScoreAdj', 'podPidsLimit', 'nodeStatusMaxImages', 'enforceNodeAllocatable', 'iptablesMasqueradeBit', 'iptablesDropBit'],
  ...['maxPerCore', 'min', 'masqueradeBit', 'tcpEstablishedTimeout', 'tcpCloseWaitTimeout'],
];

/** `kubeadm config print` writes 0s, 0 and null for values that were not set. */
function withoutZeros(value: unknown, name = ''): unknown {
  // Names with a dot are eviction signals, such as memory.available.
  if (zeroIsChoice.includes(name) || name.includes('.')) return value ?? undefined;
  if (value === '0s' || value === 0) return undefined;
  // Booleans in YAML 1.1.
  if (typeof value === 'string' && /^(yes|no|on|off)$/i.test(value)) return isTrue(value);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .map(([key, inner]) => [key, withoutZeros(inner, key)] as const)
      .filter(([key, inner]) => !isEmpty(inner) || (zeroIsChoice.includes(key) && Array.isArray(inner))),
  );
}

/** Before v1beta4, arguments were a map. */
function withArgumentLists(value: unknown): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(record(value)).map(([key, inner]) => {
      if (typeof inner !== 'object' || inner === null || Array.isArray(inner)) return [key, inner];
      if (!/^(extraArgs|kubeletExtraArgs)$/.test(key)) return [key, withArgumentLists(inner)];
      return [key, Object.entries(inner).map(([name, argument]) => ({ name, value: String(argument) }))];
    }),
  );
}

/** sealos has stored some documents with the names of Go's fields: APIServer.CertSANs → apiServer.certSANs. */
function withLowerCase(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withLowerCase);
  if (typeof value !== 'object' || value === null) return value;
  const lower = (key: string) => key.replace(/^[A-Z]+(?=[A-Z][a-z])|^[A-Z]+$|^[A-Z]/, (start) => start.toLowerCase());
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [lower(key), withLowerCase(inner)]));
}

const raw = 'add it to spec.kubernetes.kubeadm';
const mounts = 'trivet mounts the files of spec.kubernetes.files by itself; add other volumes to spec.kubernetes.kubeadm';
const hints: Hints = {
  'ClusterConfiguration.imageRepository': 'images come from an offline bundle: trivet bundle create has --mirror and --registry',
  'ClusterConfiguration.certificatesDir': notNeeded,
  'ClusterConfiguration.dns': notNeeded,
  'ClusterConfiguration.networking': 'trivet explain spec.network lists what it has',
  'ClusterConfiguration.apiServer.timeoutForControlPlane': notNeeded,
  'ClusterConfiguration.apiServer.extraVolumes': mounts,
  'ClusterConfiguration.controllerManager.extraVolumes': mounts,
  'ClusterConfiguration.scheduler.extraVolumes': mounts,
  'ClusterConfiguration.featureGates.PublicKeysECDSA':
    'left out: its successor is encryptionAlgorithm in spec.kubernetes.kubeadm.clusterConfiguration',
  'ClusterConfiguration.featureGates': `left out: check that this version of kubeadm has the gate; then ${raw}`,
  ClusterConfiguration: raw,
  'InitConfiguration.nodeRegistration.criSocket': notNeeded,
  'InitConfiguration.nodeRegistration.imagePullPolicy': notNeeded,
  'InitConfiguration.nodeRegistration.imagePullSerial': notNeeded,
  'InitConfiguration.nodeRegistration.ignorePreflightErrors': 'add it to spec.kubernetes.ignorePreflightErrors',
  'InitConfiguration.bootstrapTokens': notNeeded,
  'InitConfiguration.certificateKey': notNeeded,
  'InitConfiguration.timeouts': notNeeded,
  InitConfiguration: raw,
  'JoinConfiguration.discovery': notNeeded,
  'JoinConfiguration.controlPlane': notNeeded,
  'JoinConfiguration.caCertPath': notNeeded,
  'JoinConfiguration.nodeRegistration.criSocket': notNeeded,
  'JoinConfiguration.timeouts': notNeeded,
  JoinConfiguration: raw,
};
