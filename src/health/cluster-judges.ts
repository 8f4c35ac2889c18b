/** The health checks of a running cluster, as pure functions of the facts. */

import { certificateProblems } from '../components/certificates/judge-certificates.ts';
import { missingFileProblems } from '../components/certificates/needed-files.ts';
import { alarmProblems } from '../components/etcd/etcd-alarms.ts';
import { absenceProblem } from '../components/host/maintenance-record.ts';
import { kernelStateUnit } from '../components/kernel-state/kernel-state.ts';
import { missingStateProblems } from '../components/kernel-state/missing-state.ts';
import { busyRemedy, slowEtcdRemedy } from '../components/kubeadm/api-list.ts';
import type { Judge, Problem } from '../model/check.ts';
import { type Cluster, masters, nodes } from '../model/cluster.ts';
import type { Host } from '../model/host.ts';
import { serves } from '../model/serves.ts';
import { backupProblems } from './backup-problems.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import { reasonIn } from './crashes.ts';
import { restoreKernelState, runUnit } from './doctor/fixes.ts';
import type { HostHealth } from './host-health.ts';
import { memberProblems } from './member-problems.ts';
import { nodeServiceProblems, stopped } from './stopped-services.ts';

export type Observed = ClusterFacts & { readonly cluster: Cluster };

