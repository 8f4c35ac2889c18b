/** kubeadm's v1beta4 documents, as YAML. The user's configuration is merged over trivet's. */

import { hasAddon } from '../../model/addon.ts';
import type { Cluster } from '../../model/cluster.ts';
import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import { isObject } from '../../model/json.ts';
import { isLockedGate } from '../../versions/versions.ts';
import { asList, asObject } from '../apply-difference.ts';
import { fileMounts, filesNamedIn } from '../control-plane-files/control-plane-files.ts';
import { clientGoTimeouts } from '../kubelet/client-go-timeouts.ts';
import { apiserverArguments } from './apiserver-arguments.ts';
import { failoverSettings } from './failover-settings.ts';
import { patchesDirectory } from './kubeadm-patches.ts';
import { merge } from './merge.ts';
import { secured, verifiesKubelets } from './security/level-settings.ts';
import { writeDocument } from './yaml-documents.ts';

const api = 'kubeadm.k8s.io/v1beta4';
const criSocket = 'unix:///run/containerd/containerd.sock';

export interface KubeadmEnvironment {
  /** Some host has cgroup v1, which the kubelet accepts only if configured to. */
  readonly cgroupV1: boolean;
  /** Some host is a container, where kube-proxy may not resize the kernel's connection table. */
  readonly insideContainer: boolean;
  /** Some node has a kernel that is too old for kube-proxy's nftables mode. */
  readonly oldKernel?: boolean;
}

/** kubeadm's configuration of the cluster, without the documents for one host. */
export interface ClusterSettings {
  readonly cluster: JsonObject;
  readonly kubelet: JsonObject;
  readonly kubeProxy: JsonObject;
}

/** The configuration of `kubeadm init`. */
export function initDocuments(cluster: Cluster, host: Host, environment: KubeadmEnvironment): string {
  return documents([initConfiguration(cluster, host), ...Object.values(clusterSettings(cluster, environment))]);
}

export function clusterSettings(cluster: Cluster, environment: KubeadmEnvironment): ClusterSettings {
  return {
    cluster: secured(cluster, withFeatures(cluster, clusterConfiguration(cluster))),
    kubelet: kubeletConfiguration(cluster, environment),
    kubeProxy: kubeProxyConfiguration(cluster, environment),
  };
}

/** For kubeadm phases that change or render the settings of an existing cluster. `host`: where kubeadm runs. */
export function settingsDocuments(host: Host, { cluster, kubelet, kubeProxy }: ClusterSettings): string {
  const init: JsonObject = {
    apiVersion: api,
    kind: 'InitConfiguration',
    localAPIEndpoint: { advertiseAddress: host.internalAddress, bindPort: 6443 },
    nodeRegistration: { name: host.name, criSocket },
  };
  return documents([init, cluster, kubelet, kubeProxy]);
}

/** The configuration of `kubeadm init phase upload-certs`, with the placeholder @KEY@ for the key. */
export function uploadCertsDocuments(cluster: Cluster): string {
  return documents([{ apiVersion: api, kind: 'InitConfiguration', certificateKey: '@KEY@' }, clusterConfiguration(cluster)]);
}

/** The configuration of `kubeadm certs renew`: which certificates there are, where, and how long new ones are valid. */
export function renewalDocuments(cluster: Cluster, host: Host): string {
  const needed = ['apiVersion', 'kind', 'clusterName', 'kubernetesVersion', 'certificatesDir', 'etcd'];
  const chosenByUser = ['certificateValidityPeriod', 'encryptionAlgorithm'];
  return documents([
    // Without an address and a name, kubeadm would look for a default route.
    {
      apiVersion: api,
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: host.internalAddress },
      nodeRegistration: { name: host.name },
    },
    // Without the image of etcd, which only commands with a bundle know: the others would write another file.
    Object.fromEntries(
      Object.entries(clusterConfiguration({ ...cluster, openBundle: undefined })).filter(([key]) =>
        [...needed, ...chosenByUser].includes(key),
      ),
    ),
  ]);
}

export interface JoinInput {
  readonly cluster: Cluster;
  readonly host: Host;
  /** How the host finds and trusts the cluster: discoveryByFile, or another of kubeadm's ways. */
  readonly discovery: JsonObject;
  /** For control-plane nodes that get their certificates from the cluster's Secret; undefined: they exist already, or it is a worker. */
  readonly certificateKey: string | undefined;
}

