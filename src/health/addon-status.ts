/** The state of the add-ons, and the alerts that fire. Both are warnings: the control plane is healthy without them. A dead port of ingress is an error. */

import { ingress } from '../addons/ingress/ingress.ts';
import { type Alert, firingAlerts } from '../addons/monitoring/queries.ts';
import { addonProblem } from '../addons/named-addon.ts';
import { isTurnedOff, networkPolicy } from '../addons/network-policy/network-policy.ts';
import { isWorkload, type KubeObject, titleOf } from '../addons/objects.ts';
import { type AddonRecord, addonRecords } from '../addons/records.ts';
import { reachable } from '../components/host/reachable.ts';
import { apiFunction, jsonLines } from '../components/kubeadm/api-curl.ts';
import { type AddonKind, hasAddon, kindOf } from '../model/addon.ts';
import type { Check, CheckInput, Problem } from '../model/check.ts';
import { masters, nodes } from '../model/cluster.ts';
import type { Fact } from '../model/fact.ts';
import { fieldsOf, recordsOf } from '../model/json.ts';
import { podCounts } from '../model/readiness.ts';
import { serves } from '../model/serves.ts';
import { clusterFacts, valueOrReason } from './cluster-facts.ts';
import { healthOf } from './cluster-judges.ts';

export interface AddonState {
  readonly name: string;
  readonly kind: AddonKind;
  readonly namespace?: string;
  /** incomplete: its last application has failed, or still runs. unknown: the API does not answer. */
  readonly state: 'ready' | 'not ready' | 'incomplete' | 'not installed' | 'unknown';
  readonly inFile: boolean;
  /** Its workloads that are not ready. */
  readonly details: readonly string[];
}

export interface AddonStatus {
  readonly addons?: readonly AddonState[];
  /** Absent: no Prometheus answers. */
  readonly alerts?: readonly Alert[];
  /** Of MetalLB, each with the node that announces it. */
  readonly serviceAddresses?: readonly { readonly address: string; readonly node: string }[];
}

/** Reads nothing for a cluster file without add-ons. */
export async function addonStatus(all: CheckInput): Promise<AddonStatus & { readonly problems: readonly Problem[] }> {
  const { cluster } = all;
  if (cluster.addons === undefined) return { problems: [] };
  const [first] = masters(cluster).filter((one) => all.hosts.includes(one));
  // In the first round trip.
  if (first !== undefined) void all.read(first, addonRecords).catch(() => undefined);
  // Each further question to a dead host or apiserver would wait for its own timeout.
  const { hosts } = await clusterFacts(all);
  const alive = healthOf(all.hosts, hosts);
  const unreachable = nodes(cluster).flatMap(({ name }) => (typeof hosts.get(name) === 'string' ? [name] : []));
  const input = { ...all, hosts: alive.filter(({ health }) => serves(health.endpoint)).map(({ host }) => host) };
  const [addons, alerts, serviceAddresses, dead] = await Promise.all([
    addonStates(input),
    hasAddon(cluster, 'monitoring') ? firingAlerts({ ...all, hosts: alive.map(({ host }) => host) }) : undefined,
    hasAddon(cluster, 'metallb') ? announced(input) : undefined,
    hasAddon(cluster, 'ingress') ? deadPorts(input) : [],
  ]);
  const firing = (alerts ?? []).map(
    ({ name, summary, remedy }): Problem => ({ severity: 'warning', check: 'alerts', message: `alert ${name}: ${summary}`, remedy }),
  );
  return {
    addons,
    ...(alerts && { alerts }),
    ...(serviceAddresses && { serviceAddresses }),
    problems: [...addons.flatMap((addon) => problemsOf(addon, unreachable)), ...firing, ...dead],
  };
}

export const addonCheck: Check = { name: 'add-ons', run: async (input) => (await addonStatus(input)).problems };

/** Those of the cluster file, then others that are installed. */
export async function addonStates(input: CheckInput): Promise<readonly AddonState[]> {
  const records = await fromApi(input, addonRecords);
  const workloadsOf = ({ objects }: AddonRecord) => objects.filter((object) => isWorkload(object) && !object.dropped);
  const workloads = records?.flatMap(workloadsOf) ?? [];
  const live = await apiItems(
    input,
    workloads.map(
      ({ kind, metadata }) =>
        `/apis/apps/v1/namespaces/${metadata.namespace}/${kind.toLowerCase()}s?fieldSelector=metadata.name%3D${metadata.name}`,
    ),
  );
  const detail = (object: KubeObject) => {
    const [found] = live?.[workloads.indexOf(object)] ?? [];
    const lack = found === undefined ? 'is missing' : lackOf(found);
    return lack === undefined ? [] : [`${titleOf(object)} ${lack}`];
  };
  const listed = (input.cluster.addons ?? []).flatMap((addon) => (isTurnedOff(addon) ? [] : { name: addon.name, kind: kindOf(addon) }));
  return [...listed, ...(records ?? []).filter(({ name }) => !listed.some((one) => one.name === name))].map(({ name, kind }, index) => {
    const record = records?.find((one) => one.name === name);
    const common = { name, kind, inFile: index < listed.length, details: [] };
    if (records === undefined || live === undefined) return { ...common, state: 'unknown' };
    if (record === undefined) return { ...common, state: 'not installed' };
    const details = workloadsOf(record).flatMap(detail);
    const state = details.length > 0 ? 'not ready' : record.applied === undefined ? 'incomplete' : 'ready';
    return { ...common, namespace: record.namespace, state, details };
  });
}

