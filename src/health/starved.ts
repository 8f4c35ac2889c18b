/** Check: names a host that lacks CPU time, memory or its disk, and what takes them. */

import { shellProgram } from '../components/shell-program.ts';
import type { Check, Problem } from '../model/check.ts';
import { type Cluster, nodes } from '../model/cluster.ts';
import type { Fact } from '../model/fact.ts';
import type { Host } from '../model/host.ts';
import { valueOrReason } from './cluster-facts.ts';

/** Not among the checks of gates: on a busy host, it measures for 0.3 s. */
export const starved: Check = {
  name: 'starved',
  run: async ({ cluster, hosts, read }) => {
    const found = await Promise.all(nodes({ ...cluster, hosts }).map((host) => valueOrReason(read(host, takers(cluster, host)))));
    return found.flatMap((problems) => (typeof problems === 'string' ? [] : problems));
  },
};

export function takers({ kubernetes }: Cluster, { name, roles, internalAddress }: Host): Fact<readonly Problem[]> {
  const logs = String(kubernetes.kubeadm.kubelet.podLogsDir ?? '/var/log/pods');
  const program = shellProgram('health/starved.sh', { address: roles.includes('master') ? internalAddress : '', logs });
  return {
    name: 'starved',
    argv: ['sh', '-c', program],
    parse: ({ stdout }) => findings(stdout).map((found) => ({ severity: 'warning', check: 'starved', host: name, ...found })),
  };
}

type Finding = Pick<Problem, 'message' | 'remedy'>;

interface Taker {
  /** `the pod shop/web-1`, or a unit of systemd. */
  readonly name: string;
  readonly amount: number;
}

function findings(stdout: string): readonly Finding[] {
  const lacks = (what: string): boolean => stdout.includes(`lacks ${what}\n`);
  const [head = '', first = '', second = ''] = stdout.split(/^time /m);
  const seconds = Math.max(0.1, (Number.parseInt(second, 10) - Number.parseInt(first, 10)) / 100);
  const rates = (file: RegExp): ReadonlyMap<string, number> => {
    const before = amounts(first, file);
    return new Map([...amounts(second, file)].map(([group, now]) => [group, (now - (before.get(group) ?? now)) / seconds]));
  };
  const cpu = rates(/^cpu/);
  const [busiest, writing, eating] = [cpu, rates(/io/), amounts(head, /^memory/)].map((groups) => largest(groups, head));
  const sum = (all: readonly Taker[] = []): number => all.reduce((total, { amount }) => total + amount, 0);
  const all = cpu.get('.') ?? 0;
  // Below a tenth of a core, the time goes to something outside this host, as in a container.
  const isUsers = ({ name }: Taker): boolean => !name.startsWith('the pod kube-system/');
  const spinning = sum(busiest) >= Math.max(0.1, all / 2) ? busiest : largest(restless(cpu, first, second), head).filter(isUsers);
  const megabytes = (bytes: number): number => Math.round(bytes / 2 ** 20);
  return [
    // A pod that gets next to nothing is a victim.
    ...(lacks('cpu') && sum(spinning) > all / 200
      ? [finding('CPU time', spinning, (cores) => `${Math.min(100, Math.round((100 * cores) / Math.max(all, cores)))} % of it`, 'cpu')]
      : []),
    ...(lacks('disk') && sum(writing) >= 2 ** 23 ? [finding('disk bandwidth', writing, (bytes) => `${megabytes(bytes)} MiB/s`)] : []),
    ...(lacks('memory') && sum(eating) > 0 ? [finding('memory', eating, (bytes) => `${megabytes(bytes)} MiB`, 'memory')] : []),
    ...floods(first),
  ];
}

/** The pods with a thread that was runnable in both samples. They take all that they get, which is little where the control plane comes first. */
function restless(cpu: ReadonlyMap<string, number>, first: string, second: string): ReadonlyMap<string, number> {
  const pods = [...second.matchAll(/^\S+\/cgroup:(pod\S+)$/gm)].flatMap(([line, pod = '']) => (first.includes(line) ? [pod] : []));
  return new Map([...cpu].filter(([group]) => pods.some((pod) => group.includes(pod))));
}

function finding(what: string, takers: readonly Taker[] = [], shown: (amount: number) => string, limit?: string): Finding {
  const [, namespace, pod] = /^the pod (.*)\/(.*)/.exec(takers[0]?.name ?? '') ?? [];
  const change =
    limit === undefined ? 'move it to another node, or its data to another disk' : `give it a ${limit} limit, or move it to another node`;
  return {
    message: `lacks ${what}: ${takers.map(({ name, amount }) => `${name} takes ${shown(amount)}`).join(', and ')}`,
    remedy: pod === undefined ? 'on that host: systemd-cgtop' : `${change}: kubectl -n ${namespace} describe pod ${pod}`,
  };
}

/** By cgroup: seconds of CPU time, or bytes. */
function amounts(text: string, file: RegExp): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const [, group = '', name = '', content = ''] of text.matchAll(/^(\S+)\/([a-z_.]+):(.*)$/gm)) {
    if (!file.test(name)) continue;
    const unit = { 'cpu.stat': 1e-6, 'cpuacct.usage': 1e-9 }[name] ?? 1;
    const numbers = content.matchAll(name === 'io.stat' ? /\b[rw]bytes=(\d+)/g : /^(?:usage_usec )?(\d+)$/g);
    for (const [, digits] of numbers) found.set(group, (found.get(group) ?? 0) + Number(digits) * unit);
  }
  return found;
}

/** The largest taker, and the next if it takes a quarter as much. The static pods of kube-system are the starved ones. */
function largest(groups: ReadonlyMap<string, number>, head: string): readonly Taker[] {
  const pods = new Map(
    Array.from(head.matchAll(/^pod ([^_]+)_([^_]+)_(\S+)$/gm), ([, namespace, name, uid = '']) => [uid, { namespace, name }]),
  );
  const named = [...groups].flatMap(([group, amount]): readonly Taker[] => {
    if (!group.startsWith('kubepods')) return group === '.' ? [] : [{ name: group.replace(/.*\//, ''), amount }];
    const uid = /pod([\da-f_-]{32,36})(\.slice)?$/.exec(group)?.[1]?.replaceAll('_', '-') ?? '';
    const pod = pods.get(uid);
    if (pod === undefined || (pod.namespace === 'kube-system' && !uid.includes('-'))) return [];
    return [{ name: `the pod ${pod.namespace}/${pod.name}`, amount }];
  });
  const sorted = named.toSorted((one, other) => other.amount - one.amount).slice(0, 2);
  return sorted.filter(({ amount }) => amount > 0 && amount * 4 >= (sorted[0]?.amount ?? 0));
}

/** Kubernetes' own clients list many things at once when they start. */
function floods(text: string): readonly Finding[] {
  const [columns = [], ...rows] = Array.from(text.matchAll(/^request (.*)$/gm), ([, line = '']) =>
    line.split(',').map((cell) => cell.trim()),
  );
  const users = rows.flatMap((row) => (row[columns.indexOf('Verb')] === 'list' ? (row[columns.indexOf('UserName')] ?? []) : []));
  return [...Map.groupBy(users, (user) => user)].flatMap(([user, { length }]) =>
    length < 8 || /^system:(apiserver|kube-|node:)/.test(user)
      ? []
      : [
          {
            message: `its apiserver is flooded: ${user} has ${length} list requests open`,
            remedy:
              'stop that client, or let it watch instead. To see its requests: kubectl get --raw "/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1"',
          },
        ],
  );
}
