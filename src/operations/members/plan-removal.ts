/** Decides whether hosts can leave a running cluster, and what that means for etcd's quorum. */

import { recordedMove } from '../../components/endpoint-move/move-record.ts';
import { type EtcdMember, memberAt } from '../../components/etcd/etcd-members.ts';
import { vipBalancers } from '../../components/fencing/balancer-fencing.ts';
import { hostClock } from '../../components/host/clock.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { clusterMembers, controlPlaneLabel } from '../../components/nodes/cluster-members.ts';
import { type LivingCluster, livingCluster } from '../../components/nodes/living-cluster.ts';
import { formatFindings } from '../../health/preflight/format-findings.ts';
import { type Cluster, etcdHosts, type LeavingHost, masters, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host, Role } from '../../model/host.ts';
import type { MembershipChange } from '../../model/membership.ts';
import { unknownHost } from '../../model/unknown-host.ts';
import { expiredOnControlPlane } from '../expired-on-control-plane.ts';
import { refuseOtherCluster } from '../guard/file-fits.ts';
import { readEach } from '../read-each.ts';
import { refuseUnreachableCluster } from '../refuse-unreachable-cluster.ts';
import { stateOf } from '../skipped-hosts.ts';
import { refuseRunningHosts } from './refuse-running-hosts.ts';
import { refuseSilentBalancers } from './refuse-silent-balancers.ts';
import { refuseWrongMachines } from './refuse-wrong-machines.ts';
import { lastControlPlane, lastMember, lostRemedy, newVoters, safeMembership } from './safe-membership.ts';

export interface RemovalRequest {
  /** Names in the cluster file, of nodes or of etcd members. */
  readonly names: readonly string[];
  readonly drainSeconds: number;
  /** Hosts that take their place. Default: none. */
  readonly joining?: readonly Host[];
  /** They join while the others still serve: the cluster is that of all of them. Default: they join afterwards. */
  readonly joinsFirst?: boolean;
}

export interface Removal {
  /** The cluster without the leaving hosts and without those that have not joined yet; `leaving` and `skipped` are set. */
  readonly cluster: Cluster;
  readonly leaving: readonly LeavingHost[];
  /** undefined: no member of etcd leaves. */
  readonly quorum: MembershipChange | undefined;
  /** The endpoint is being moved: only hosts that are off leave, and the move updates the others. */
  readonly moving: boolean;
}

/** Throws USAGE, PREFLIGHT, FOREIGN_CLUSTER, UNSAFE_REMOVAL or QUORUM_LOST, each with the way out. */
export async function planRemoval(cluster: Cluster, request: RemovalRequest, read: ReadFact): Promise<Removal> {
  const { names, drainSeconds, joining = [], joinsFirst = false } = request;
  const listed = names.flatMap((name) => cluster.hosts.filter((host) => host.name === name));
  const others = cluster.hosts.filter((host) => !listed.includes(host));
  const { found: reached } = await readEach(cluster.hosts, (host) => read(host, kubernetesState));
  const skipped = others.filter((host) => !reached.has(host));
  if (reached.size === 0) await refuseUnreachableCluster(cluster, read);
  const running = { ...cluster, hosts: [...reached.keys()] };
  await refuseOtherCluster(running, read);
  const moving = (await recordedMove(running, read)) !== undefined;
  if (moving && (joining.length > 0 || listed.length < names.length || listed.some((host) => reached.has(host)))) throw whileMoving();
  const staying = { ...cluster, hosts: others, skipped };
  if (masters(staying).length === 0) throw lastControlPlane(cluster, names);
  if (cluster.etcd.name === 'hosted' && etcdHosts(staying).length === 0) throw lastMember(names.join(' and '));
  const living = await livingCluster(joinsFirst ? { ...cluster, skipped } : staying, read);
  if (living === undefined)
    throw (await mayHaveControlPlane(staying, read)) ? await withoutAnswer(staying, read) : lastControlPlane(cluster, names);
  const found = names.map((name) => listed.find((host) => host.name === name) ?? unlisted(cluster, living, name));
  const leaving = await Promise.all(found.map((host) => stateOfLeaving({ cluster, host, drainSeconds, master: living.master }, read)));
  await refuseWrongMachines(cluster, living.nodes, leaving, read);
  refuseControlPlaneLoss(cluster, living, found, joining);
  refuseEndpointLoss(cluster, found);
  await refuseRunningHosts({ cluster: staying, members: living.members, leaving }, read);
  await refuseSilentBalancers({ ...staying, hosts: others.filter((host) => !found.includes(host)) }, leaving, read);
  const rest = others.filter((host) => !found.includes(host));
  const joined = await Promise.all(rest.map(async (host) => skipped.includes(host) || (await hasJoined(cluster, living, host, read))));
  const result = { ...cluster, hosts: rest.filter((_, index) => joined[index]), skipped, leaving };
  await refuseStrangers(
    { ...result, hosts: [...rest, ...joining.filter(({ name }) => !rest.some((host) => host.name === name))] },
    rest,
    read,
  );
  return { cluster: result, leaving, quorum: quorumWithout(cluster, living.members, found, request), moving };
}

