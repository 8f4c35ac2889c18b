/**
 * Reads the facts for preflight's checks from all hosts in parallel. A host that cannot be read is a problem; the others are still read.
 */

import { clientUrl } from '../../components/etcd/etcd-config.ts';
import { etcdMemberState } from '../../components/etcd/etcd-member-state.ts';
import { etcdMembers } from '../../components/etcd/etcd-members.ts';
import { memberAccess } from '../../components/etcd/etcd-paths.ts';
import { answersOnLink } from '../../components/host/answers-on-link.ts';
import { capacityWith, hostCapacity } from '../../components/host/capacity.ts';
import { hostClock } from '../../components/host/clock.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { endpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import { hostSettings } from '../../components/host/host-settings.ts';
import { hostsFile } from '../../components/host/hosts-file.ts';
import { hostIdentity } from '../../components/host/identity.ts';
import { hostKernel } from '../../components/host/kernel.ts';
import { hostListeners } from '../../components/host/listeners.ts';
import { hostNetwork } from '../../components/host/network.ts';
import { reachable } from '../../components/host/reachable.ts';
import { keepalivedFound } from '../../components/keepalived/keepalived-found.ts';
import { vrrpSeen } from '../../components/keepalived/vrrp-seen.ts';
import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { installedTools } from '../../components/tools/installed-tools.ts';
import type { CheckInput, Problem } from '../../model/check.ts';
import { type Cluster, masters, rejoins } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { type Failure, isHostFailure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { endpointSeen } from './endpoint-seen.ts';
import { enoughTries } from './judge-endpoint.ts';
import { listeningPorts } from './listening-ports.ts';
import { neededPorts } from './needed-ports.ts';
import { belongs, type ClockReading, hasOwnAddress, hasVip, isNode, type Survey, type SurveyedHost } from './survey.ts';

interface GatherInput extends CheckInput {
  readonly now: () => number;
  /**
   * The cluster is running already: the network is not probed (VRRP, the VIP), and of its hosts only what may have changed is read.
   * New hosts are surveyed in full.
   */
  readonly existing: boolean;
}

/** A host that cannot be reached is a problem; only an interruption or a defect is thrown. */
export async function gatherSurvey({ now = Date.now, ...rest }: CheckInput): Promise<Survey> {
  const input: GatherInput = { ...rest, now, existing: await isUp(rest) };
  const { cluster, hosts } = input;
  const unreadable: Problem[] = [];
  const reads = new Map(hosts.map((host) => [host, reader(input, host, unreadable)]));
  const readOf = (host: Host) => reads.get(host) ?? reader(input, host, unreadable);
  const identities = new Map(hosts.map((host) => [host, readOf(host)(hostIdentity)]));
  const probesNetwork = !input.existing && (hasVip(cluster) || hasOwnAddress(cluster));
  const [surveyedHosts, vrrp, vipAnswer] = await Promise.all([
    Promise.all(hosts.map((host) => surveyed(input, host, readOf(host), identities.get(host)))),
    probesNetwork ? listenForVrrp(cluster, identities, readOf) : undefined,
    probesNetwork ? probeVip(cluster, identities, readOf) : undefined,
  ]);
  return { cluster, hosts: surveyedHosts.filter((surveyed) => surveyed !== undefined), vrrp, vipAnswer, unreadable };
}

/** Requests what gatherSurvey() reads of every host, so that it is known by then. With a batching reader, this takes no time of its own. */
export function requestSurvey({ hosts, read }: Pick<CheckInput, 'hosts' | 'read'>): void {
  const facts = (host: Host): readonly Fact<unknown>[] => [
    hostIdentity,
    installedTools,
    clusterTraces,
    hostCapacity,
    hostNetwork,
    endpointAsBuilt(host.internalAddress),
  ];
  // Failures are reported by the checks, which read the same facts.
  void Promise.allSettled(hosts.flatMap((host) => facts(host).map((fact) => read(host, fact))));
}

/** Whether kubeadm has completed on every control-plane node. */
async function isUp({ cluster, hosts, read }: CheckInput): Promise<boolean> {
  const states = await Promise.allSettled(
    masters(cluster)
      .filter((host) => hosts.includes(host))
      .map((host) => read(host, kubernetesState)),
  );
  return states.every((state) => state.status === 'fulfilled' && state.value.completed);
}

type Read = <T>(fact: Fact<T>) => Promise<T | undefined>;

/** Reports only the first failure of each host: the others mostly have the same cause. */
function reader({ read }: GatherInput, host: Host, findings: Problem[]): Read {
  let failed = false;
  return async (fact) => {
    try {
      return await read(host, fact);
    } catch (error) {
      if (!isHostFailure(error)) throw error;
      if (!failed) findings.push(unreadable(host, error));
      failed = true;
      return undefined;
    }
  };
}

function unreadable(host: Host, failure: Failure): Problem {
  return {
    severity: 'error',
    host: host.name,
    check: failure.code === 'SUDO' ? 'sudo' : 'reachable',
    // The same for all hosts with the same cause, so that they are listed together.
    message: failure.message.replace(/^cannot connect to [^ ]+ \(.+?, port \d+, user .+?\): /, 'cannot connect by SSH: '),
    remedy: failure.remedy ?? `ssh -p ${host.ssh.port} ${host.ssh.user}@${host.address} shows the reason`,
    code: failure.code,
  };
}

async function surveyed(
  input: GatherInput,
  host: Host,
  read: Read,
  identity: Promise<SurveyedHost['identity'] | undefined> | undefined,
): Promise<SurveyedHost | undefined> {
  const { cluster, existing } = input;
  const known = await identity;
  if (known === undefined) return undefined;
  const traces = read(clusterTraces).then((found) => (found && isMember(cluster, host) ? { ...found, ...membership(cluster) } : found));
  const member = readEtcd(cluster, host, read);
  const readUnlessKnown = async <T>(fact: Fact<T>) => (existing && belongs(cluster, await traces) ? undefined : read(fact));
  const { resolvConf } = cluster.kubernetes.kubeadm.kubelet;
  const [tools, clock, capacity, network, kernel, listeners, hosts, reach, settings, keepalived, built, endpoint] = await Promise.all([
    rejoins(cluster, host) ? undefined : read(installedTools),
    readClock(input.now, read),
    isNode(host) && cluster.directories && !belongs(cluster, await traces) ? read(capacityWith(cluster.directories)) : read(hostCapacity),
    read(hostNetwork),
    readUnlessKnown(hostKernel),
    readUnlessKnown(hostListeners(listeningPorts(cluster, host).map(({ port }) => port))),
    readUnlessKnown(hostsFile),
    readUnlessKnown(reachable(neededPorts(cluster, host))),
    readUnlessKnown(hostSettings(typeof resolvConf === 'string' ? resolvConf : '')),
    cluster.scheme.vipHosts(cluster).includes(host) ? readUnlessKnown(keepalivedFound) : undefined,
    read(endpointAsBuilt(host.internalAddress)),
    cluster.scheme.address.kind === 'user' && isNode(host)
      ? read(endpointSeen({ ...cluster.endpoint, tries: enoughTries(cluster) }))
      : undefined,
  ]);
  return {
    host,
    identity: known,
    tools,
    clock,
    capacity,
    network,
    kernel,
    listeners,
    traces: await traces,
    ...(await member),
    hostsFile: hosts,
    reach,
    settings,
    keepalived,
    built,
    endpoint,
  };
}

/** An adopted host has no record of its cluster. One that is replaced has lost the marker, but not its files. */
function isMember({ leaving = [] }: Cluster, { adopted, address }: Host): boolean {
  return adopted === true || leaving.some(({ host }) => host.adopted === true && host.address === address);
}

function membership({ name }: Cluster) {
  return { hasReceipt: true, clusterName: name };
}

/** For hosts of external etcd. Lists the members only where one may run. */
async function readEtcd(cluster: Cluster, host: Host, read: Read): Promise<Pick<SurveyedHost, 'etcdState' | 'etcdMembers'>> {
  if (cluster.etcd.name !== 'hosted' || !host.roles.includes('etcd')) return {};
  const etcdState = await read(etcdMemberState);
  if (etcdState === undefined || etcdState.data.length === 0) return { etcdState };
  return { etcdState, etcdMembers: await read(etcdMembers(memberAccess([clientUrl(host)]))) };
}

export async function readClock(now: () => number, read: Read): Promise<ClockReading | undefined> {
  const before = now();
  const there = await read(hostClock);
  const after = now();
  return there === undefined ? undefined : { offsetMs: there - (before + after) / 2, uncertaintyMs: (after - before) / 2 };
}

async function listenForVrrp(cluster: Cluster, ready: Ready, readOf: (host: Host) => Read): Promise<Survey['vrrp']> {
  const host = await firstReady(ready, (candidate) => cluster.scheme.vipHosts(cluster).includes(candidate));
  return host && { from: host.name, adverts: await readOf(host)(vrrpSeen(host.internalAddress)) };
}

/** Preferably from a host that never holds the VIP. */
async function probeVip(cluster: Cluster, ready: Ready, readOf: (host: Host) => Read): Promise<Survey['vipAnswer']> {
  const host =
    (await firstReady(ready, (candidate) => !cluster.scheme.vipHosts(cluster).includes(candidate))) ??
    (await firstReady(ready, () => true));
  const known = cluster.hosts.map((other) => other.internalAddress);
  return host && { from: host.name, answer: await readOf(host)(answersOnLink(cluster.endpoint.address, known)) };
}

type Ready = ReadonlyMap<Host, Promise<unknown>>;

/** The first host that answers; undefined when none does. */
async function firstReady(ready: Ready, wanted: (host: Host) => boolean): Promise<Host | undefined> {
  const candidates = [...ready].filter(([host]) => wanted(host));
  const answered = candidates.map(async ([host, identity]) =>
    (await identity) === undefined ? Promise.reject(new Error(host.name)) : host,
  );
  return Promise.any(answered).catch(() => undefined);
}
