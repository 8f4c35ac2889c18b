/** Check: on every node of the built-in pod network, a pod reaches the DNS pods of other nodes, and their Service. */

import { isTurnedOff } from '../addons/network-policy/network-policy.ts';
import { cniPath } from '../components/host/cluster-traces.ts';
import { type Reach, reachable } from '../components/host/reachable.ts';
import { apiList } from '../components/kubeadm/api-list.ts';
import { onVmware, tunnelDevice, tunnelPeers, tunnelPort } from '../components/pod-network/tunnel.ts';
import { shellProgram } from '../components/shell-program.ts';
import type { EndpointSlice } from '../model/api-objects.ts';
import type { Check, CheckInput, Problem } from '../model/check.ts';
import { isAdopted, masters, nodes } from '../model/cluster.ts';
import type { Fact, ReadFact } from '../model/fact.ts';
import type { Host } from '../model/host.ts';
import { lastLine } from '../model/text.ts';
import { valueOrReason } from './cluster-facts.ts';

interface DnsPod {
  readonly address: string;
  readonly host: Host;
}

/** Reports nothing about hosts or an API that do not answer: other checks do. */
const traffic = (inFull: boolean): Check => ({
  name: 'pod-traffic',
  run: async (input) => {
    const { cluster, hosts, read } = input;
    if (cluster.network.podNetwork.kind !== 'builtin' || isAdopted(cluster)) return [];
    const present = nodes({ ...cluster, hosts });
    const tunnels = new Map(await Promise.all(present.map(async (host) => [host, await valueOrReason(read(host, tunnelPeers))] as const)));
    const answering = present.filter((host) => typeof tunnels.get(host) === 'object');
    const { pods, service } = await dnsOf({ ...input, hosts: answering });
    if (pods.length === 0) return [];
    const found = answering.map(async (host) => {
      const others = pods.filter((pod) => pod.host !== host).slice(0, 3);
      const problems = await problemsOn(host, others, service, input);
      return inFull && problems.length === 0 && others.length > 0 ? lostPackets(host, others, read) : problems;
    });
    return (await Promise.all(found)).flat();
  },
});

export const podTraffic: Check = traffic(false);

/** Also with packets of the full size. */
export const podTrafficInFull: Check = traffic(true);

/** A long request for the metrics of CoreDNS, which are long too. Prints the addresses that answer only a short one. */
const fullPackets = `ask() { curl -s --noproxy '*' --max-time 3 -o /dev/null "$@"; }
hangs() { ask -H "Padding: $(printf %09000d 0)" "http://$1:9153/metrics"; [ $? = 28 ]; }
for pod do { hangs "$pod" && ask "http://$pod:9153/" && hangs "$pod" && echo "$pod"; } & done; wait`;

async function lostPackets(host: Host, pods: readonly DnsPod[], read: ReadFact): Promise<readonly Problem[]> {
  const argv = asPod(['sh', '-c', fullPackets, 'full-packets', ...pods.map(({ address }) => address)]);
  const parse: Fact<readonly DnsPod[]>['parse'] = ({ stdout }) => pods.filter(({ address }) => stdout.split('\n').includes(address));
  const lost = await valueOrReason(read(host, { name: 'full-packets', argv, slow: true, parse }));
  return (typeof lost === 'string' ? [] : lost.slice(0, 1)).map(({ host: other }) => ({
    severity: 'error',
    check: 'pod-traffic',
    host: host.name,
    message: `only small packets pass between its pods and those on ${other.name}, so large requests hang`,
    remedy: 'give both nodes an MTU that the network between them carries: trivet exec -- ip link',
  }));
}

export function asPod(argv: readonly string[]): readonly string[] {
  return ['unshare', '--net', 'sh', '-c', shellProgram('components/pod-network/as-pod.sh', { cni: cniPath }), 'as-pod', ...argv];
}

