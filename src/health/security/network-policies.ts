/** Checks: NetworkPolicies have a program that enforces them, and it stops a packet. */

import { networkPolicy } from '../../addons/network-policy/network-policy.ts';
import { reachable } from '../../components/host/reachable.ts';
import { apiList } from '../../components/kubeadm/api-list.ts';
import { hasAddon } from '../../model/addon.ts';
import type { Check, CheckInput, Problem } from '../../model/check.ts';
import { masters, nodes } from '../../model/cluster.ts';
import { listed } from '../../model/text.ts';
import { valueOrReason } from '../cluster-facts.ts';
import { lacks } from '../extensions.ts';
import { asPod } from '../pod-traffic.ts';

const check = 'network-policies';

/** None if no apiserver answers: other checks report that. */
async function list<Item>({ cluster, hosts, read }: CheckInput, path: string): Promise<readonly Item[]> {
  for (const host of masters(cluster).filter((one) => hosts.includes(one))) {
    const found = await valueOrReason(read(host, apiList<Item>(path, host.internalAddress)));
    if (typeof found === 'object') return found.kind === 'listed' ? found.items : [];
  }
  return [];
}

/** Of other pod networks, only flannel is known to ignore them. */
export const dormantPolicies: Check = {
  name: check,
  run: async (input) => {
    if (await lacks(input, 'policies')) return [];
    const policies = await list<{ metadata: Record<string, string> }>(input, '/apis/networking.k8s.io/v1/networkpolicies');
    if (policies.length === 0) return [];
    const images =
      JSON.stringify(await list(input, '/apis/apps/v1/daemonsets'))
        .match(/"image":"[^"]*/g)
        ?.join() ?? '';
    const isBuiltin = input.cluster.network.podNetwork.kind === 'builtin';
    if (/kube-router|network-polic|calico|cilium|antrea/.test(images) || !(isBuiltin || images.includes('flannel'))) return [];
    const message = `nothing enforces the NetworkPolicies ${listed(
      policies.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
      3,
    )}`;
    return [
      { severity: 'warning', check, message, remedy: isBuiltin ? 'trivet addon add network-policy' : "turn on flannel's netpol option" },
    ];
  },
};

/** The add-on has a pod on each node whose policy admits port 8080, but not 8081. Its probe shows that it listens at both. */
export const enforcedPolicies: Check = {
  name: 'policy-packets',
  run: async (input) => {
    const { cluster, hosts, read } = input;
    if (!hasAddon(cluster, networkPolicy.name)) return [];
    const pods = await list<Target>(input, `/api/v1/namespaces/${networkPolicy.namespace}/pods?labelSelector=app%3Dtarget`);
    const remedy = `kubectl -n ${networkPolicy.namespace} logs -l app=firewall --prefix; to restore its objects: trivet addon add network-policy --again`;
    const found = nodes({ ...cluster, hosts }).map(async (host): Promise<readonly Problem[]> => {
      const problem = (severity: Problem['severity'], message: string) => [
        { severity, check: 'policy-packets', host: host.name, message, remedy, lasting: severity === 'error' },
      ];
      const address = pods.find(({ spec, status }) => spec.nodeName === host.name && status.containerStatuses?.[0]?.ready)?.status.podIP;
      if (address === undefined)
        return pods.length === 0 ? [] : problem('warning', 'NetworkPolicies were not tried, as the pod for that is not ready');
      const { name, argv, parse } = reachable([8080, 8081].map((port) => ({ address, port })));
      const outcomes = await valueOrReason(read(host, { name: `as-pod ${name}`, argv: asPod(argv), slow: true, parse }));
      if (typeof outcomes === 'string') return [];
      const isOpen = (port: number): boolean => outcomes.some((one) => one.port === port && one.outcome === 'open');
      if (isOpen(8081)) return problem('error', 'a packet that a NetworkPolicy forbids has arrived');
      return isOpen(8080) ? [] : problem('error', 'a packet that a NetworkPolicy admits has not arrived');
    });
    return (await Promise.all(found)).flat();
  },
};

interface Target {
  readonly spec: { readonly nodeName?: string };
  readonly status: { readonly podIP?: string; readonly containerStatuses?: readonly { readonly ready: boolean }[] };
}