/** The configuration of `kubeadm join`. Contains secrets. */
export function joinDocuments({ cluster, host, discovery, certificateKey }: JoinInput): string {
  const ours: JsonObject = {
    apiVersion: api,
    kind: 'JoinConfiguration',
    discovery,
    nodeRegistration: { ...registration(cluster, host), ...firstTaints(host) },
    timeouts: { etcdAPICall: '5m0s' },
    ...(host.roles.includes('master')
      ? {
          controlPlane: {
            localAPIEndpoint: { advertiseAddress: host.internalAddress, bindPort: 6443 },
            ...(certificateKey === undefined ? {} : { certificateKey }),
          },
        }
      : {}),
    patches,
  };
  return documents([ignoreExpected(merge(ours, cluster.kubernetes.kubeadm.join), cluster, host)]);
}

/**
 * Discovery by a file with the cluster's CA, which was read over a verified connection. Discovery by token and hash waits for a controller
 * to sign the token, and kubeadm polls for that only every five seconds.
 */
export function discoveryByFile(path: string, token: string): JsonObject {
  return { file: { kubeConfigPath: path }, tlsBootstrapToken: token };
}

/** The file of discoveryByFile: a kubeconfig without credentials. */
export function discoveryKubeconfig(cluster: Cluster, caCertificate: string): string {
  return writeDocument({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      {
        name: cluster.name,
        cluster: { server: `https://${endpointOf(cluster)}`, 'certificate-authority-data': Buffer.from(caCertificate).toString('base64') },
      },
    ],
    // kubeadm requires a user; the credentials are the join token.
    contexts: [{ name: cluster.name, context: { cluster: cluster.name, user: 'joining' } }],
    users: [{ name: 'joining', user: {} }],
    'current-context': cluster.name,
  });
}

function initConfiguration(cluster: Cluster, host: Host): JsonObject {
  const ours = {
    apiVersion: api,
    kind: 'InitConfiguration',
    localAPIEndpoint: { advertiseAddress: host.internalAddress, bindPort: 6443 },
    nodeRegistration: registration(cluster, host),
    patches,
  };
  return ignoreExpected(merge(ours, cluster.kubernetes.kubeadm.init), cluster, host);
}

function clusterConfiguration(cluster: Cluster): JsonObject {
  const names = [
    cluster.endpoint.domain,
    cluster.endpoint.address,
    ...cluster.scheme.certificateNames(cluster),
    ...masters(cluster).flatMap((master) => [master.name, master.address, master.internalAddress]),
    'localhost',
    '127.0.0.1',
    ...cluster.endpoint.extraSans,
  ];
  const { cluster: user } = cluster.kubernetes.kubeadm;
  return merge(
    {
      apiVersion: api,
      kind: 'ClusterConfiguration',
      clusterName: cluster.name,
      kubernetesVersion: cluster.kubernetes.version,
      controlPlaneEndpoint: endpointOf(cluster),
      networking: {
        podSubnet: cluster.network.podSubnet,
        serviceSubnet: cluster.network.serviceSubnet,
        dnsDomain: cluster.network.dnsDomain,
      },
      apiServer: {
        certSANs: [...new Set(names)],
        extraArgs: [...apiserverArguments, ...failoverSettings(cluster).apiserverArguments],
        extraEnvs: timeouts,
        ...fileMounts(cluster.controlPlaneFiles ?? []),
      },
      controllerManager: {
        ...failoverSettings(cluster).controllerManager,
        extraEnvs: timeouts,
        ...fileMounts(filesNamedIn(user.controllerManager, cluster)),
      },
      scheduler: { extraEnvs: timeouts, ...fileMounts(filesNamedIn(user.scheduler, cluster)) },
      etcd: cluster.etcd.kubeadmEtcd(cluster),
    },
    withoutLockedGates(user, cluster.kubernetes.version),
  );
}

/** Ours come first, so that the user can still turn one of them off. */
function withFeatures(cluster: Cluster, settings: JsonObject): JsonObject {
  const apiServer = asObject(settings.apiServer);
  return {
    ...settings,
    apiServer: { ...apiServer, extraArgs: [...failoverSettings(cluster).apiserverFeatures, ...asList(apiServer.extraArgs)] },
  };
}

/** A cluster file from before an upgrade may name them. */
export function withoutLockedGates({ featureGates, ...settings }: JsonObject, version: string): JsonObject {
  if (!isObject(featureGates)) return featureGates === undefined ? settings : { ...settings, featureGates };
  const gates = Object.entries(featureGates).filter(([gate]) => !isLockedGate(gate, version));
  return gates.length === 0 ? settings : { ...settings, featureGates: Object.fromEntries(gates) };
}

