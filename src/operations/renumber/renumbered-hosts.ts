/** Finds hosts whose address has changed in the cluster file: they leave the cluster, and join again with the new one. */

import { type DrainEffects, removalEffects, turnEffects } from '../../components/drain/drain-effects.ts';
import { etcdMemberState } from '../../components/etcd/etcd-member-state.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { hostsFile } from '../../components/host/hosts-file.ts';
import { hostNetwork } from '../../components/host/network.ts';
import { machineId } from '../../components/host/removal-record.ts';
import { configuredSource } from '../../components/keepalived/vrrp-peers.ts';
import { type LivingCluster, livingCluster } from '../../components/nodes/living-cluster.ts';
import type { Problem } from '../../model/check.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { planRemoval } from '../members/plan-removal.ts';
import type { ReturningHost } from '../members/returning-hosts.ts';
import { stateOf } from '../skipped-hosts.ts';
import { type MovedHost, renumberingProblems } from './renumbering-problems.ts';

export interface Renumbering {
  /** For this run: hosts whose turn comes later have their former internal address. */
  readonly cluster: Cluster;
  /** The hosts of this run, with their former internal address. Empty: no address has changed. */
  readonly hosts: readonly ReturningHost[];
  /** Why the run must not begin. */
  readonly problems: readonly Problem[];
  /** Names of the hosts that further runs renumber. */
  readonly later: readonly string[];
  /** What those runs destroy: the operator is asked only once. */
  readonly destroys?: readonly string[];
  /** The hosts of this run that still have their former address, with it: m1 (192.0.2.11). */
  readonly twofold: readonly string[];
}

/**
 * Hosts that have lost their former address are cut off from the others already, so they all go first. The others follow one by one: each
 * keeps serving until its turn. Throws what planRemoval() throws, and QUORUM_LOST if no control-plane node has its former address.
 */
export async function renumberedHosts(cluster: Cluster, drainSeconds: number, read: ReadFact): Promise<Renumbering> {
  const { moved, living } = await movedHosts(cluster, read);
  if (living === undefined || moved.length === 0) return { cluster, hosts: [], problems: [], later: [], twofold: [] };
  const cutOff = moved.filter(({ hasFormer }) => !hasFormer);
  const now = cutOff.length > 0 ? cutOff : moved.slice(0, 1);
  const later = moved.filter((one) => !now.includes(one));
  const names = now.map(({ host }) => host.name);
  const asKnown = withFormerAddresses(cluster, moved);
  const forThisRun = withFormerAddresses(cluster, later);
  const rest = {
    cluster: forThisRun,
    later: later.map(({ host }) => host.name),
    twofold: now.flatMap(({ host, former, hasFormer }) => (hasFormer ? [`${host.name} (${former})`] : [])),
  };
  const problems = await renumberingProblems({ cluster: forThisRun, living, moved: now, read });
  if (problems.length > 0) return { ...rest, hosts: [], problems };
  const joining = now.map(({ host }) => host);
  const { leaving } = await planRemoval(asKnown, { names, drainSeconds, joining }, read);
  const hosts = leaving.map((one) => {
    const { host, former, hasFormer } = now.find((each) => each.host.name === one.host.name) ?? fail(one.host);
    // Nobody reaches the pods of a host that is cut off, and its kubelet may not confirm that they have ended.
    const seconds = hasFormer ? one.drainSeconds : 0;
    return { ...one, drainSeconds: seconds, reason: `has the new address ${host.internalAddress} instead of ${former}` };
  });
  const effects = await laterEffects(asKnown, rest.later, drainSeconds, read);
  // A budget may be used up only because a host is cut off, which this run repairs.
  return { ...rest, hosts, destroys: effects.destroys, problems: cutOff.length > 0 ? [] : effects.problems };
}

/** Each of these hosts is cleaned, and drained on its own. */
async function laterEffects(cluster: Cluster, names: readonly string[], drainSeconds: number, read: ReadFact): Promise<DrainEffects> {
  if (names.length === 0) return { destroys: [], problems: [] };
  const leaving = cluster.hosts.flatMap((host) => (names.includes(host.name) ? [{ host, state: 'serving', drainSeconds } as const] : []));
  const [{ destroys }, { problems }] = await Promise.all([
    removalEffects({ ...cluster, leaving }, leaving, read),
    turnEffects(cluster, ({ metadata }) => names.includes(metadata.name), drainSeconds, read),
  ]);
  return { destroys, problems: problems.filter(({ severity }) => severity === 'error') };
}

function fail({ name }: Host): never {
  throw new Failure('INTERNAL', `${name} leaves the cluster, but its address has not changed`);
}