type Item = Readonly<Record<string, unknown>>;

/** Of a Deployment, StatefulSet or DaemonSet; undefined: it is ready. */
export function lackOf(workload: Item): string | undefined {
  const { available, wanted } = podCounts(workload);
  return available < wanted ? `has ${available} of ${wanted} ready` : undefined;
}

function problemsOf({ name, namespace, state, inFile, details }: AddonState, unreachable: readonly string[]): readonly Problem[] {
  const warning = (message: string, remedy: string) => [addonProblem('warning', name, message, remedy)];
  if (!inFile && name !== networkPolicy.name)
    return warning('installed, but not in the cluster file', `list it in spec.addons again, or: trivet addon remove ${name}`);
  if (state === 'not installed') return warning('not installed yet', 'trivet up');
  if (state === 'incomplete') return warning('its last change has not completed', 'trivet up');
  if (state !== 'not ready') return [];
  return warning(
    details.join('; '),
    unreachable.length > 0 && !details.some((detail) => detail.endsWith('is missing'))
      ? `make ${unreachable.join(', ')} reachable first, where its pods may be: kubectl -n ${namespace} get pods -o wide`
      : `kubectl -n ${namespace} get pods,events; to restore its objects: trivet up --revert-edits`,
  );
}

/** Each node asks its own ports, which a firewall lets it do. Kubernetes probes only the pod. */
async function deadPorts(input: CheckInput): Promise<readonly Problem[]> {
  const [pods = []] = (await apiItems(input, [`/api/v1/namespaces/${ingress.namespace}/pods?labelSelector=app%3Dtraefik`])) ?? [];
  const each = pods.map(async ({ metadata, spec, status }): Promise<readonly Problem[]> => {
    const host = input.hosts.find(({ name }) => name === fieldsOf(spec).nodeName);
    const [[container], [state]] = [recordsOf(fieldsOf(spec).containers), recordsOf(fieldsOf(status).containerStatuses)];
    const ports = recordsOf(container?.ports).flatMap(({ hostPort }) => (hostPort ? Number(hostPort) : []));
    if (host === undefined || ports.length === 0 || !state?.ready || fieldsOf(metadata).deletionTimestamp) return [];
    const found = await valueOrReason(input.read(host, reachable(ports.map((port) => ({ address: host.internalAddress, port })))));
    const dead = (typeof found === 'string' ? [] : found).flatMap(({ port, outcome }) => (outcome === 'open' ? [] : port));
    const remedy = `kubectl -n ${ingress.namespace} delete pod ${fieldsOf(metadata).name}; its successor gets new rules`;
    const problem = addonProblem('error', ingress.name, `Traefik is ready, but port ${dead.join(' and ')} does not lead to it`, remedy);
    return dead.length === 0 ? [] : [{ ...problem, host: host.name }];
  });
  return (await Promise.all(each)).flat();
}

async function announced(input: CheckInput): Promise<AddonStatus['serviceAddresses']> {
  const [services = [], states = []] =
    (await apiItems(input, ['/api/v1/services?fieldSelector=spec.type%3DLoadBalancer', '/apis/metallb.io/v1beta1/servicel2statuses'])) ??
    [];
  // A node that is off cannot withdraw its own claim.
  const claims = states.toSorted((one, other) =>
    String(fieldsOf(one.metadata).creationTimestamp).localeCompare(String(fieldsOf(other.metadata).creationTimestamp)),
  );
  return services.flatMap(({ metadata, status }) => {
    const { name, namespace } = fieldsOf(metadata);
    const node = claims
      .map((one) => fieldsOf(one.status))
      .findLast((one) => one.serviceName === name && one.serviceNamespace === namespace)?.node;
    return node === undefined
      ? []
      : recordsOf(fieldsOf(fieldsOf(status).loadBalancer).ingress).map(({ ip }) => ({ address: String(ip), node: String(node) }));
  });
}

/** The items of several short lists, on one connection. */
async function apiItems(input: CheckInput, paths: readonly string[]): Promise<readonly (readonly Item[])[] | undefined> {
  if (paths.length === 0) return [];
  return fromApi(input, {
    name: `api ${paths.join(' ')}`,
    argv: ['sh', '-c', `${apiFunction}\napi "$@"`, 'api', ...paths],
    secret: true,
    parse: ({ code, stdout }) => (code === 0 ? jsonLines(stdout).map((list) => recordsOf(fieldsOf(list).items)) : undefined),
  });
}

/** From the first control-plane node that has an answer. */
export async function fromApi<T extends object>({ cluster, hosts, read }: CheckInput, fact: Fact<T | undefined>): Promise<T | undefined> {
  for (const host of masters(cluster).filter((one) => hosts.includes(one))) {
    const answer = await valueOrReason(read(host, fact));
    if (typeof answer === 'object') return answer;
  }
  return undefined;
}
