/** CoreDNS by the cluster file: on which nodes, at most one replica on each, as a Deployment or a DaemonSet. */

import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { masters, nodes, workers } from '../../model/cluster.ts';
import type { ClusterSpec, DnsOptions } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';
import { isObject, type Json, type JsonObject } from '../../model/json.ts';
import type { RecordDefinition } from '../../model/stored-format.ts';
import { asList, asObject } from '../apply-difference.ts';
import { clientGoTimeouts } from '../kubelet/client-go-timeouts.ts';
import { isPatched, patchedObject } from './strategic-patch.ts';

/** kubectl shows a node's roles by these labels. */
export const workerLabel = 'node-role.kubernetes.io/worker';
const masterLabel = 'node-role.kubernetes.io/control-plane';

/** The nodes that run DNS. A control-plane node that is a worker too counts as a control-plane node. */
export function dnsHosts(cluster: ClusterSpec): readonly Host[] {
  switch (cluster.dns.on) {
    case 'masters':
      return masters(cluster);
    case 'workers':
      return workers(cluster);
    case 'all':
      return nodes(cluster);
  }
}

/**
 * How many pods run: one on each node for a DaemonSet, and for a Deployment on control-plane nodes; else at most three, which survive two
 * failures.
 */
export function dnsReplicas(cluster: ClusterSpec): number {
  const hosts = dnsHosts(cluster).length;
  return cluster.dns.as === 'deployment' && cluster.dns.on !== 'masters' ? Math.min(hosts, 3) : hosts;
}

/** The annotation with the DnsSettings that trivet has applied last, as JSON. Empty: apply all of them again. */
export const dnsRecord = 'trivet.dev/dns';

/** All that the cluster file decides. */
export interface DnsSettings extends DnsOptions {
  readonly replicas: number;
  readonly tolerations: readonly JsonObject[];
  /** Only in the record. The user's number stays theirs, also while the cluster file happens to ask for the same. */
  readonly scaledByUser?: true;
}

export const storedDns: RecordDefinition<DnsSettings> = {
  place: `the annotation ${dnsRecord} of CoreDNS`,
  purpose: 'what trivet has applied to CoreDNS last',
  version: 1,
  schema: z.object({
    on: z.enum(['masters', 'workers', 'all']),
    as: z.enum(['deployment', 'daemonset']),
    replicas: z.number(),
    tolerations: z.array(z.custom<JsonObject>(isObject)),
    scaledByUser: z.literal(true).exactOptional(),
  }),
  remedy: `kubectl -n kube-system annotate --overwrite deployment,daemonset -l k8s-app=kube-dns ${dnsRecord}=; then: trivet up`,
};

export function dnsSettings(cluster: ClusterSpec): DnsSettings {
  const { on, as } = cluster.dns;
  return { on, as, replicas: as === 'deployment' ? dnsReplicas(cluster) : 0, tolerations: tolerations(cluster) };
}

export function recordPatch(settings: DnsSettings): JsonObject {
  return { metadata: { annotations: { [dnsRecord]: JSON.stringify(settings) } } };
}

/** A strategic merge patch of kubeadm's Deployment, or of the DaemonSet made from it. Image, Corefile, Service and resources remain. */
export function dnsPatch(cluster: ClusterSpec): JsonObject {
  const settings = dnsSettings(cluster);
  const template = {
    spec: {
      affinity: { $patch: 'replace', ...nodeAffinity(settings.on), ...(settings.as === 'deployment' ? onePerNode : {}) },
      tolerations: settings.tolerations,
      containers: [{ name: 'coredns', env: clientGoTimeouts }],
    },
  };
  return { spec: { ...scale(settings), template } };
}

/**
 * The patch of `live`, a spec, from the `former` settings to those of the cluster file. What the user has changed since stays, except the
 * nodes' role if the file has changed that too.
 */
export function dnsChange(cluster: ClusterSpec, former: DnsSettings, live: JsonObject): JsonObject {
  const next = dnsSettings(cluster);
  const before = scale(former);
  const untouched = Object.entries(scale(next)).filter(
    ([key, value]) =>
      !isDeepStrictEqual(before[key], value) && isDeepStrictEqual(live[key], before[key]) && !(key === 'replicas' && former.scaledByUser),
  );
  const pod = podOf(live);
  const { nodeAffinity: _, ...otherAffinity } = asObject(pod.affinity);
  const has = (list: readonly Json[], item: Json) => list.some((one) => isDeepStrictEqual(one, item));
  const kept = asList(pod.tolerations).filter((item) => !has(former.tolerations, item) || has(next.tolerations, item));
  const added = next.tolerations.filter((item) => !has(former.tolerations, item) && !has(kept, item));
  const spec = {
    ...(former.on === next.on ? {} : { affinity: { $patch: 'replace', ...otherAffinity, ...nodeAffinity(next.on) } }),
    ...(isDeepStrictEqual(former.tolerations, next.tolerations) ? {} : { tolerations: [...kept, ...added] }),
  };
  return { spec: { ...Object.fromEntries(untouched), template: { spec } } };
}

