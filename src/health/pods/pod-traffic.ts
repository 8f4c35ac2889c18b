/** Check: on every node of the built-in pod network, a pod reaches the DNS pods of other nodes, and their Service, and resolves names. */

import { isTurnedOff } from '../../addons/network-policy/network-policy.ts';
import { cniPath } from '../../components/host/cluster-traces.ts';
import { type Reach, reachable } from '../../components/host/reachable.ts';
import { apiList } from '../../components/kubeadm/api-list.ts';
import { onVmware, tunnelDevice, tunnelPeers, tunnelPort } from '../../components/pod-network/tunnel.ts';
import { shellProgram } from '../../components/shell-program.ts';
import type { EndpointSlice } from '../../model/api-objects.ts';
import type { Check, CheckInput, Problem } from '../../model/check.ts';
import { isAdopted, masters, nodes } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { quote } from '../../model/quote.ts';
import { lastLine } from '../../model/text.ts';
import { valueOrReason } from '../cluster-facts.ts';
import { refusalProblem } from './cni-refusal.ts';
import { type Answer, hostResolves, nameAnswers, type Question } from './name-answers.ts';
import { dnsLogs, nameProblems } from './pod-names.ts';

interface DnsPod {
  readonly address: string;
  readonly host: Host;
}

/** Reports nothing about hosts or an API that do not answer: other checks do. */
const traffic = (depth: 'connections' | 'names' | 'packets'): Check => ({
  name: 'pod-traffic',
  run: async (input) => {
    const { cluster, hosts, read } = input;
    const isBuiltin = cluster.network.podNetwork.kind === 'builtin' && !isAdopted(cluster);
    // doctor knows more about that.
    if (!isBuiltin) return depth === 'names' && (await dnsOf(input)).isDown ? [noDns] : [];
    const present = nodes({ ...cluster, hosts });
    const ofEach = async <T>(fact: Fact<T>) =>
      new Map(await Promise.all(present.map(async (host) => [host, await valueOrReason(read(host, fact))] as const)));
    const [tunnels, online] = await Promise.all([ofEach(tunnelPeers), depth === 'connections' ? undefined : ofEach(hostResolves)]);
    const answering = present.filter((host) => typeof tunnels.get(host) === 'object');
    const { pods, service, isDown } = await dnsOf({ ...input, hosts: answering });
    if (pods.length === 0) return depth === 'names' && isDown ? [noDns] : [];
    const found = answering.map(async (host) => {
      const others = pods.filter((pod) => pod.host !== host).slice(0, 3);
      const isOnline = online?.get(host) === true;
      const questions = [
        ...(depth === 'connections' ? [] : service).map((server) => ({
          server,
          name: `kubernetes.default.svc.${cluster.network.dnsDomain}`,
        })),
        ...(isOnline ? [...pods.filter((pod) => pod.host === host), ...others] : []).map(({ address }) => ({ server: address, name: '' })),
      ];
      const problems = await problemsOn(host, others, service, questions, input);
      return depth === 'packets' && problems.length === 0 && others.length > 0 ? lostPackets(host, others, read) : problems;
    });
    // All nodes find the same fault of the DNS.
    return [...new Map((await Promise.all(found)).flat().map((one) => [`${one.host} ${one.message}`, one])).values()];
  },
});

export const podTraffic: Check = traffic('connections');

export const podTrafficAndNames: Check = traffic('names');

/** Also with packets of the full size. */
export const podTrafficInFull: Check = traffic('packets');

const noDns: Problem = {
  severity: 'error',
  check: 'pod-names',
  message: "no pod of the cluster's DNS is ready",
  remedy: `kubectl -n kube-system get deployments,daemonsets,pods -l k8s-app=kube-dns; ${dnsLogs}`,
};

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

interface Dns {
  readonly pods: readonly DnsPod[];
  readonly service: readonly string[];
  readonly isDown: boolean;
}

async function dnsOf({ cluster, hosts, read }: CheckInput): Promise<Dns> {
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
  const ready = slices.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions?.ready);
  const isDown = slices.length > 0 && ready.length === 0;
  // They may admit only real pods.
  if (policies.length > 0) return { pods: [], service: [], isDown };
  const pods = ready.flatMap(({ addresses: [address], nodeName }) => {
    const host = hosts.find(({ name }) => name === nodeName);
    return host === undefined || address === undefined ? [] : [{ address, host }];
  });
  // The Service leads to the pod of a dead node, too, until Kubernetes notices.
  return { pods, service: pods.length < ready.length ? [] : services.map(({ spec }) => spec.clusterIP), isDown };
}

async function problemsOn(
  host: Host,
  pods: readonly DnsPod[],
  service: readonly string[],
  questions: readonly Question[],
  input: CheckInput,
): Promise<readonly Problem[]> {
  const { cluster, read } = input;
  const seen = await valueOrReason(read(host, fromPod([...pods.map(({ address }) => address), ...service], questions)));
  if (typeof seen === 'string') return [];
  if ('refusal' in seen) return [await refusalProblem(host, seen.refusal, read)];
  const { outcomes, answers } = seen;
  const outcomeOf = (address: string) => outcomes.find((one) => one.address === address)?.outcome;
  const common = { severity: 'error', check: 'pod-traffic', host: host.name } as const;
  const lost = pods.find(({ address }) => outcomeOf(address) === 'silent');
  if (lost !== undefined) {
    const remedy = (await read(host, tunnelPeers)).has(lost.host.internalAddress)
      ? `admit UDP port ${tunnelPort(cluster)} between the nodes, in their firewalls and security groups: it carries the tunnel ${tunnelDevice}. ${onVmware}`
      : `if the network drops packets with the addresses of pods, as clouds do, set spec.network.tunnel: always, admit UDP port ${tunnelPort(cluster)} between the nodes, and run trivet up; trivet doctor finds firewalls on the hosts`;
    return [{ ...common, message: `its pods do not reach those on ${lost.host.name} (${lost.address}, port 53)`, remedy, lasting: true }];
  }
  const closed = service.filter((address) => (outcomeOf(address) ?? 'open') !== 'open');
  // A pod that refuses connections is restarting.
  const isUp = ({ server }: Question) => outcomeOf(server) !== 'refused';
  if (closed.length === 0) return nameProblems(host, answers.filter(isUp), input);
  return closed.map((address) => ({
    ...common,
    message: `its pods do not reach the Service of the DNS (${address}, port 53)`,
    remedy: `see why kube-proxy does not forward it: kubectl -n kube-system logs -l k8s-app=kube-proxy --prefix; on ${host.name}: sysctl net.bridge.bridge-nf-call-iptables`,
    lasting: true,
  }));
}

type Seen = { readonly outcomes: readonly Reach[]; readonly answers: readonly Answer[] } | { readonly refusal: string };

/** Empty on a node without the built-in network. */
function fromPod(addresses: readonly string[], questions: readonly Question[]): Fact<Seen> {
  const [reach, names] = [reachable(addresses.map((address) => ({ address, port: 53 }))), nameAnswers(questions)];
  return {
    name: `as-pod ${reach.name} ${names.name}`,
    argv: asPod(questions.length === 0 ? reach.argv : ['sh', '-c', `${quote(reach.argv)} & ${quote(names.argv)}; wait`]),
    slow: true,
    parse: (result) =>
      result.code === 3
        ? { refusal: /"msg": *"(.*)"/.exec(result.stderr)?.[1]?.replaceAll('\\"', '') ?? lastLine(result.stderr) }
        : { outcomes: reach.parse(result), answers: names.parse(result) },
  };
}
