/**
 * k0sctl: k0sctl.yaml, with the configuration of k0s inside it or in a second document.
 * https://github.com/k0sproject/k0sctl#configuration-file
 */

import { Failure } from '../../model/failure.ts';
import type { Role } from '../../model/host.ts';
import { merged } from '../../model/json.ts';
import { listed } from '../../model/text.ts';
import { record, valueAt } from '../record.ts';
import { safeArguments } from './component-arguments.ts';
import type { ForeignCluster, ForeignHost, Note, Tool } from './foreign-cluster.ts';
import { foreignEtcd } from './kubeadm.ts';
import { podNetworkNote } from './kubespray.ts';
import { directoryKey, onAllHosts, proxyHint, proxyKey, quotaKey } from './own-keys.ts';
import { dataDirectory, explain, type Hints, isEmpty, isTrue, notNeeded, ofPlugin, type Settings, settings, textOf } from './settings.ts';
import { isControlPlaneTaint, labelsOf, taintOf } from './taint-text.ts';

const isCluster = (document: unknown) => String(record(document).apiVersion).startsWith('k0sctl.k0sproject.io/');
const isConfig = (document: unknown) => String(record(document).apiVersion).startsWith('k0s.k0sproject.io/');

export const k0sctl: Tool = {
  name: 'k0sctl',
  usesKubeadm: false,
  recognises: ({ documents }) => documents.some(isCluster),
  read: ({ documents }, _, environment) => {
    const unset = new Set<string>();
    const [cluster, ...more] = documents.map((document) => substituted(document, environment, unset)).filter(isCluster);
    if (more.length > 0) {
      throw new Failure('CLUSTER_FILE', 'the file has several k0sctl clusters', { remedy: 'keep one of them in a file of its own' });
    }
    const file = settings(cluster);
    const notes: Note[] = [];
    const left = new Set<string>();
    const found = file.list('spec', 'hosts').flatMap((data) => {
      const host = readHost(settings(data), notes, left);
      return host === undefined ? [] : [{ host, data: record(data) }];
    });
    const hosts = found.map(({ host }) => host);
    const embedded = file.take('spec', 'k0s', 'config');
    const configs = [embedded, ...documents.filter(isConfig).map((document) => substituted(document, environment, unset))];
    const k0sSpec = configs.map((config) => record(record(config).spec)).reduce(merged);
    const k0s = settings(k0sSpec);
    for (const key of ['apiVersion', 'kind']) file.take(key);
    const quota = 'k0s: storage.etcd.extraArgs.quota-backend-bytes';
    const ownKeys = [
      ...proxyKey(onAllHosts(found.map(({ data }) => record(data.environment)))).map((key) => ({
        ...key,
        settings: key.settings.map((name) => `environment.${name}`),
      })),
      ...directoryKey('kubelet', onAllHosts(found.map(({ data }) => data)), ['kubeletRootDir']),
      ...quotaKey(() => valueAt(['storage', 'etcd', 'extraArgs', 'quota-backend-bytes'], k0sSpec), quota),
    ];
    const taken = new Set(ownKeys.flatMap((key) => key.settings));
    const components = Object.entries({ api: 'apiServer', controllerManager: 'controllerManager', scheduler: 'scheduler' }).flatMap(
      ([key, component]) => {
        const given = Object.entries(record(k0s.take(key, 'extraArgs'))).map(([argument, value]) => ({
          name: argument,
          value: String(value),
        }));
        const extraArgs = safeArguments(component, given, notes);
        return extraArgs.length === 0 ? [] : [[component, { extraArgs }] as const];
      },
    );
    const others = documents.filter((document) => !isCluster(document) && !isConfig(document));
    const name = file.text('metadata', 'name') ?? textOf(record(record(configs.find((config) => !isEmpty(config))).metadata).name);
    return {
      name: name === 'k0s-cluster' || name === 'k0s' ? undefined : name,
      version: file.text('spec', 'k0s', 'version'),
      hosts,
      ownKeys,
      ...endpoint(k0s, notes, left),
      ...(components.length === 0 ? {} : { kubeadm: { clusterConfiguration: Object.fromEntries(components) } }),
      network: {
        podSubnet: k0s.text('network', 'podCIDR'),
        serviceSubnet: k0s.text('network', 'serviceCIDR'),
        dnsDomain: k0s.text('network', 'clusterDomain'),
      },
      notes: [
        ...(unset.size === 0
          ? []
          : [{ settings: Array.from(unset, (variable) => `$${variable}`), text: 'is not set in the environment, and was read as empty' }]),
        ...notes,
        ...interfaceNotes(hosts),
        podNetworkNote('network.provider', k0s.text('network', 'provider') ?? 'kuberouter'),
        ...explain(
          [...left, ...file.left(), ...k0s.left().map((path) => `k0s: ${path}`)].filter((one) => !taken.has(one)),
          hints,
        ),
        ...(others.length === 0
          ? []
          : [
              {
                settings: others.map((document) => String(record(document).kind ?? 'a document')),
                text: 'apply it with kubectl once the cluster runs',
              },
            ]),
      ],
    };
  },
};