async function dnsOf({ cluster, hosts, read }: CheckInput): Promise<{ pods: readonly DnsPod[]; service: readonly string[] }> {
  const [master] = masters({ ...cluster, hosts });
  const list = async <Item>(path: string) => {
    const found = master && (await valueOrReason(read(master, apiList<Item>(path))));
    return typeof found === 'object' && found.kind === 'listed' ? found.items : [];
  };
  const [slices, services, policies] = await Promise.all([
    list<EndpointSlice>(
      '/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices?labelSelector=kubernetes.io/service-name%3Dkube-dns',
    ),
    list<{ spec: { clusterIP: string } }>('/api/v1/namespaces/kube-system/services?fieldSelector=metadata.name%3Dkube-dns'),
    cluster.addons?.some(isTurnedOff) ? [] : list('/apis/networking.k8s.io/v1/namespaces/kube-system/networkpolicies'),
  ]);
  // They may admit only real pods.
  if (policies.length > 0) return { pods: [], service: [] };
  const ready = slices.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions?.ready);
  const pods = ready.flatMap(({ addresses: [address], nodeName }) => {
    const host = hosts.find(({ name }) => name === nodeName);
    return host === undefined || address === undefined ? [] : [{ address, host }];
  });
  // The Service leads to the pod of a dead node, too, until Kubernetes notices.
  return { pods, service: pods.length < ready.length ? [] : services.map(({ spec }) => spec.clusterIP) };
}

async function problemsOn(
  host: Host,
  pods: readonly DnsPod[],
  service: readonly string[],
  { cluster, read }: CheckInput,
): Promise<readonly Problem[]> {
  const outcomes = await valueOrReason(read(host, fromPod([...pods.map(({ address }) => address), ...service])));
  if (typeof outcomes === 'string') return [];
  if ('refusal' in outcomes) {
    const message = `pod traffic was not tested, because the CNI plugin failed: ${outcomes.refusal}`;
    return [
      {
        severity: 'warning',
        check: 'pod-traffic',
        host: host.name,
        message,
        remedy: 'see whether pods start there: journalctl -u kubelet -n 50',
      },
    ];
  }
  const outcomeOf = (address: string) => outcomes.find((one) => one.address === address)?.outcome;
  const common = { severity: 'error', check: 'pod-traffic', host: host.name } as const;
  const lost = pods.find(({ address }) => outcomeOf(address) === 'silent');
  if (lost !== undefined) {
    const remedy = (await read(host, tunnelPeers)).has(lost.host.internalAddress)
      ? `admit UDP port ${tunnelPort(cluster)} between the nodes, in their firewalls and security groups: it carries the tunnel ${tunnelDevice}. ${onVmware}`
      : `if the network drops packets with the addresses of pods, as clouds do, set spec.network.tunnel: always, admit UDP port ${tunnelPort(cluster)} between the nodes, and run trivet up; trivet doctor finds firewalls on the hosts`;
    return [{ ...common, message: `its pods do not reach those on ${lost.host.name} (${lost.address}, port 53)`, remedy, lasting: true }];
  }
  return service
    .filter((address) => (outcomeOf(address) ?? 'open') !== 'open')
    .map((address) => ({
      ...common,
      message: `its pods do not reach the Service of the DNS (${address}, port 53)`,
      remedy: `see why kube-proxy does not forward it: kubectl -n kube-system logs -l k8s-app=kube-proxy --prefix; on ${host.name}: sysctl net.bridge.bridge-nf-call-iptables`,
      lasting: true,
    }));
}

/** Empty on a node without the built-in network. */
function fromPod(addresses: readonly string[]): Fact<readonly Reach[] | { readonly refusal: string }> {
  const { name, argv, parse } = reachable(addresses.map((address) => ({ address, port: 53 })));
  return {
    name: `as-pod ${name}`,
    argv: asPod(argv),
    slow: true,
    parse: (result) =>
      result.code === 3 ? { refusal: /"msg": *"(.*)"/.exec(result.stderr)?.[1] ?? lastLine(result.stderr) } : parse(result),
  };
}
