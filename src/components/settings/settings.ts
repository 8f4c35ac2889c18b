/** The settings that the cluster file asks for, in a form that can be compared with those of the cluster. */

import { isDeepStrictEqual } from 'node:util';
import { type Cluster, certifiedNames, isAdopted, masters, movesEndpoint } from '../../model/cluster.ts';
import { isObject, type Json, type JsonObject } from '../../model/json.ts';
import { asList, asObject } from '../apply-difference.ts';
import { type ClusterSettings, clusterSettings, ownEntries } from '../kubeadm/kubeadm-config.ts';
import { keeping, securityIn } from '../kubeadm/security/level.ts';

/**
 * An update of trivet alone must not restart a control plane: what trivet would add to a new cluster today is left out where the cluster
 * was created without it. Only what the user has changed differs from `before`.
 */
export function wantedSettings(cluster: Cluster, before: ClusterSettings): ClusterSettings {
  const { maxPerCore, min } = asObject(before.kubeProxy.conntrack);
  const wanted = clusterSettings(keeping(cluster, securityIn(JSON.stringify(before.cluster))), {
    // As when the cluster was created, since a host that is off cannot be asked.
    cgroupV1: before.kubelet.failCgroupV1 === false,
    insideContainer: maxPerCore === 0 && min === 0,
    oldKernel: before.kubeProxy.mode === 'iptables' && asObject(before.kubeProxy.iptables).localhostNodePorts === false,
  });
  const components = ['apiServer', 'controllerManager', 'scheduler'].map((component) => [
    component,
    withoutNewDefaults(cluster, component, asObject(wanted.cluster[component]), asObject(before.cluster[component])),
  ]);
  return {
    ...wanted,
    cluster: { ...wanted.cluster, ...Object.fromEntries(components), ...asCreated(cluster, wanted.cluster, before.cluster) },
    // Without kubeadm's kube-proxy, there is nothing to configure.
    kubeProxy: Object.keys(before.kubeProxy).length === 0 ? before.kubeProxy : wanted.kubeProxy,
  };
}

/** The names that the certificate of every apiserver must have. The owner of an adopted cluster has chosen those of its endpoint. */
export function sharedNames(cluster: Cluster): readonly string[] {
  return [...new Set([...(isAdopted(cluster) ? [] : certifiedNames(cluster)), ...cluster.endpoint.extraSans])];
}

/** kubeadm accepts an endpoint without a port. An adopted cluster may have none at all, and no range for its pods. */
function asCreated(cluster: Cluster, wanted: JsonObject, before: JsonObject): JsonObject {
  const { domain, port } = cluster.endpoint;
  const { controlPlaneEndpoint: endpoint = null, networking } = before;
  const control = masters(cluster);
  // Others cannot join without one, and only a move lets them try.
  const needsOne = movesEndpoint(cluster) && control.length > 1;
  const hasNone = endpoint === null && !needsOne && isAdopted(cluster) && control.some(({ internalAddress }) => internalAddress === domain);
  const pods = asObject(networking).podSubnet ?? null;
  return {
    ...etcdAsCreated(cluster, wanted, before),
    ...(hasNone || (endpoint === domain && port === 6443) ? { controlPlaneEndpoint: endpoint } : {}),
    ...(isAdopted(cluster) && pods === null ? { networking: { ...asObject(wanted.networking), podSubnet: null } } : {}),
  };
}

/** Without a tag in the cluster file, the bundle at hand chooses etcd's image only when a cluster is created. */
function etcdAsCreated(cluster: Cluster, wanted: JsonObject, before: JsonObject): JsonObject {
  const localEtcd = (settings: JsonObject) => asObject(asObject(settings.etcd).local);
  const { imageTag, ...local } = localEtcd(wanted);
  const { imageTag: former } = localEtcd(before);
  if (imageTag === former || localEtcd(cluster.kubernetes.kubeadm.cluster).imageTag !== undefined) return {};
  return { etcd: { ...asObject(wanted.etcd), local: { ...local, ...(former === undefined ? {} : { imageTag: former }) } } };
}

function withoutNewDefaults(cluster: Cluster, component: string, wanted: JsonObject, before: JsonObject): JsonObject {
  const user = asObject(cluster.kubernetes.kubeadm.cluster[component]);
  const lists = ['extraArgs', 'extraEnvs'].map((list) => {
    const known = [user, before].flatMap((settings) => asList(settings[list]).map(nameOf));
    return [list, asList(wanted[list]).filter((item) => !ownEntries.includes(nameOf(item)) || known.includes(nameOf(item)))];
  });
  // A new control-plane node has its names in its own certificate; the others need not know them.
  const names = asList(before.certSANs);
  const certSANs = sharedNames(cluster).every((name) => names.includes(name)) ? names : asList(wanted.certSANs);
  return { ...wanted, ...Object.fromEntries(lists), ...(wanted.certSANs === undefined ? {} : { certSANs }) };
}

/** Ignores null and empty objects and lists. */
export function sameSettings(one: Json | undefined, other: Json | undefined): boolean {
  return isDeepStrictEqual(withoutEmpty(one), withoutEmpty(other));
}

export function withoutEmpty(value: Json | undefined): Json | undefined {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value;
  if (!isObject(value)) return value ?? undefined;
  const entries = Object.entries(value).flatMap(([key, inner]) => {
    const kept = withoutEmpty(inner);
    return kept === undefined ? [] : [[key, kept] as const];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function nameOf(item: Json): string {
  return String(asObject(item).name);
}