/** The steps for the hosts that stay would treat one of the two endpoints as a leftover. A dead host must go first: a move needs every host. */
function whileMoving(): Failure {
  return new Failure('PREFLIGHT', 'the endpoint of this cluster is being moved, or its former endpoint is kept; nothing was changed', {
    remedy:
      'complete it: trivet endpoint move, or trivet endpoint retire; or go back: trivet endpoint rollback. If a host is gone for good: trivet remove HOST works while it is off',
  });
}

/** False if the other control-plane nodes have not joined yet. */
async function mayHaveControlPlane(cluster: Cluster, read: ReadFact): Promise<boolean> {
  const states = masters(cluster).map(async (host) => cluster.skipped?.includes(host) || (await read(host, kubernetesState)).completed);
  return (await Promise.all(states)).some(Boolean);
}

/** A node or member whose line is not in the cluster file any more. Its SSH settings are those of the first host. */
function unlisted(cluster: Cluster, { nodes: known, members }: LivingCluster, name: string): Host {
  const node = known.find((one) => one.name === name);
  const member = members.find((one) => one.name === name);
  const address = node?.internalAddress ?? (member === undefined ? undefined : new URL(member.clientUrl).hostname);
  const [first] = cluster.hosts;
  if (node !== undefined && address === undefined) {
    throw new Failure('USAGE', `the node ${name} is not in the cluster file and has no address, so trivet has no host to clean`, {
      remedy: `to delete only the node: kubectl delete node ${name}`,
    });
  }
  if (address === undefined || first === undefined) {
    throw unknownHost(name, `the cluster ${cluster.name}`, [...cluster.hosts, ...known, ...members]);
  }
  const hosted = cluster.etcd.name === 'hosted' && member !== undefined;
  const role: Role = node === undefined || controlPlaneLabel in node.labels ? 'master' : 'worker';
  const roles: readonly Role[] = [...(node === undefined && hosted ? [] : [role]), ...(hosted ? ['etcd' as const] : [])];
  return { ...first, name, address, internalAddress: address, roles, labels: {}, taints: [], interface: undefined };
}

interface Leaver {
  readonly cluster: Cluster;
  readonly host: Host;
  readonly drainSeconds: number;
  /** A control-plane node that stays. */
  readonly master: Host;
}

/** By the clock of the cluster: that of the operator's computer may be wrong, and the host compares the time with that of its last join. */
async function removalTime({ cluster, host, master }: Leaver, read: ReadFact): Promise<Pick<LeavingHost, 'removedAt'>> {
  if (vipBalancers({ ...cluster, hosts: [host] }).length === 0) return {};
  return { removedAt: Math.floor(((await read(master, hostClock)) ?? Date.now()) / 1000) };
}

async function stateOfLeaving(leaver: Leaver, read: ReadFact): Promise<LeavingHost> {
  const { cluster, host, drainSeconds } = leaver;
  if ((await stateOf(host, read)) === 'unreachable')
    return { host, state: 'unreachable', drainSeconds: 0, ...(await removalTime(leaver, read)) };
  const [state, traces] = await Promise.all([read(host, kubernetesState), read(host, clusterTraces)]);
  // Its line may be gone.
  await refuseOtherCluster({ ...cluster, hosts: [host] }, read);
  // Its line may lack the marker, or be gone: its receipt alone would not remove Kubernetes.
  const leaving: Host = traces.byHand ? { ...host, adopted: true } : host;
  return { host: leaving, state: traces.hasReceipt || state.begun ? 'serving' : 'reinstalled', drainSeconds };
}