function kubeletConfiguration(cluster: Cluster, { cgroupV1 }: KubeadmEnvironment): JsonObject {
  return merge(
    {
      apiVersion: 'kubelet.config.k8s.io/v1beta1',
      kind: 'KubeletConfiguration',
      cgroupDriver: 'systemd',
      ...failoverSettings(cluster).kubelet,
      ...(cgroupV1 ? { failCgroupV1: false } : {}),
      ...(hasAddon(cluster, 'metrics-server') || verifiesKubelets(cluster) ? { serverTLSBootstrap: true } : {}),
    },
    cluster.kubernetes.kubeadm.kubelet,
  );
}

function kubeProxyConfiguration(cluster: Cluster, { insideContainer, oldKernel }: KubeadmEnvironment): JsonObject {
  return merge(
    {
      apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
      kind: 'KubeProxyConfiguration',
      // Node ports are not on localhost, as with nftables.
      ...(oldKernel ? { mode: 'iptables', iptables: { localhostNodePorts: false } } : { mode: 'nftables' }),
      ...(insideContainer ? { conntrack: { maxPerCore: 0, min: 0 } } : {}),
    },
    cluster.kubernetes.kubeadm.kubeProxy,
  );
}

function registration(cluster: Cluster, host: Host): JsonObject {
  return {
    name: host.name,
    criSocket,
    // containerd has the images from the bundle, or pulls them from the user's mirror.
    imagePullPolicy: 'IfNotPresent',
    kubeletExtraArgs: [
      // Explicit, so that the kubelet never picks the VIP as the node's address.
      { name: 'node-ip', value: host.internalAddress },
      // kubeadm sets it only if the host has another name now, but cloud-init or DHCP may rename the host at the next boot.
      { name: 'hostname-override', value: host.name },
    ],
    ignorePreflightErrors: [...cluster.kubernetes.ignorePreflightErrors],
    // A control-plane node that is also a worker accepts all pods.
    ...(host.roles.includes('master') && host.roles.includes('worker') ? { taints: [] } : {}),
  };
}

/** A worker registers with its taints, before any pod can land on it. */
function firstTaints({ roles, taints }: Host): JsonObject {
  if (roles.includes('master') || taints.length === 0) return {};
  return { taints: taints.map(({ key, value, effect }) => ({ key, ...(value ? { value } : {}), effect })) };
}

/** On a disk of its own, etcd's directory has lost+found. trivet's preflight has refused the data of another etcd. */
function ownDisk({ etcd, kubernetes: { kubeadm } }: Cluster, host: Host): readonly string[] {
  const isMember = host.roles.includes('master') && etcd.name === 'stacked';
  return isMember && !JSON.stringify(kubeadm.cluster).includes('"dataDir"') ? ['DirAvailable--var-lib-etcd'] : [];
}

/** Ignores kubeadm's checks for etcd's disk, and for a port of the scheme's balancer, even if the user has a list of their own. */
function ignoreExpected(configuration: JsonObject, cluster: Cluster, host: Host): JsonObject {
  const balancer = cluster.scheme.ports(cluster, host).some(({ port }) => port === 6443) ? ['Port-6443'] : [];
  const own = asList(asObject(configuration.nodeRegistration).ignorePreflightErrors);
  // kubeadm refuses other names beside "all".
  if (own.some((name) => String(name).toLowerCase() === 'all')) return configuration;
  const ignored = new Set([...own, ...ownDisk(cluster, host), ...balancer]);
  return merge(configuration, { nodeRegistration: { ignorePreflightErrors: [...ignored] } });
}

/** The names of the arguments and environment variables that trivet itself adds to the control plane. */
export const ownEntries: readonly string[] = [...clientGoTimeouts, ...apiserverArguments].map(({ name }) => name);

const timeouts: readonly JsonObject[] = clientGoTimeouts.map(({ name, value }) => ({ name, value }));

/** Kept on the host, because kubeadm upgrade applies them again. */
const patches = { directory: patchesDirectory };

function endpointOf(cluster: Cluster): string {
  return `${cluster.endpoint.domain}:${cluster.endpoint.port}`;
}

function documents(list: readonly JsonObject[]): string {
  return list.map(writeDocument).join('---\n');
}
