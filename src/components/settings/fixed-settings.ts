/** Check: the cluster file does not change what is fixed when a cluster is created. */

import type { Check, Problem } from '../../model/check.ts';
import { type Cluster, isAdopted, masters, movesEndpoint } from '../../model/cluster.ts';
import { argumentOf } from '../../model/component-argument.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Json, JsonObject } from '../../model/json.ts';
import { asObject } from '../apply-difference.ts';
import { stackedDataDirectory, usualDataDirectory } from '../etcd/stacked/data-directory.ts';
import { endpointAsBuilt } from '../host/endpoint-as-built.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import type { ClusterSettings } from '../kubeadm/kubeadm-config.ts';
import { byJoin } from '../kubeadm/kubernetes-state.ts';
import { settingsIfReadable } from './cluster-settings.ts';
import { sameSettings, wantedSettings } from './settings.ts';

interface Fixed {
  readonly path: readonly string[];
  /** Where the cluster file has it. */
  readonly key: string;
  readonly reason: string;
  /** kubeadm's default: settings from its ConfigMap lack it, even if the cluster file has named it. */
  readonly usual?: string;
}

const kubeadm = (...path: readonly string[]): Pick<Fixed, 'path' | 'key'> => ({
  path,
  key: `spec.kubernetes.kubeadm.clusterConfiguration.${path.join('.')}`,
});

const created = 'kubeadm reads it only when a cluster is created';

const fixed: readonly Fixed[] = [
  { path: ['networking', 'podSubnet'], key: 'spec.network.podSubnet', reason: 'nodes and pods have addresses from it' },
  {
    path: ['networking', 'serviceSubnet'],
    key: 'spec.network.serviceSubnet',
    reason: 'Services have addresses from it, and its default depends on the scheme',
  },
  { path: ['networking', 'dnsDomain'], key: 'spec.network.dnsDomain', reason: 'certificates, tokens and running pods contain it' },
  { ...kubeadm('certificatesDir'), reason: 'the certificates are in the former directory', usual: '/etc/kubernetes/pki' },
  { ...kubeadm('imageRepository'), reason: 'the images of running components do not move', usual: 'registry.k8s.io' },
  { ...kubeadm('dns'), reason: created },
  { ...kubeadm('proxy'), reason: created },
  { ...kubeadm('etcd', 'local', 'dataDir'), reason: 'the data of every member is in the former directory' },
  ...['serverCertSANs', 'peerCertSANs', 'imageRepository', 'imageTag'].map((key) => ({
    ...kubeadm('etcd', 'local', key),
    reason: created,
  })),
];

/** By component and name. The component would start and look healthy, so no rollback would happen. */
const fixedArguments: readonly (readonly [component: readonly string[], names: readonly string[], reason: string])[] = [
  [['etcd', 'local'], ['data-dir', 'wal-dir'], 'the data of every member is in the former directory'],
  [['etcd', 'local'], ['force-new-cluster'], 'each member would become a cluster of its own'],
  [['etcd', 'local'], ['name', 'initial-advertise-peer-urls', 'advertise-client-urls'], 'each member has its own'],
  [['apiServer'], ['etcd-prefix', 'etcd-servers'], 'the apiservers would not find the objects of the cluster'],
  [['apiServer'], ['secure-port', 'advertise-address'], 'clients and load balancers know the former one'],
  [['apiServer'], ['service-cluster-ip-range'], 'Services have addresses from it'],
  [['controllerManager'], ['service-cluster-ip-range'], 'Services have addresses from it'],
  [['controllerManager'], ['cluster-cidr'], 'nodes and pods have addresses from it'],
];

/** Reports nothing about a cluster whose API does not answer: `up` may be about to repair it, and applies no settings before it has read them. */
export const fixedSettings: Check = {
  name: 'fixed-settings',
  run: async ({ cluster, hosts, read }) => {
    const master = await completedMaster({ ...cluster, hosts: masters(cluster).filter((host) => hosts.includes(host)) }, read);
    if (master === undefined) return otherDataDirectory(cluster);
    const [before, { scheme }] = await Promise.all([
      settingsIfReadable(cluster, master, read),
      read(master, endpointAsBuilt(master.internalAddress)),
    ]);
    if (before === undefined) return [];
    const after = wantedSettings(cluster, before);
    return [
      ...changedFixedSettings(cluster, before.cluster, after.cluster, scheme),
      ...changedFixedArguments(cluster, before, after),
      ...(await joinsWithoutEndpoint(cluster, hosts, before.cluster, read)),
    ];
  },
};