/** k0sctl asks each host for the address of that interface, and an import connects to none. */
function interfaceNotes(hosts: readonly ForeignHost[]): readonly Note[] {
  const without = hosts.filter((host) => host.interface !== undefined && host.internalAddress === undefined);
  return Array.from(
    Map.groupBy(without, (host) => host.interface),
    ([name, group]) => ({
      settings: [`privateInterface ${name}`],
      text: `set internalAddress of ${listed(
        group.map(({ address }) => address),
        10,
      )} to the address of ${name} on each host. Otherwise etcd and the kubelets use the addresses for SSH`,
    }),
  );
}

/** k0sctl replaces $VARIABLE, ${VARIABLE} and ${VARIABLE:-default} in its file. */
function substituted(value: unknown, environment: Readonly<Record<string, string | undefined>>, unset: Set<string>): unknown {
  if (Array.isArray(value)) return value.map((item) => substituted(item, environment, unset));
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, substituted(inner, environment, unset)]));
  }
  if (typeof value !== 'string') return value;
  return value.replaceAll(/\$\$|\$(\w+)|\$\{(\w+)(?::?[-=]([^}]*))?\}/g, (all, plain?: string, braced?: string, usual?: string) => {
    const variable = plain ?? braced;
    if (variable === undefined) return all === '$$' ? '$' : all;
    const found = Object.hasOwn(environment, variable) ? environment[variable] : undefined;
    if (found === undefined && usual === undefined) unset.add(variable);
    return found || usual || '';
  });
}

/** Controllers that also run the kubelet are tainted, unless noTaints is true. In trivet every control-plane node is a node. */
const roleOf: Readonly<Record<string, readonly Role[]>> = {
  controller: ['master'],
  'controller+worker': ['master'],
  single: ['master', 'worker'],
  worker: ['worker'],
};

/** undefined for a host that is left out, which a note says. */
function readHost(host: Settings, notes: Note[], left: Set<string>): ForeignHost | undefined {
  const kind = host.text('role') ?? '';
  const own = host.text('privateAddress');
  const here = isTrue(host.take('localhost', 'enabled'));
  const address = host.text('ssh', 'address') ?? host.text('openSSH', 'address') ?? (here ? own : undefined);
  const ssh = {
    user: host.text('ssh', 'user') ?? host.text('openSSH', 'user'),
    port: host.port('ssh', 'port') ?? host.port('openSSH', 'port'),
    keyFile: host.text('ssh', 'keyPath') ?? host.text('openSSH', 'keyPath'),
  };
  const [name, windows, carrier] = [
    host.text('hostname'),
    host.text('winRM', 'address') ?? host.text('winrm', 'address'),
    host.text('privateInterface'),
  ];
  const leave = (text: string) => {
    notes.push({ settings: [`the host ${name ?? address ?? windows ?? 'localhost'}`], text: `left out: ${text}` });
    return undefined;
  };
  if (isTrue(host.take('reset'))) return leave('k0sctl would remove it from the cluster (reset: true)');
  if (windows !== undefined) return leave('trivet does not support Windows');
  if (address === undefined) return leave('trivet connects by SSH, so it needs an address, also for the computer it runs on');
  const usual = Object.hasOwn(roleOf, kind) ? roleOf[kind] : undefined;
  if (usual === undefined) return leave(`${kind === '' ? 'it has no role' : 'its role is unknown'}`);
  const flags = installFlags(host.list('installFlags'));
  const untainted = isTrue(host.take('noTaints')) || flags.isOn('--no-taints');
  const runsPods = flags.isOn('--single') || (untainted && (kind === 'controller+worker' || flags.isOn('--enable-worker')));
  for (const setting of host.left()) left.add(setting);
  for (const flag of flags.others) left.add(`installFlags ${flag}`);
  return {
    name,
    address,
    internalAddress: own,
    roles: kind !== 'worker' && runsPods ? ['master', 'worker'] : usual,
    ssh,
    labels: flags.labels,
    taints: flags.taints.filter((taint) => !isControlPlaneTaint(taint)),
    interface: carrier,
  };
}

