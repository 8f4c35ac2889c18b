/** Decides what `trivet replace` does: another host, or the same one after a reinstallation, takes the place of one that leaves. */

import { clientUrl } from '../../components/etcd/etcd-config.ts';
import { etcdMembers } from '../../components/etcd/etcd-members.ts';
import { memberAccess } from '../../components/etcd/etcd-paths.ts';
import { hostsFile } from '../../components/host/hosts-file.ts';
import { type Cluster, cleanedHosts, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { withInheritance } from '../../model/host-extras.ts';
import type { MembershipChange } from '../../model/membership.ts';
import { quote } from '../../model/quote.ts';
import type { Site } from '../decision.ts';
import { reloaded } from '../decision.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { runPreflight } from '../preflight/run-preflight.ts';
import { reportKept } from '../reset/phases.ts';
import { stateOf } from '../skipped-hosts.ts';
import { up } from '../up/stages.ts';
import { decideRemove, keepingHosts, proposeRemove, type RemoveOutcome } from './decide-remove.ts';
import { onlyCopies } from './only-copies.ts';
import { planRemoval } from './plan-removal.ts';
import { type ReplacingHost, replacingHost } from './replacing-host.ts';
import { replace, withBackup } from './stages.ts';

export interface ReplaceRequest {
  readonly old: string;
  /** As for replacingHost(). */
  readonly by: string | undefined;
  readonly drainSeconds: number;
  /** If the new host is a member already, decides the removal of the old one, which is all that is left to show. */
  readonly dryRun?: boolean | undefined;
}

export interface ReplaceOutcome extends ReplacingHost {
  readonly kind: 'replace';
  /**
   * leaves-first: this run does both. joins-first: the old host works, so this run only joins the new one, and the cluster never tolerates
   * fewer failures than before; a removal follows. has-joined: the same, but the new one is a member already.
   */
  readonly order: 'leaves-first' | 'joins-first' | 'has-joined';
  readonly quorum: MembershipChange | undefined;
  /** For refuseOnlyCopies(). */
  readonly volumes: readonly string[];
}

type Replacing = Guarded<ReplaceOutcome, RemoveOutcome>;

export const decideReplace = guarded(proposeReplace);

export async function proposeReplace(given: Site, request: ReplaceRequest, read: ReadFact): Promise<Replacing> {
  const { cluster } = given;
  const { old, by } = request;
  const joining = replacingHost(cluster.hosts, old, by);
  const { host, address } = joining;
  const site = { ...given, cluster: withInheritance(cluster, old, host) };
  const former = cluster.hosts.find(({ name }) => name === old);
  if (host.address !== former?.address && (await stateOf(host, read)) === 'unreachable') throw unreachable(host);
  if (address !== undefined) await refuseSameMachine(old, host, read);
  if (host.name === old || !(await works(cluster, old, read))) return leaveFirst(site, request, joining, read);
  if (address !== undefined && host.address === former?.address) throw stillThere(former, host);
  return joinFirst(site, request, joining, read);
}

/** What would keep the old host from leaving is found before anything is changed. */
async function joinFirst(site: Site, request: ReplaceRequest, joining: ReplacingHost, read: ReadFact): Promise<Replacing> {
  const { old, drainSeconds, dryRun } = request;
  const { host, address } = joining;
  // An interrupted run has joined it, or the operator has named the wrong host.
  const order = (await works(site.cluster, host.name, read)) ? 'has-joined' : 'joins-first';
  if (order === 'has-joined' && dryRun) {
    const removal = await proposeRemove(site, { names: [old], drainSeconds }, read);
    return {
      ...removal,
      outcome: { ...joining, kind: 'replace', order, quorum: removal.outcome.quorum, volumes: removal.outcome.volumes },
    };
  }
  const cluster = address === undefined ? site.cluster : { ...site.cluster, hosts: [...site.cluster.hosts, host] };
  const { quorum, leaving } = await planRemoval(cluster, { names: [old], drainSeconds, joining: [host], joinsFirst: true }, read);
  const checked = await runPreflight({ ...site, cluster }, up, read);
  refuseSkipped(checked.cluster, host);
  return {
    ...checked,
    cluster: keepingHosts(checked.cluster, cluster.hosts),
    operation: up,
    leavingNext: leaving,
    next: async (then) => decideRemove(await reloaded(then), { names: [old], drainSeconds }),
    command: commandOf(request),
    outcome: { ...joining, kind: 'replace', order, quorum, volumes: await onlyCopies(site.cluster, leaving, read) },
  };
}

async function leaveFirst(site: Site, request: ReplaceRequest, joining: ReplacingHost, read: ReadFact): Promise<Replacing> {
  const { old, drainSeconds } = request;
  const { host, address } = joining;
  const { leaving, quorum } = await planRemoval(site.cluster, { names: [old], drainSeconds, joining: [host] }, read);
  if (host.name === old && address === undefined && leaving.some(({ state }) => state === 'unreachable')) {
    throw new Failure('CONNECTION_TIMEOUT', `${old} cannot be reached, so it cannot join again`, {
      host: old,
      remedy: `start it; or join another host in its place: trivet replace ${old} NAME=ADDRESS; or trivet remove ${old}`,
    });
  }
  const target = site.cluster.hosts.flatMap((one) => {
    if (one.name !== old) return [one];
    return address !== undefined || host.name === old ? [host] : [];
  });
  const checked = await runPreflight({ ...site, cluster: { ...site.cluster, hosts: target, leaving } }, replace, read);
  refuseSkipped(checked.cluster, host);
  await reportKept(site, cleanedHosts(leaving), read);
  const gone = leaving.map((each) => each.host);
  const isSameMachine = leaving.every((one) => one.state === 'serving' && one.host.address === host.address);
  const volumes = isSameMachine ? [] : await onlyCopies(site.cluster, leaving, read);
  return {
    ...checked,
    cluster: keepingHosts(checked.cluster, target),
    operation: withBackup(replace, gone, [host]),
    command: commandOf(request),
    outcome: { ...joining, kind: 'replace', order: 'leaves-first', quorum, volumes },
  };
}

function commandOf({ old, by }: ReplaceRequest): string {
  return quote(['trivet', 'replace', old, ...(by === undefined ? [] : [by])]);
}

/** Refuses a new address of the old host: the same host would be cleaned and set up at once. Its /etc/hosts has the old host, but not the new address. */
async function refuseSameMachine(old: string, host: Host, read: ReadFact): Promise<void> {
  if (typeof (await stateOf(host, read)) !== 'object') return;
  const known = (await read(host, hostsFile)).filter(({ ours }) => ours);
  if (!known.some(({ names }) => names.includes(old)) || known.some(({ address }) => address === host.internalAddress)) return;
  throw new Failure('USAGE', `${host.address} is another address of a host that is in the cluster already`, {
    host: host.name,
    remedy: `if ${old} itself has a new address: trivet renumber ${old} ${host.address}`,
  });
}

/** Whether the host has joined, and its member of etcd answers. */
export async function works(cluster: Cluster, name: string, read: ReadFact): Promise<boolean> {
  const host = cluster.hosts.find((one) => one.name === name);
  const state = host === undefined ? undefined : await stateOf(host, read);
  if (host === undefined || typeof state !== 'object' || (nodes(cluster).includes(host) && !state.completed)) return false;
  const access =
    cluster.etcd.name === 'hosted' && host.roles.includes('etcd')
      ? memberAccess([clientUrl(host)])
      : cluster.etcd.name === 'stacked' && host.roles.includes('master')
        ? cluster.etcd.access(cluster, host)
        : undefined;
  if (access === undefined) return state.completed;
  // While its member is down, etcd accepts no new one.
  return (await read(host, etcdMembers(access))).length > 0;
}

/** Preflight skips a host that is off, and the old one would leave without a successor. */
function refuseSkipped({ skipped = [] }: Cluster, host: Host): void {
  if (skipped.some(({ name, address }) => host.name === name && host.address === address)) throw unreachable(host);
}

function stillThere({ name, address }: Host, by: Host): Failure {
  return new Failure('USAGE', `the host at ${address} is still ${name}, and it works`, {
    host: name,
    remedy: `if another machine gets this address, start it first; to rename this one: trivet remove ${name}, then join it as ${by.name}=${address}`,
  });
}

function unreachable({ name, address }: Host): Failure {
  return new Failure('CONNECTION_TIMEOUT', `${name} (${address}) cannot be reached, so it cannot take the place of another host`, {
    host: name,
    remedy: 'start it, or correct its address; then run the same command again',
  });
}