/** By the name of the check, in the order in which problems are reported. */
export const clusterJudges: Readonly<Record<string, Judge<Observed>>> = {
  maintenance: ({ hosts, nodes: known }) => {
    const marked = new Set(known.flatMap(({ name, maintenance }) => (maintenance ? [name] : [])));
    return [...hosts]
      .flatMap(([name, health]) => {
        const state = typeof health === 'string' ? undefined : health.absence;
        return state !== undefined || marked.has(name) ? [absenceProblem(name, state)] : [];
      })
      .toSorted((one, other) => String(one.host).localeCompare(String(other.host)));
  },

  reachable: ({ cluster, hosts, nodes: known, keyRemedies }) =>
    cluster.hosts.flatMap((host) => {
      const reason = hosts.get(host.name);
      if (typeof reason !== 'string') return [];
      const remedy = `check its power, its network and the login: ssh ${host.ssh.port === 22 ? '' : `-p ${host.ssh.port} `}${host.ssh.user}@${host.address}`;
      // The address and the login of a node that only the API names are a guess.
      const guessed = host.adopted === true && known.some(({ name, ready }) => name === host.name && ready);
      if (guessed) return [{ ...error('reachable', host, `not checked: ${reason}`, remedy), severity: 'warning' }];
      const gone = isBlind(hosts) ? '' : `; if it is gone for good: trivet replace ${host.name} ADDRESS, or trivet remove ${host.name}`;
      return [error('reachable', host, `unreachable: ${reason}`, keyRemedies?.get(host.name) ?? `${remedy}${gone}`)];
    }),

  nodes: ({ cluster, hosts, nodes: known, busy }) => {
    const checked = nodes(cluster).filter(({ name }) => hosts.has(name));
    if (known.length === 0 && busy !== undefined) {
      return [{ severity: 'error', check: 'nodes', message: `the nodes were not checked: ${busy}`, remedy: busyRemedy }];
    }
    if (known.length === 0 && checked.length > 0) {
      const remedy = unlessBlind(hosts, 'fix the apiservers and etcd first');
      return [{ severity: 'error', check: 'nodes', message: 'no apiserver lists the nodes', remedy }];
    }
    return checked.flatMap((host) => {
      const node = known.find(({ name }) => name === host.name);
      if (node === undefined) return [error('nodes', host, 'not a node of the cluster', 'trivet up joins it')];
      const remedy = typeof hosts.get(host.name) === 'string' ? `make ${host.name} reachable first` : `kubectl describe node ${host.name}`;
      const why = node.complaint === undefined ? '' : `: ${reasonIn(node.complaint)}`;
      const lacksNetwork = why.includes('cni ') && cluster.network.podNetwork.kind === 'builtin';
      return node.ready
        ? []
        : [error('nodes', host, `the node is NotReady${why}`, lacksNetwork ? 'trivet up restores its pod network' : remedy)];
    });
  },

  // Kubernetes reports a dead kubelet only after 40 s.
  services: ({ cluster, hosts, nodes: known }) =>
    healthOf(nodes(cluster), hosts).flatMap(({ host, health }) => {
      // Adopted hosts may have another container runtime.
      const { runtimeVersion = 'containerd' } = known.find(({ name }) => name === host.name) ?? {};
      return nodeServiceProblems(host, health, runtimeVersion.startsWith('containerd'));
    }),

  'kernel-state': ({ cluster, hosts }) =>
    healthOf(cluster.hosts, hosts).flatMap(({ host, health }) =>
      nodes(cluster).includes(host) || cluster.scheme.hosts(cluster).includes(host) ? kernelProblems(host, health) : [],
    ),

  apiservers: ({ cluster, hosts }) =>
    healthOf(masters(cluster), hosts).flatMap(({ host, health: { apiserver } }) =>
      serves(apiserver)
        ? []
        : [
            error(
              'apiservers',
              host,
              `the apiserver is not ready (${apiserver === 0 ? 'no answer' : `HTTP ${apiserver}`})`,
              `on that host: journalctl -u kubelet; curl -k 'https://${host.internalAddress}:6443/readyz?verbose'`,
            ),
          ],
    ),

  // An apiserver keeps its caches when its etcd, which had founded an empty cluster, gets the real data again.
  'same-data': ({ cluster, hosts }) => {
    const serving = healthOf(masters(cluster), hosts).filter(({ health }) => serves(health.apiserver) && health.servesSince);
    const [oldest] = serving.map(({ health }) => health.servesSince).sort();
    return serving
      .filter(({ health }) => health.servesSince !== oldest)
      .map(({ host, health }) =>
        error(
          'same-data',
          host,
          `the apiserver serves another cluster than the others: one from ${health.servesSince}, not from ${oldest}`,
          `on that host: pkill -x kube-apiserver; if that does not help: trivet replace ${host.name}`,
        ),
      );
  },

  // The others do the work, so this is no error: after a fault they restart for some minutes.
  controllers: ({ cluster, hosts }) =>
    healthOf(masters(cluster), hosts).flatMap(({ host: { name }, health }) =>
      Object.entries(serves(health.apiserver) ? (health.controllers ?? {}) : {}).flatMap(([component, answers]): readonly Problem[] =>
        answers
          ? []
          : [
              {
                severity: 'warning',
                check: 'controllers',
                host: name,
                message: `${component} is not running`,
                remedy: `kubectl -n kube-system describe pod ${component}-${name}`,
              },
            ],
      ),
    ),

  'virtual-ip': ({ cluster, hosts }) => {
    const { address } = cluster.endpoint;
    const candidates = healthOf(cluster.scheme.vipHosts(cluster), hosts);
    // The gate before a host leaves that one out, and it may be the holder.
    const complete = cluster.scheme.vipHosts(cluster).every(({ name }) => hosts.has(name) || isSkipped(cluster, name));
    const holders = healthOf(cluster.hosts, hosts).flatMap(({ host, health }) => (health.holdsVip ? [host.name] : []));
    const problem = (message: string, remedy: string): readonly Problem[] => [{ severity: 'error', check: 'virtual-ip', message, remedy }];
    return [
      ...(candidates.length === 0 || holders.length === 1 || (holders.length === 0 && !complete)
        ? []
        : holders.length === 0
          ? problem(
              `no host holds the virtual IP ${address}`,
              'on each host that may hold it: journalctl -u trivet-vip-watch -u keepalived',
            )
          : problem(
              `${holders.join(' and ')} all hold the virtual IP ${address}`,
              'check that VRRP (IP protocol 112) passes between these hosts',
            ).map((split) => ({ ...split, lasting: true }))),
      ...candidates.flatMap(({ host, health }) => stopped(host, 'keepalived', health.keepalived)),
    ];
  },

  endpoint: ({ cluster, hosts }) =>
    healthOf(nodes(cluster), hosts).flatMap(({ host, health }) =>
      serves(health.endpoint)
        ? []
        : [
            error(
              'endpoint',
              host,
              `no answer from the endpoint ${cluster.endpoint.address}:${cluster.endpoint.port}`,
              cluster.scheme.endpointHint,
            ),
          ],
    ),

  balancers: ({ cluster, hosts, balancers }) => {
    const controlPlane = masters(cluster).map(({ name }) => name);
    // A dead apiserver is reported by its own check.
    const serving = new Set(healthOf(masters(cluster), hosts).flatMap(({ host, health }) => (serves(health.apiserver) ? [host.name] : [])));
    return cluster.hosts.flatMap((host) => {
      const balancer = balancers.get(host.name);
      if (balancer === undefined) return [];
      const problem = (message: string) => error('balancers', host, message, `on that host: journalctl -u trivet-balancer -u trivet-care`);
      if (balancer.unit !== 'active') return [problem(`the load balancer is not running (${balancer.unit || 'no such unit'})`)];
      if (balancer.backends === undefined) return [];
      const known = balancer.backends.map(({ name }) => name);
      const missing = controlPlane.filter((name) => !known.includes(name));
      const extra = known.filter((name) => !controlPlane.includes(name));
      const unused = balancer.backends.filter(({ name, state }) => state !== 'UP' && serving.has(name));
      const down = unused.map(({ name }) => name);
      // It uses others meanwhile, and holds one back that went down several times within a minute.
      const settling = balancer.backends.some(({ state }) => state === 'UP') && unused.every(({ sinceSeconds }) => sinceSeconds < 60);
      return [
        ...(missing.length === 0 ? [] : [problem(`the load balancer does not know ${missing.join(', ')}`)]),
        ...(extra.length === 0
          ? []
          : [problem(`the load balancer still has ${extra.join(', ')}, not a control-plane node in the cluster file`)]),
        ...(down.length === 0
          ? []
          : [{ ...problem(`the load balancer considers ${down.join(', ')} down, but the apiserver there serves`), settling }]),
      ];
    });
  },

  etcd: ({ cluster, hosts, members, nodes: known, busy }) => {
    const expected = cluster.etcd.members(cluster);
    const problem = (message: string, remedy: string): Problem => ({ severity: 'error', check: 'etcd', message, remedy });
    // memberProblems() reports a member that has never started.
    const named = members.filter(({ name }) => name !== '');
    if (members.length === 0) {
      const isUsed = known.length > 0 || busy !== undefined;
      const remedy = isUsed ? slowEtcdRemedy : unlessBlind(hosts, 'start a majority of its hosts; if their data are lost: trivet restore');
      return [problem(`etcd: no member answers (${expected} expected)`, remedy)];
    }
    return [
      ...alarmProblems(cluster, members),
      ...named.flatMap(({ name, healthy }) =>
        healthy
          ? []
          : [
              problem(
                `etcd member ${name} does not answer`,
                typeof hosts.get(name) === 'string' ? `bring ${name} back, or replace it` : `check etcd on ${name}`,
              ),
            ],
      ),
      ...named.flatMap(({ name, learner }) =>
        learner ? [problem(`etcd member ${name} is still a learner`, 'trivet up completes its join')] : [],
      ),
      ...(cluster.etcd.name === 'stacked'
        ? memberProblems(masters(cluster), members)
        : members.length === expected
          ? []
          : [
              problem(
                `etcd has ${members.length} members, and the cluster file has ${expected}`,
                'trivet up joins missing hosts; trivet remove NAME removes one that left for good',
              ),
            ]),
    ];
  },

  certificates: ({ certificates = new Map() }) => [...certificates].flatMap(([host, seen]) => certificateProblems(host, seen)),
  'missing-files': ({ cluster, certificates = new Map() }) => missingFileProblems(cluster, certificates),
  backups: ({ cluster, hosts }) => backupProblems(cluster.backup, healthOf(masters(cluster), hosts)),

  leaders: ({ leaders }) =>
    leaders
      .filter(({ current }) => !current)
      .map(({ of }) => ({
        severity: 'error',
        check: 'leaders',
        message: `no ${of} is the leader: its lease has expired`,
        remedy: `kubectl -n kube-system get pods -l component=${of}`,
      })),
};