/** `--labels=a=b,c=d --taints a=b:NoSchedule --no-taints`, in one item or in several. */
function installFlags(items: readonly unknown[]) {
  const given = items.flatMap((item) => String(item).match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []);
  const words = given
    .flatMap((word) => (word.startsWith('--') ? word.split(/=(.*)/s, 2) : [word]))
    .map((word) => word.replace(/^(["'])(.*)\1$/s, '$2'));
  const after = (name: string) => words.flatMap((word, index) => (word === name ? [words[index + 1] ?? ''] : [])).join(',');
  const taints = after('--taints')
    .split(',')
    .filter((text) => text !== '');
  const known = ['--labels', '--taints', '--no-taints', '--enable-worker', '--single', '--debug'];
  // Without their values, which may be flags of the kubelet with secrets.
  const flags = given.flatMap((word) => /^--[\w-]+(?==|$)/.exec(word) ?? []);
  const wrong = taints.some((text) => taintOf(text) === undefined);
  return {
    labels: labelsOf(after('--labels')),
    taints: taints.map(taintOf).filter((taint) => taint !== undefined),
    isOn: (flag: string) => words.includes(flag) && !after(flag).endsWith('false'),
    others: [...flags.filter((flag) => !known.includes(flag)), ...(wrong ? ['--taints'] : [])],
  };
}

function endpoint(k0s: Settings, notes: Note[], left: Set<string>): Pick<ForeignCluster, 'endpoint' | 'scheme' | 'etcd'> {
  const extraSANs = k0s.list('api', 'sans').map(String);
  const port = k0s.port('api', 'port');
  const external = k0s.text('api', 'externalAddress');
  const balancing = ['network', 'controlPlaneLoadBalancing'];
  const instances = k0s.list(...balancing, 'keepalived', 'vrrpInstances').map((instance) => settings(instance));
  const [vip = '', ...more] = instances.flatMap((instance) =>
    instance.list('virtualIPs').map((address) => String(address).replace(/\/.*$/, '')),
  );
  const carrier = instances[0]?.text('interface');
  if (isTrue(k0s.take(...balancing, 'enabled')) && vip !== '') {
    const router = Number(instances[0]?.text('virtualRouterID') ?? Number.NaN);
    if (more.length > 0) notes.push({ settings: more, text: 'trivet holds one virtual IP for the API' });
    const options = {
      ...(carrier === undefined ? {} : { interface: carrier }),
      ...(Number.isInteger(router) ? { virtualRouterId: router } : {}),
    };
    const scheme = Object.keys(options).length === 0 ? 'vip-on-masters' : { kind: 'vip-on-masters', ...options };
    for (const key of instances.flatMap((instance) => instance.left())) left.add(`k0s: vrrpInstances.${key}`);
    const names = external === undefined || external === vip ? extraSANs : [...extraSANs, external];
    return { endpoint: { address: vip, port, extraSANs: names }, scheme, ...externalEtcd(k0s, notes) };
  }
  if (vip !== '') notes.push({ settings: [`the virtual IP ${vip}`], text: 'left out: controlPlaneLoadBalancing is not enabled' });
  return {
    endpoint: { address: external, port, extraSANs },
    scheme: external === undefined ? undefined : 'external',
    ...externalEtcd(k0s, notes),
  };
}

function externalEtcd(k0s: Settings, notes: Note[]): Pick<ForeignCluster, 'etcd'> {
  const etcd = settings(k0s.take('storage', 'etcd', 'externalCluster'));
  const endpoints = etcd.list('endpoints');
  if (endpoints.length === 0) return {};
  if (etcd.text('etcdPrefix') !== undefined) {
    const text = 'left out: the new cluster keeps its keys under /registry, so no other cluster may use that prefix in this etcd';
    notes.push({ settings: ['etcdPrefix'], text, needs: 'etcd' });
  }
  return foreignEtcd(
    { endpoints, caFile: etcd.text('caFile'), certFile: etcd.text('clientCertFile'), keyFile: etcd.text('clientKeyFile') },
    notes,
  );
}

const install = 'add it to spec.addons: trivet explain spec.addons';
const proxyJump = 'trivet connects with OpenSSH: write a ProxyJump for these hosts into ~/.ssh/config';
const file = 'write them into spec.files and spec.hooks';
const hints: Hints = {
  uploadBinary: notNeeded,
  useExistingK0s: notNeeded,
  k0sBinaryPath: notNeeded,
  k0sDownloadURL: notNeeded,
  k0sInstallPath: notNeeded,
  os: notNeeded,
  dataDir: dataDirectory,
  kubeletRootDir: dataDirectory,
  hooks: file,
  files: file,
  '*_PROXY': proxyHint,
  '*_proxy': proxyHint,
  environment: 'left out: trivet sets no environment variables on the hosts',
  'k0s: vrrpInstances.authPass': notNeeded,
  'k0s: vrrpInstances': 'left out: trivet explain spec.scheme lists the options of the virtual IP',
  'ssh.bastion': proxyJump,
  openSSH: 'trivet uses the options of ~/.ssh/config',
  'installFlags --kubelet-root-dir': dataDirectory,
  'installFlags --kubelet-extra-args': 'use spec.kubernetes.kubeadm.kubeletConfiguration',
  'spec.options': notNeeded,
  'spec.k0s.dynamicConfig': notNeeded,
  'spec.k0s.versionChannel': notNeeded,
  'metadata.user': notNeeded,
  'k0s: api.address': notNeeded,
  'k0s: workerProfiles': 'use spec.kubernetes.kubeadm.kubeletConfiguration, which applies to all nodes',
  'k0s: api.ca': notNeeded,
  'k0s: api.k0sApiPort': notNeeded,
  'k0s: extensions.helm.concurrencyLevel': notNeeded,
  'k0s: extensions': install,
  'k0s: images': 'images come from an offline bundle: trivet bundle create has --mirror and --registry',
  'k0s: installConfig': notNeeded,
  'k0s: konnectivity': notNeeded,
  'k0s: telemetry': 'trivet sends no telemetry',
  'k0s: storage.type': 'trivet always uses etcd',
  'k0s: storage.etcd.extraArgs.quota-backend-bytes': 'set spec.etcd.quota',
  'k0s: storage.etcd.extraArgs': 'add it to spec.kubernetes.kubeadm.clusterConfiguration.etcd.local.extraArgs',
  'k0s: storage.etcd.peerAddress': notNeeded,
  'k0s: storage.etcd.ca': notNeeded,
  'k0s: network.nodeLocalLoadBalancing': "not needed: trivet's scheme local-care does this on every node",
  'k0s: network.controlPlaneLoadBalancing.keepalived': 'to balance over the control-plane nodes, set scheme: vip-on-masters/haproxy',
  'k0s: network.controlPlaneLoadBalancing': notNeeded,
  'k0s: network.kubeProxy.disabled': 'trivet always installs kube-proxy: run your pod network without its replacement',
  'k0s: network.kubeProxy.healthzBindAddress': notNeeded,
  'k0s: network.kubeProxy.metricsBindAddress': notNeeded,
  'k0s: network.kubeProxy': 'add it to spec.kubernetes.kubeadm.kubeProxyConfiguration',
  'k0s: network.kuberouter': ofPlugin,
  'k0s: network.calico': ofPlugin,
};