async function hasJoined(cluster: Cluster, { members }: LivingCluster, host: Host, read: ReadFact): Promise<boolean> {
  if (nodes(cluster).includes(host)) return (await read(host, kubernetesState)).completed;
  if (host.roles.includes('etcd')) return memberAt(members, host.internalAddress)?.learner === false;
  return (await read(host, clusterTraces)).hasReceipt;
}

function quorumWithout(
  cluster: Cluster,
  members: readonly EtcdMember[],
  found: readonly Host[],
  { joining = [], joinsFirst = false }: Pick<RemovalRequest, 'joining' | 'joinsFirst'>,
): MembershipChange | undefined {
  for (const host of found) refuseMemberElsewhere(host, members, joining);
  const leaving = found.flatMap((host) => memberAt(members, host.internalAddress) ?? []);
  if (leaving.length === 0) return undefined;
  const staying = members.filter((member) => !leaving.includes(member));
  return safeMembership(cluster, { members, leaving, joining: newVoters(cluster, joining, staying), joinsFirst });
}

/** On adopted hosts with several networks, etcd may use another one than the kubelet. */
function refuseMemberElsewhere(host: Host, members: readonly EtcdMember[], joining: readonly Host[]): void {
  if (memberAt(members, host.internalAddress) !== undefined) return;
  const isNew = (member: EtcdMember) => joining.some(({ internalAddress }) => memberAt([member], internalAddress) !== undefined);
  const member = members.find((one) => one.name === host.name && !isNew(one));
  if (member === undefined) return;
  throw new Failure(
    'UNSAFE_REMOVAL',
    `the etcd member of ${host.name} is at ${member.peerUrl ?? member.clientUrl}, not at ${host.internalAddress}: it would stay behind, and count for the quorum`,
    { host: host.name, remedy: `run kubeadm reset on ${host.name}, which removes the member too; then kubectl delete node ${host.name}` },
  );
}

async function withoutAnswer(cluster: Cluster, read: ReadFact): Promise<Failure> {
  const names = masters(cluster).map(({ name }) => name);
  const expired = await expiredOnControlPlane(cluster, read);
  if (expired.length > 0) {
    return new Failure('PREFLIGHT', 'the control plane does not answer, because certificates have expired; nothing was changed', {
      findings: formatFindings(expired),
      remedy: 'fix the errors above and run the command again',
    });
  }
  return new Failure(
    'QUORUM_LOST',
    `no apiserver answers on the other control-plane nodes (${names.join(', ')}): etcd may have lost its quorum`,
    {
      remedy: lostRemedy,
    },
  );
}

function refuseControlPlaneLoss(
  cluster: Cluster,
  { nodes: known }: LivingCluster,
  leaving: readonly Host[],
  joining: readonly Host[],
): void {
  const left = known.filter(({ name, labels }) => controlPlaneLabel in labels && !leaving.some((host) => host.name === name));
  if (left.length === 0 && joining.length === 0)
    throw lastControlPlane(
      cluster,
      leaving.map(({ name }) => name),
    );
}

/** Without a VIP, the endpoint can be the address of the first control-plane node. */
function refuseEndpointLoss({ endpoint }: Cluster, leaving: readonly Host[]): void {
  const host = leaving.find(({ internalAddress, address }) => [internalAddress, address].includes(endpoint.address));
  if (host === undefined) return;
  throw new Failure('UNSAFE_REMOVAL', `all clients reach the API at ${endpoint.address}, which is the address of ${host.name} itself`, {
    host: host.name,
    remedy: 'first move the endpoint: trivet endpoint move --to SCHEME (trivet schemes compares them)',
  });
}

/** Others that the file does not list would be dropped as peers, and hold the virtual IP too. */
async function refuseStrangers(cluster: Cluster, staying: readonly Host[], read: ReadFact): Promise<void> {
  const hosts = staying.filter((host) => cluster.skipped?.includes(host) !== true);
  const first = (await clusterMembers.run({ cluster, hosts, read })).find(({ severity }) => severity === 'error');
  if (first !== undefined) throw new Failure('PREFLIGHT', first.message, { remedy: first.remedy });
}
