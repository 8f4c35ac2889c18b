/** Reads the current state of a running cluster from its hosts, and through them from the API and etcd. */

import { type BalancerHealth, balancerHealth } from '../components/balancer/balancer-health.ts';
import { type HostCertificates, hostCertificates } from '../components/certificates/host-certificates.ts';
import { etcdView, type MemberDetail } from '../components/etcd/etcd-members.ts';
import { careHealth } from '../components/trivet-care/care-health.ts';
import type { CheckInput } from '../model/check.ts';
import { type Cluster, etcdHosts, masters } from '../model/cluster.ts';
import type { Fact } from '../model/fact.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { apiserverView, type NodeDetail } from './apiserver-view.ts';
import { type HostHealth, hostHealth } from './host-health.ts';
import type { LeaderLease } from './leader-leases.ts';

export interface ClusterFacts {
  /** By host name: its health, or why it cannot be reached. Hosts that were not to be checked are absent. */
  readonly hosts: ReadonlyMap<string, HostHealth | string>;
  /** By host name: the remedy for a host that runs, but whose SSH key has changed. */
  readonly keyRemedies?: ReadonlyMap<string, string>;
  /** Empty when no apiserver lists them. */
  readonly nodes: readonly NodeDetail[];
  /** Why an apiserver that works has not listed the nodes. */
  readonly busy?: string | undefined;
  /** Empty when no member answers. */
  readonly members: readonly MemberDetail[];
  readonly leaders: readonly LeaderLease[];
  /** By host name; absent without a balancer, or if the host cannot be reached. */
  readonly balancers: ReadonlyMap<string, BalancerHealth>;
  /** By host name; absent if the host cannot be reached. */
  readonly certificates?: ReadonlyMap<string, HostCertificates>;
}

/** With a batching reader, a healthy cluster costs one round trip. */
export async function clusterFacts({ cluster, hosts, read }: CheckInput): Promise<ClusterFacts> {
  const checked = new Set(hosts);
  const among = (wanted: readonly Host[]) => wanted.filter((host) => checked.has(host));
  const controlPlane = among(masters(cluster));
  const health = new Map<string, HostHealth | string>();
  const balancers = new Map<string, BalancerHealth>();
  const certificates = new Map<string, HostCertificates>();
  const keyRemedies = new Map<string, string>();
  const each = among(cluster.hosts).map(async (host) => {
    const balancer = cluster.scheme.balancer === 'trivet-care' ? careHealth(cluster) : balancerHealth;
    const noteRemedy = (error: unknown): never => {
      if (error instanceof Failure && error.code === 'HOST_KEY_CHANGED' && error.remedy) keyRemedies.set(host.name, error.remedy);
      throw error;
    };
    const [seen, balancing, certified] = await Promise.all([
      valueOrReason(read(host, hostHealth(host.internalAddress, cluster.endpoint)).catch(noteRemedy)),
      hasBalancer(cluster, host) ? valueOrReason(read(host, balancer)) : undefined,
      valueOrReason(read(host, hostCertificates(cluster, host))),
    ]);
    health.set(host.name, seen);
    if (balancing !== undefined && typeof balancing !== 'string') balancers.set(host.name, balancing);
    if (typeof certified !== 'string') certificates.set(host.name, certified);
  });
  const ask = async <T>(host: Host, fact: Fact<T>) => valueOrReason(read(host, fact));
  const [views, etcd] = await Promise.all([
    fromOneOrAll(
      controlPlane,
      (host) => ask(host, apiserverView(host.internalAddress)),
      ({ nodes, leaders }) => nodes.length > 0 && leaders.length > 0,
    ),
    fromOneOrAll(
      // Another host than for the apiservers, which has less to do.
      [...new Set([...controlPlane, ...among(etcdHosts(cluster))])].toReversed(),
      (host) => ask(host, etcdView(cluster.etcd.access(cluster, host))),
      // A member that was isolated or restored alone may know only itself.
      (members) => members.length === cluster.etcd.members(cluster) && members.every(({ healthy }) => healthy),
    ),
    ...each,
  ]);
  return {
    hosts: health,
    keyRemedies,
    nodes: views.find(({ nodes }) => nodes.length > 0)?.nodes ?? [],
    busy: views.find(({ busy }) => busy !== undefined)?.busy,
    members: fullest(etcd),
    leaders: views.find(({ leaders }) => leaders.length > 0)?.leaders ?? [],
    balancers,
    certificates,
  };
}

/** Also true for a balancer that has no port because it works in the kernel. */
export function hasBalancer({ scheme, ...cluster }: Cluster, host: Host): boolean {
  return scheme.ports(cluster, host).length > 0 || (scheme.nodeLocal && scheme.hosts(cluster).includes(host));
}

/** What each host would report alike if all is well: asks the first, and the others only if its answer is not complete. */
async function fromOneOrAll<T extends object>(
  hosts: readonly Host[],
  ask: (host: Host) => Promise<T | string>,
  isComplete: (answer: T) => boolean,
): Promise<readonly T[]> {
  const [first, ...others] = hosts;
  if (first === undefined) return [];
  const answer = await ask(first);
  const all = typeof answer !== 'string' && isComplete(answer) ? [answer] : [answer, ...(await Promise.all(others.map(ask)))];
  return all.filter((each) => typeof each !== 'string');
}

/** The list of the host that reaches most members: an isolated one considers the others dead. */
function fullest(lists: readonly (readonly MemberDetail[])[]): readonly MemberDetail[] {
  const reached = (members: readonly MemberDetail[]) => members.filter(({ healthy }) => healthy).length;
  return lists.reduce<readonly MemberDetail[]>((best, list) => (best.length === 0 || reached(list) > reached(best) ? list : best), []);
}

export async function valueOrReason<T>(reading: Promise<T>): Promise<T | string> {
  try {
    return await reading;
  } catch (error) {
    if (error instanceof Failure && error.code !== 'INTERRUPTED') return error.message;
    throw error;
  }
}
