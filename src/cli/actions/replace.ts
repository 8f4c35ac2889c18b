/** Implements trivet replace: another host, or the same one after a reinstallation, takes the place of one that leaves. */

import { clientUrl } from '../../components/etcd/etcd-config.ts';
import { etcdMembers } from '../../components/etcd/etcd-members.ts';
import { memberAccess } from '../../components/etcd/etcd-paths.ts';
import { hostsFile } from '../../components/host/hosts-file.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { type Cluster, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { planRemoval } from '../../operations/plan-removal.ts';
import { replace as operation, withBackup } from '../../operations/remove.ts';
import { stateOf } from '../../operations/skipped-hosts.ts';
import { up } from '../../operations/up.ts';
import { withCopiedHost, withoutAdopted, withoutHosts, withReplacedHost } from '../../spec/edit-hosts.ts';
import { changeCluster, type Prepared } from '../change-cluster.ts';
import { clusterFileOf, type FileChange, planFileChange, writeFileChange } from '../edit-cluster-file.ts';
import { quorumText } from '../quorum-text.ts';
import { keepingHosts, keepRemainingHosts, kubectlNote } from '../remaining-hosts.ts';
import { type ReplacingHost, refuseWithoutLine, replacingHost } from '../replacing-host.ts';
import { runPreflight } from '../run-preflight.ts';
import type { Session } from '../with-cluster.ts';
import { leavingLine, prepareRemoval, type RemoveOptions, remove } from './remove.ts';

/** `by`: as for replacingHost(). */
export async function replace(old: string, by: string | undefined, options: RemoveOptions): Promise<void> {
  const file = clusterFileOf(options);
  let change: FileChange | undefined;
  let joinsFirst = false;
  const edited = (what: string, edit: (text: string) => string | undefined) =>
    file === undefined ? undefined : planFileChange(file, what, edit);
  await changeCluster(options, {
    command: 'replace',
    bundle: true,
    prepare: async (session) => {
      const { cluster } = session;
      const joining = replacingHost(cluster.hosts, old, by);
      const { host, address } = joining;
      const read = factReader({ ...session, mode: 'apply' });
      const former = cluster.hosts.find(({ name }) => name === old);
      if (host.address !== former?.address && (await stateOf(host, read)) === 'unreachable') throw unreachable(host);
      if (address !== undefined) await refuseSameMachine(old, host, read);
      joinsFirst = host.name !== old && (await works(cluster, old, read));
      if (joinsFirst) {
        if (address !== undefined && host.address === former?.address) throw stillThere(former, host);
        change = await edited(`with ${host.name}`, (text) => (address === undefined ? text : withCopiedHost(text, old, address)));
        if (change === undefined && address !== undefined && former !== undefined) refuseWithoutLine(former, address, file);
        return prepareJoin(session, old, joining, read, options);
      }
      change = await edited(`with ${host.name} instead of ${old}`, (text) => {
        if (address !== undefined) return withReplacedHost(text, old, address);
        return host.name === old ? withoutAdopted(text, old) : withoutHosts(text, [old]);
      });
      return prepareReplacement(session, old, joining, read, options.drainTimeout);
    },
    report: async ({ cluster }, { seconds, skipped }) => {
      const written = change !== undefined && (await writeFileChange(change));
      if (!joinsFirst) await keepRemainingHosts(cluster, cluster.hosts, options);
      const line = written ? `${file} is up to date` : `now change the line of ${old} in ${file ?? 'your command line'}`;
      const note = [line, ...kubectlNote(cluster)].map((one) => `  ${one}\n`).join('');
      const what = joinsFirst ? `joined a host in place of ${old}` : `replaced ${old}`;
      return {
        text: `${cluster.name}: ${what} in ${seconds.toFixed(1)} s\n${note}`,
        json: { cluster: cluster.name, [joinsFirst ? 'joinedFor' : 'replaced']: old, seconds, skipped, fileChanged: written },
      };
    },
  });
  if (joinsFirst && !options.dryRun) await remove([old], { ...options, yes: true });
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

async function works(cluster: Cluster, name: string, read: ReadFact): Promise<boolean> {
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

/**
 * While the old host works, the new one joins first: the cluster never tolerates fewer failures than before. What would keep the old one from
 * leaving is found before anything is changed.
 */
async function prepareJoin(
  session: Session,
  old: string,
  { host, address }: ReplacingHost,
  read: ReadFact,
  { drainTimeout: drainSeconds, dryRun }: RemoveOptions,
): Promise<Prepared> {
  // An interrupted run has joined it, or the operator has named the wrong host.
  const isMember = await works(session.cluster, host.name, read);
  const first = isMember ? `${host.name} is in the cluster already, so no host joins` : `${host.name} (${host.address}) joins first`;
  if (isMember && dryRun) {
    const removal = await prepareRemoval(session, [old], drainSeconds);
    return { ...removal, explanation: `${first}\n${removal.explanation}` };
  }
  const { hosts } = session.cluster;
  const cluster = address === undefined ? session.cluster : { ...session.cluster, hosts: [...hosts, host] };
  const { quorum } = await planRemoval(cluster, { names: [old], drainSeconds, joining: [host], joinsFirst: true }, read);
  const checked = await runPreflight({ ...session, cluster }, up, read);
  refuseUnreachable(checked.cluster, host);
  return {
    ...checked,
    cluster: keepingHosts(checked.cluster, cluster.hosts),
    operation: up,
    explanation: `${first}; ${isMember ? '' : 'then '}${old} leaves, and is cleaned\n${quorum === undefined ? '' : quorumText(quorum)}`,
    question: isMember ? `Remove ${old} from the cluster ${cluster.name}?` : `Replace ${old} by ${host.name}?`,
    shows: 'explanation',
  };
}

async function prepareReplacement(
  session: Session,
  old: string,
  { host, address }: ReplacingHost,
  read: ReadFact,
  drainSeconds: number,
): Promise<Prepared> {
  const { hosts } = session.cluster;
  const { leaving, quorum } = await planRemoval(session.cluster, { names: [old], drainSeconds, joining: [host] }, read);
  if (host.name === old && address === undefined && leaving.some(({ state }) => state === 'unreachable')) {
    throw new Failure('CONNECTION_TIMEOUT', `${old} cannot be reached, so it cannot join again`, {
      host: old,
      remedy: `start it; or join another host in its place: trivet replace ${old} NAME=ADDRESS; or trivet remove ${old}`,
    });
  }
  const target = hosts.flatMap((one) => {
    if (one.name !== old) return [one];
    return address !== undefined || host.name === old ? [host] : [];
  });
  const checked = await runPreflight({ ...session, cluster: { ...session.cluster, hosts: target, leaving } }, operation, read);
  refuseUnreachable(checked.cluster, host);
  return {
    ...checked,
    cluster: keepingHosts(checked.cluster, target),
    operation: withBackup(
      operation,
      leaving.map((each) => each.host),
      [host],
    ),
    explanation: `${leaving.map(leavingLine).join('')}${host.name} (${host.address}) joins in its place${target.some((one) => leaving.some((gone) => gone.host.address === one.address)) ? '; those steps are planned once it has left' : ''}\n${quorum === undefined ? '' : quorumText(quorum)}`,
    question: `Replace ${old} by ${host.name === old ? `the host at ${host.address}` : host.name}?`,
    shows: 'explanation',
  };
}

/** Preflight skips a host that is off, and the old one would leave without a successor. */
function refuseUnreachable({ skipped = [] }: Cluster, host: Host): void {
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
