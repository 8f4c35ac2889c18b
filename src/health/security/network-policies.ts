/** Checks: NetworkPolicies have a program that enforces them, and it stops a packet. */

import { endangeredFirewall, isTurnedOff, networkPolicy, withoutPolicies } from '../../addons/network-policy/network-policy.ts';
import { reachable } from '../../components/host/reachable.ts';
import { apiList } from '../../components/kubeadm/api-list.ts';
import type { PodObject } from '../../model/api-objects.ts';
import type { Check, CheckInput, Problem } from '../../model/check.ts';
import { masters, nodes } from '../../model/cluster.ts';
import { listed } from '../../model/text.ts';
import { valueOrReason } from '../cluster-facts.ts';
import { asPod } from '../pods/pod-traffic.ts';

const check = 'network-policies';
const logs = `kubectl -n ${networkPolicy.namespace} logs -l app=firewall --prefix; to restore its objects: trivet up --revert-edits`;

const ownPods = (app: string): string => `/api/v1/namespaces/${networkPolicy.namespace}/pods?labelSelector=app%3D${app}`;

/** undefined if no apiserver answers: other checks report that. None in a cluster without control-plane nodes. */
async function list<Item>({ cluster, hosts, read }: CheckInput, path: string): Promise<readonly Item[] | undefined> {
  const asked = masters(cluster).filter((one) => hosts.includes(one));
  for (const host of asked) {
    const found = await valueOrReason(read(host, apiList<Item>(path, host.internalAddress)));
    if (typeof found === 'object') return found.kind === 'listed' ? found.items : undefined;
  }
  return asked.length === 0 ? [] : undefined;
}

/** NAMESPACE/NAME of each, without that of the add-on. undefined: not known. */
export async function userPolicies(input: CheckInput): Promise<readonly string[] | undefined> {
  const all = await list<{ metadata: Record<string, string> }>(input, '/apis/networking.k8s.io/v1/networkpolicies');
  return all?.flatMap(({ metadata }) => (metadata.namespace === networkPolicy.namespace ? [] : `${metadata.namespace}/${metadata.name}`));
}

/** The images of the user's DaemonSets. */
async function daemonImages(input: CheckInput): Promise<string> {
  const all = (await list<{ metadata: Record<string, string> }>(input, '/apis/apps/v1/daemonsets')) ?? [];
  const others = all.filter(({ metadata }) => metadata.namespace !== networkPolicy.namespace);
  return (JSON.stringify(others).match(/"image":"[^"]*/g) ?? []).join();
}

/** Whether the user runs a program that enforces policies. */
export async function hasOtherEnforcer(input: CheckInput): Promise<boolean> {
  return /kube-router|network-polic|calico|cilium|antrea/.test(await daemonImages(input));
}

/** Of other pod networks, only flannel is known to ignore them. It is an error unless the file says that they are ignored. */
export const dormantPolicies: Check = {
  name: check,
  run: async (input) => {
    const { cluster } = input;
    const policies = (await userPolicies(input)) ?? [];
    if (policies.length === 0) return [];
    const [firewalls, isEnforced] = await Promise.all([list<PodObject>(input, ownPods('firewall')), hasOtherEnforcer(input)]);
    const isBuiltin = cluster.network.podNetwork.kind === 'builtin';
    if (firewalls === undefined || isEnforced || !(isBuiltin || (await daemonImages(input)).includes('flannel'))) return [];
    const severity = cluster.addons?.some(isTurnedOff) ? 'warning' : 'error';
    const message = `nothing enforces the NetworkPolicies ${listed(policies, 20)}`;
    const remedy = isBuiltin ? `trivet up; or ${withoutPolicies}` : `turn on flannel's netpol option; or ${withoutPolicies}`;
    if (firewalls.length === 0) return [{ severity, check, message, remedy }];
    // The kubelet writes this field, so it stays as it was on a node that is off.
    const down = firewalls.flatMap(({ spec, status }) => (status?.containerStatuses?.[0]?.ready === false ? (spec.nodeName ?? []) : []));
    return down.map((host) => ({ severity, check, host, message: `its firewall is not ready, so ${message} for new pods`, remedy: logs }));
  },
};

/** The add-on has a pod on each node whose policy admits port 8080, but not 8081. Its probe shows that it listens at both. */
export const enforcedPolicies: Check = {
  name: 'policy-packets',
  run: async (input) => {
    const { cluster, hosts, read } = input;
    if (cluster.network.podNetwork.kind !== 'builtin') return [];
    const pods = (await list<PodObject>(input, ownPods('target'))) ?? [];
    const found = nodes({ ...cluster, hosts }).map(async (host): Promise<readonly Problem[]> => {
      const problem = (severity: Problem['severity'], message: string) => [
        { severity, check: 'policy-packets', host: host.name, message, remedy: logs, lasting: severity === 'error' },
      ];
      const address = pods.find(({ spec, status }) => spec.nodeName === host.name && status?.containerStatuses?.[0]?.ready)?.status?.podIP;
      if (address === undefined)
        return pods.length === 0 ? [] : problem('warning', 'NetworkPolicies were not tried, as the pod for that is not ready');
      const { name, argv, parse } = reachable([8080, 8081].map((port) => ({ address, port })));
      const [outcomes, damage] = await Promise.all([
        valueOrReason(read(host, { name: `as-pod ${name}`, argv: asPod(argv), slow: true, parse })),
        valueOrReason(endangeredFirewall(read, host)),
      ]);
      if (typeof damage === 'object' && damage.length > 0) return damage.map((one) => ({ ...one, host: host.name, lasting: true }));
      if (typeof outcomes === 'string') return [];
      const isOpen = (port: number): boolean => outcomes.some((one) => one.port === port && one.outcome === 'open');
      if (isOpen(8081)) return problem('error', 'a packet that a NetworkPolicy forbids has arrived');
      return isOpen(8080) ? [] : problem('error', 'a packet that a NetworkPolicy admits has not arrived');
    });
    return (await Promise.all(found)).flat();
  },
};