/** For a new cluster. */
function otherDataDirectory(cluster: Cluster): readonly Problem[] {
  const directory = stackedDataDirectory(cluster);
  if (directory === usualDataDirectory || isAdopted(cluster)) return [];
  return [
    {
      severity: 'error',
      check: 'fixed-settings',
      message: `etcd's data directory is ${directory}, and trivet detects lost data and cleans hosts only in ${usualDataDirectory}`,
      remedy: `remove it from the cluster file; to use another disk, mount it at ${usualDataDirectory} on each control-plane node`,
    },
  ];
}

/** kubeadm refuses these joins: later the nodes could not find one another. */
async function joinsWithoutEndpoint(
  cluster: Cluster,
  hosts: readonly Host[],
  { controlPlaneEndpoint }: JsonObject,
  read: ReadFact,
): Promise<readonly Problem[]> {
  // A move gives it one before they join.
  if (controlPlaneEndpoint || movesEndpoint(cluster)) return [];
  const control = masters(cluster).filter((host) => hosts.includes(host));
  const joining = (await byJoin(control, read)).joining.map(({ name }) => name);
  if (joining.length === 0) return [];
  return [
    {
      severity: 'error',
      check: 'fixed-settings',
      message: `${joining.join(', ')} cannot join the control plane: the cluster was created without a controlPlaneEndpoint`,
      remedy: `give it a highly available one: trivet endpoint move --to SCHEME, which joins ${joining.join(', ')} too; workers can join in the meantime`,
    },
  ];
}

/** `scheme`: the variant that the cluster was built with; undefined: not known. */
export function changedFixedSettings(cluster: Cluster, before: JsonObject, after: JsonObject, scheme?: string): readonly Problem[] {
  return fixed.flatMap(({ path, key, reason, usual }): readonly Problem[] => {
    const [had, wants] = [valueAt(before, path), valueAt(after, path)];
    if (sameSettings(had ?? usual, wants ?? usual) || (path.includes('serviceSubnet') && followsScheme(cluster, wants, scheme))) return [];
    return [cannotChange(cluster, key, reason, had)];
  });
}

/** Also the kubelet's directory of static pods. */
export function changedFixedArguments(cluster: Cluster, before: ClusterSettings, after: ClusterSettings): readonly Problem[] {
  const changed = fixedArguments.flatMap(([component, names, reason]) =>
    names.flatMap((name) => {
      const [had, wants] = [before, after].map((settings) => argumentOf(valueAt(settings.cluster, component), name));
      // It may be left from a repair by hand.
      if (had === wants || (name === 'force-new-cluster' && wants === undefined)) return [];
      return [cannotChange(cluster, `${name} in ${kubeadm(...component, 'extraArgs').key}`, reason, had)];
    }),
  );
  const [had, wants] = [before, after].map(({ kubelet }) => kubelet.staticPodPath ?? '/etc/kubernetes/manifests');
  const key = 'spec.kubernetes.kubeadm.kubeletConfiguration.staticPodPath';
  return had === wants ? changed : [...changed, cannotChange(cluster, key, 'the control plane would stop', before.kubelet.staticPodPath)];
}

function cannotChange({ name }: Cluster, key: string, reason: string, had: Json | undefined): Problem {
  const value = had === undefined ? 'remove it' : `set it to ${typeof had === 'string' ? had : JSON.stringify(had)}`;
  return {
    severity: 'error',
    check: 'fixed-settings',
    message: `${key} cannot change in a running cluster: ${reason}`,
    remedy: `${value} in the cluster file; another value needs a new cluster: trivet reset deletes ${name} and all its data`,
  };
}

/** The cluster file need not name the range of Services: each scheme has a default. The check scheme-change reports the other scheme. */
function followsScheme({ scheme, transition }: Cluster, subnet: Json | undefined, former: string | undefined): boolean {
  if (transition?.kind === 'move' || former === undefined || former.split('/')[0] === scheme.name) return false;
  return subnet === (scheme.serviceSubnet ?? '10.96.0.0/12');
}

function valueAt(settings: JsonObject, path: readonly string[]): Json | undefined {
  return path.reduce<Json | undefined>((value, key) => asObject(value)[key], settings);
}