function withFormerAddresses(cluster: Cluster, moved: readonly MovedHost[]): Cluster {
  const hosts = cluster.hosts.map((host) => {
    const former = moved.find((one) => one.host === host)?.former;
    return former === undefined ? host : { ...host, internalAddress: former };
  });
  return { ...cluster, hosts };
}

/** `living` is undefined in a new cluster, and while the API does not answer for another reason. */
async function movedHosts(
  cluster: Cluster,
  read: ReadFact,
): Promise<{ readonly moved: readonly MovedHost[]; readonly living: LivingCluster | undefined }> {
  const states = await Promise.all(cluster.hosts.map(async (host) => ({ host, state: await stateOf(host, read) })));
  if (!states.some(({ state }) => typeof state === 'object' && state.completed)) return { moved: [], living: undefined };
  const reached = { ...cluster, skipped: states.filter(({ state }) => typeof state !== 'object').map(({ host }) => host) };
  const living = (await livingCluster(reached, read)) ?? (await livingAtFormerAddresses(reached, read));
  if (living === undefined) return { moved: [], living };
  // An adopted host cannot join again: trivet did not install its software. The check cluster-members reports it.
  const known = await Promise.all(
    reachableHosts(reached, reached.hosts).map(async (host) => ({ host, former: await knownAddress(living, cluster, host, read) })),
  );
  const changed = known.flatMap(({ host, former }) =>
    host.adopted || former === undefined || former === host.internalAddress ? [] : [{ host, former }],
  );
  const found = await Promise.all(
    changed.map(async ({ host, former }) => {
      if (!(await isSameMachine(cluster, living, host, read))) return [];
      return [{ host, former, hasFormer: (await read(host, hostNetwork)).addresses.includes(former) }];
    }),
  );
  return { moved: found.flat(), living };
}

async function knownAddress({ nodes, members }: LivingCluster, cluster: Cluster, host: Host, read: ReadFact): Promise<string | undefined> {
  const { name, roles } = host;
  const node = nodes.find((one) => one.name === name);
  // Its peers accept adverts from this address only.
  if (roles.includes('lb') && node === undefined) return read(host, configuredSource);
  if (node !== undefined || cluster.etcd.name !== 'hosted' || !roles.includes('etcd')) return node?.internalAddress;
  const member = members.find((one) => one.name === name);
  return member === undefined ? undefined : new URL(member.peerUrl ?? member.clientUrl).hostname;
}

/** Another machine at the new address takes the place of the host, which is a replacement. Members of etcd have no machine id. */
async function isSameMachine(cluster: Cluster, living: LivingCluster, host: Host, read: ReadFact): Promise<boolean> {
  const node = living.nodes.find(({ name }) => name === host.name);
  if (node !== undefined) return node.machineId !== undefined && node.machineId === (await read(host, machineId));
  if (host.roles.includes('lb')) return (await read(host, clusterTraces)).clusterName === cluster.name;
  const [{ data }, { hasReceipt, clusterName }] = await Promise.all([read(host, etcdMemberState), read(host, clusterTraces)]);
  return data.includes('member') && hasReceipt && clusterName === cluster.name;
}

/**
 * If all control-plane nodes have new addresses in the file, their apiservers only have certificates for the former ones, which trivet has
 * written to /etc/hosts.
 */
async function livingAtFormerAddresses(cluster: Cluster, read: ReadFact): Promise<LivingCluster | undefined> {
  const control = reachableHosts(cluster, masters(cluster)).filter(({ adopted }) => !adopted);
  const found = await Promise.all(
    control.map(async (host): Promise<readonly MovedHost[]> => {
      const own = (await read(host, hostsFile)).find(({ ours, names }) => ours && names.includes(host.name));
      if (own === undefined || own.address === host.internalAddress) return [];
      return [{ host, former: own.address, hasFormer: (await read(host, hostNetwork)).addresses.includes(own.address) }];
    }),
  );
  const moved = found.flat();
  if (moved.length === 0) return undefined;
  const living = await livingCluster(withFormerAddresses(cluster, moved), read);
  if (living !== undefined) return living;
  const without = moved.filter(({ hasFormer }) => !hasFormer);
  // For another reason: preflight reports it.
  if (without.length === 0) return undefined;
  const list = without.map(({ host, former }) => `${host.name} (${former})`).join(', ');
  throw new Failure('QUORUM_LOST', `the control plane stopped when these hosts lost their former addresses: ${list}`, {
    remedy:
      'add the former address to each of them, beside the new one: ip address add ADDRESS/PREFIX dev INTERFACE. Once the API answers (trivet status), run the same command again',
  });
}
