/** Decides which unreachable hosts an operation can skip. */

import { membersSeenBy } from '../components/etcd/members-seen-by.ts';
import { clusterTraces } from '../components/host/cluster-traces.ts';
import { type KubernetesState, kubernetesState } from '../components/kubeadm/kubernetes-state.ts';
import { etcdTopology } from '../health/preflight/checks/etcd-topology.ts';
import type { Problem } from '../model/check.ts';
import { type Cluster, masters } from '../model/cluster.ts';
import type { ReadFact } from '../model/fact.ts';
import { isHostFailure, isUnreachable } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import type { Operation } from '../model/operation.ts';
import { majority, quorumOf } from '../model/quorum.ts';
import { expiredOnControlPlane } from './expired-on-control-plane.ts';
import { lostQuorum } from './lost-quorum.ts';

export interface SkippedHosts {
  readonly skipped: readonly Host[];
  /** Why the operation cannot start without them. */
  readonly problems: readonly Problem[];
}

/**
 * Skips no host in a new cluster: the unreachable one might be where the cluster was created. Does not skip a host that rejects the login
 * (key, password, sudo) either: preflight reports it.
 */
export async function skippedHosts(cluster: Cluster, { needs }: Pick<Operation, 'needs'>, read: ReadFact): Promise<SkippedHosts> {
  const hosts = await Promise.all(cluster.hosts.map(async (host) => ({ host, state: await stateOf(host, read) })));
  const skipped = hosts.filter(({ state }) => state === 'unreachable').map(({ host }) => host);
  const complete = hosts.filter(({ state }) => typeof state === 'object' && state.completed).map(({ host }) => host);
  const control = masters(cluster).filter((host) => complete.includes(host));
  if (needs === 'every-host' || control.length === 0) return { skipped: [], problems: [] };
  // Where the cluster file looks for etcd, a healthy cluster of another topology has no members and no data.
  const traced = await Promise.all(control.map(async (host) => ({ host, traces: await read(host, clusterTraces) })));
  const topology = etcdTopology({ cluster, hosts: traced });
  if (topology.length > 0) return { skipped, problems: topology };
  if (skipped.length === 0) {
    const isRefused = hosts.some(({ state }) => state === 'refused');
    return { skipped, problems: isRefused ? [] : await lostQuorum(cluster, control, read) };
  }
  const problems = [...tooFew(cluster, skipped), ...(await withoutQuorum({ ...cluster, skipped }, control, read))];
  if (problems.length > 0) return { skipped, problems };
  const joining = await joiningEndpoint(cluster, skipped, complete, read);
  return { skipped, problems: strangersToSkipped(cluster, skipped, joining) };
}

/** Reads how much of Kubernetes is on a host; refused: it rejects the login. */
export async function stateOf(host: Host, read: ReadFact): Promise<KubernetesState | 'unreachable' | 'refused'> {
  try {
    return await read(host, kubernetesState);
  } catch (error) {
    if (isUnreachable(error)) return 'unreachable';
    if (isHostFailure(error)) return 'refused';
    throw error;
  }
}

function tooFew(cluster: Cluster, skipped: readonly Host[]): readonly Problem[] {
  const all = masters(cluster);
  const off = all.filter((host) => skipped.includes(host));
  const left = all.length - off.length;
  const needed = majority(all.length);
  if (left >= needed) return [];
  // Their members of a stacked etcd are gone with them, and only a restore replaces its quorum.
  const withoutThem =
    cluster.etcd.name === 'stacked'
      ? `trivet restore ${off.map(({ name }) => `--lost ${name}`).join(' ')} (docs/backup.md)`
      : `trivet remove ${off.map(({ name }) => name).join(' ')}`;
  return [
    problem(
      'control-plane-majority',
      `${left} of ${all.length} control-plane nodes can be reached; ${needed} are needed`,
      `start one of ${names(off)}; if they are gone for good: ${withoutThem}`,
    ),
  ];
}

async function withoutQuorum(cluster: Cluster, control: readonly Host[], read: ReadFact): Promise<readonly Problem[]> {
  // An etcd that the user manages has its own preflight check.
  if (cluster.etcd.name === 'foreign') return [];
  const { holds, healthy, voters, quorum } = quorumOf(await membersSeenBy(cluster, control, read));
  if (holds) return [];
  const expired = await expiredOnControlPlane(cluster, read);
  if (expired.length > 0) return expired;
  const message =
    voters === 0
      ? `no etcd member can be reached from ${names(control)}`
      : `${healthy} of ${voters} voting etcd members are healthy; the quorum is ${quorum}`;
  return [
    problem(
      'etcd-quorum',
      message,
      'start enough members for the quorum; trivet status lists them. If their data are lost: trivet restore',
    ),
  ];
}

/** Returns the hosts that are about to join the control plane or the possible VIP holders. */
async function joiningEndpoint(
  cluster: Cluster,
  skipped: readonly Host[],
  complete: readonly Host[],
  read: ReadFact,
): Promise<readonly Host[]> {
  const control = masters(cluster);
  const among = [...new Set([...control, ...cluster.scheme.vipHosts(cluster)])].filter((host) => !skipped.includes(host));
  const joins = await Promise.all(
    among.map(async (host) => (control.includes(host) ? !complete.includes(host) : !(await read(host, clusterTraces)).hasReceipt)),
  );
  return among.filter((_, index) => joins[index]);
}

/** A skipped host would boot without the new one as a peer, and both could claim the VIP. */
function strangersToSkipped(cluster: Cluster, skipped: readonly Host[], joining: readonly Host[]): readonly Problem[] {
  const peers = [...new Set([...masters(cluster), ...cluster.scheme.vipHosts(cluster)])];
  const unaware = skipped.filter((host) => peers.includes(host));
  if (joining.length === 0 || unaware.length === 0) return [];
  return [
    problem(
      'joining-control-plane',
      `${names(joining)} cannot join the control plane while ${names(unaware)} cannot be reached: its hosts must be configured as peers`,
      `start ${names(unaware)} first; if gone for good: ${wayOut(cluster, unaware)}. Workers can join in the meantime`,
    ),
  ];
}

/** Of several dead hosts, none can be replaced: the new one would join while the others are members. */
function wayOut({ leaving = [] }: Cluster, dead: readonly Host[]): string {
  const list = dead.map(({ name }) => name).join(' ');
  const isOnly = dead.length === 1 && !leaving.some(({ state }) => state === 'unreachable');
  return `trivet remove ${list}${isOnly ? `, or trivet replace ${list} NAME=ADDRESS` : ''}`;
}

function names(hosts: readonly Host[]): string {
  return hosts.map((host) => host.name).join(', ');
}

function problem(check: string, message: string, remedy: string): Problem {
  return { severity: 'error', check, message, remedy };
}