function kernelProblems(host: Host, { kernel }: HostHealth): readonly Problem[] {
  // An adopted host has the unit only if the scheme puts something into its kernel.
  if (host.adopted && kernel.unit === 'absent') return [];
  const fix = kernel.missing.length > 0 ? restoreKernelState : runUnit(kernelStateUnit);
  return missingStateProblems(host.name, kernel).map((problem) => (problem.severity === 'error' ? { ...problem, fix } : problem));
}

function isSkipped({ skipped = [] }: Cluster, host: string): boolean {
  return skipped.some(({ name }) => name === host);
}

/** Only the hosts that answered. */
export function healthOf(
  wanted: readonly Host[],
  hosts: ClusterFacts['hosts'],
): readonly { readonly host: Host; readonly health: HostHealth }[] {
  return wanted.flatMap((host) => {
    const health = hosts.get(host.name);
    return health === undefined || typeof health === 'string' ? [] : [{ host, health }];
  });
}

function error(check: string, host: Host, message: string, remedy: string): Problem {
  return { severity: 'error', check, host: host.name, message, remedy };
}

/** A computer that reaches no host knows nothing about the cluster. */
function isBlind(hosts: Observed['hosts']): boolean {
  return [...hosts.values()].every((health) => typeof health === 'string');
}

function unlessBlind(hosts: Observed['hosts'], remedy: string): string {
  return isBlind(hosts) ? 'make the hosts reachable first: the cluster itself may be healthy' : remedy;
}