/** The fields of `live`, a spec, that differ from the cluster file. */
export function dnsDrift(cluster: ClusterSpec, live: JsonObject): readonly string[] {
  const { template, ...wanted } = asObject(dnsPatch(cluster).spec);
  const differing = (have: JsonObject, want: JsonObject) => Object.entries(want).filter(([key, value]) => !isPatched(have[key], value));
  return [...differing(live, wanted), ...differing(podOf(live), podOf({ template: template ?? {} }))].map(([key, value]) =>
    key === 'replicas' ? `${live.replicas} replicas instead of ${value}` : key === 'containers' ? 'env' : key,
  );
}

/** The complete object, made from the other kind that the cluster has so far. `former`: what trivet has applied to that one. */
export function dnsObject(cluster: ClusterSpec, otherSpec: JsonObject, former?: DnsSettings): JsonObject {
  const { selector = {}, template = {} } = otherSpec;
  const settings = dnsSettings(cluster);
  const object = {
    apiVersion: 'apps/v1',
    kind: settings.as === 'daemonset' ? 'DaemonSet' : 'Deployment',
    metadata: { name: 'coredns', namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' } },
    spec: { selector, template },
  };
  const recorded = patchedObject(object, recordPatch(settings));
  if (former === undefined) return patchedObject(recorded, dnsPatch(cluster));
  const changed = patchedObject(recorded, dnsChange(cluster, former, { template }));
  const { podAntiAffinity: _, ...affinity } = asObject(podOf(asObject(changed.spec)).affinity);
  const spec = { affinity: { $patch: 'replace', ...affinity, ...(settings.as === 'deployment' ? onePerNode : {}) } };
  return patchedObject(changed, { spec: { ...scale(settings), template: { spec } } });
}

function podOf({ template }: JsonObject): JsonObject {
  return asObject(asObject(template).spec);
}

function scale({ as, replicas }: DnsSettings): JsonObject {
  // Half of the nodes at a time, each without a gap: a dead node must not block the others.
  if (as === 'daemonset') return { updateStrategy: rolling('50%', 0) };
  // A single replica is replaced once the new one is ready. Of several one may be unavailable: a dead node must not block the others.
  return { replicas, strategy: rolling(1, replicas > 1 ? 1 : 0) };
}

/** Makes kube-proxy detect a dead watch within seconds. */
export const kubeProxyPatch: JsonObject = { spec: { template: { spec: { containers: [{ name: 'kube-proxy', env: clientGoTimeouts }] } } } };

/** `maxSurge`: how many extra pods may run during a change. */
function rolling(maxSurge: number | string, maxUnavailable: number): JsonObject {
  return { type: 'RollingUpdate', rollingUpdate: { maxSurge, maxUnavailable } };
}

function nodeAffinity(on: DnsOptions['on']): JsonObject {
  if (on === 'all') return {};
  const role = { key: masterLabel, operator: on === 'masters' ? 'Exists' : 'DoesNotExist' };
  return {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [role] }] } },
  };
}

/**
 * Applies within a revision: new pods may start beside the old ones that they replace, or a rolling update would find no free node.
 * matchLabelKeys is on by default since Kubernetes 1.31, the oldest version that reads our kubeadm configuration.
 */
const onePerNode: JsonObject = {
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      {
        labelSelector: { matchLabels: { 'k8s-app': 'kube-dns' } },
        matchLabelKeys: ['pod-template-hash'],
        topologyKey: 'kubernetes.io/hostname',
      },
    ],
  },
};

/** kubeadm's own, and those for the taints of the nodes that run DNS. */
function tolerations(cluster: ClusterSpec): readonly JsonObject[] {
  const declared = dnsHosts(cluster).flatMap((host) =>
    host.taints.map(({ key, value, effect }) => ({ key, operator: 'Equal', ...(value ? { value } : {}), effect })),
  );
  const distinct = new Map(declared.map((toleration) => [JSON.stringify(toleration), toleration]));
  return [{ key: 'CriticalAddonsOnly', operator: 'Exists' }, { key: masterLabel, effect: 'NoSchedule' }, ...distinct.values()];
}
