/** Decides from where to where the endpoint of a running cluster moves, and refuses what would interrupt its clients. */

import {
  type EndpointLayout,
  type EndpointMove,
  type RecordedLayout,
  reversed,
  serverOf,
} from '../../components/endpoint-move/endpoint-move.ts';
import { moveCommand, moveObstacle } from '../../components/endpoint-move/move-obstacle.ts';
import { endsOf, type MoveRecord, recorded, recordedBalancers, recordedMove } from '../../components/endpoint-move/move-record.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { endpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { replaceable } from '../../health/preflight/checks/scheme-change.ts';
import { type Cluster, masters, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { schemeOf } from '../../schemes/schemes.ts';
import { stateOf } from '../skipped-hosts.ts';
import { findRoute, legsOf } from './find-route.ts';

export interface FormerCluster extends EndpointLayout {
  readonly hosts: readonly Host[];
}

export interface PlanMoveInput {
  /** As in the cluster file, with the new endpoint. */
  readonly cluster: Cluster;
  /** As it was before; undefined: not known. Not used while a move is under way: the hosts have a record of it. */
  readonly former: FormerCluster | undefined;
  /** Whether the cluster file has the endpoint of before the move that is under way. */
  readonly back: boolean;
  readonly read: ReadFact;
}

export interface PlannedMove {
  /** The next leg. */
  readonly move: EndpointMove;
  /** This leg is under way. */
  readonly continues: boolean;
}

/** Throws USAGE or PREFLIGHT, each with the way out. All hosts must answer. */
export async function planMove({ cluster, former, back, read }: PlanMoveInput): Promise<PlannedMove> {
  const members = await joinedHosts(cluster, read);
  const control = masters(cluster).filter((host) => members.includes(host));
  const [first] = control;
  if (first === undefined) {
    throw new Failure('PREFLIGHT', `there is no cluster ${cluster.name} yet`, {
      remedy: 'trivet up creates it with the endpoint of the file',
    });
  }
  const record = await recordedMove({ ...cluster, hosts: control }, read);
  const goal: EndpointLayout = { scheme: cluster.scheme, schemeOptions: cluster.schemeOptions, endpoint: cluster.endpoint };
  const leg = record === undefined ? await newLeg(sourceOf(goal, former), goal, first, read) : recordedLeg(record, goal, back);
  const balancers = [...recordedBalancers(record, first), ...(former?.hosts ?? []).filter(({ roles }) => roles.includes('lb'))];
  const known = new Set(cluster.hosts.map(({ name }) => name));
  const left = [...new Map(balancers.filter(({ name }) => !known.has(name)).map((host) => [host.name, host])).values()];
  const states = await Promise.all(left.map((host) => stateOf(host, read)));
  const move: EndpointMove = {
    ...leg,
    back,
    members: members.map(({ name }) => name),
    former: left.filter((_, index) => states[index] !== 'unreachable'),
    silent: left.filter((_, index) => states[index] === 'unreachable'),
  };
  const obstacle = moveObstacle(cluster, move);
  if (obstacle === undefined) return { move, continues: record !== undefined && (back || record.pending !== true) };
  const route = (obstacle.remedy === undefined ? findRoute(cluster, move) : undefined) ?? [];
  const [firstLeg, ...later] = legsOf(move, route);
  // Between two addresses on the network, clients outside the cluster would have neither for some minutes: the operator must plan that.
  if (firstLeg !== undefined && record === undefined && (move.from.scheme.nodeLocal || move.to.scheme.nodeLocal)) {
    const ahead = later.map(({ to, servers }) => recorded(to, servers.to));
    return { move: { ...firstLeg, route: { behind: [], ahead } }, continues: false };
  }
  const inSteps =
    firstLeg === undefined
      ? 'trivet schemes lists other schemes; join more control-plane nodes first, if there is only one'
      : `move in steps: ${route.slice(1).map(moveCommand).join(', then ')}`;
  const message = `${move.from.scheme.variant} cannot become ${move.to.scheme.variant} without an interruption: ${obstacle.message}`;
  throw new Failure('PREFLIGHT', message, { remedy: obstacle.remedy ?? inSteps });
}

type Leg = Pick<EndpointMove, 'from' | 'to' | 'servers' | 'route'>;

async function newLeg(from: EndpointLayout, to: EndpointLayout, master: Host, read: ReadFact): Promise<Leg> {
  const { server } = await read(master, endpointAsBuilt(master.internalAddress));
  // On an adopted host, admin.conf may name the apiserver beside it.
  const used = server === undefined || master.adopted ? serverOf(from) : `${server.host}:${server.port}`;
  return { from, to, servers: { from: used, to: serverOf(to) } };
}

/** Hosts that trivet has set up completely; the others join during the move. */
async function joinedHosts(cluster: Cluster, read: ReadFact): Promise<readonly Host[]> {
  const joined = await Promise.all(
    cluster.hosts.map(async (host) =>
      nodes(cluster).includes(host) ? (await read(host, kubernetesState)).completed : (await read(host, clusterTraces)).hasReceipt,
    ),
  );
  return cluster.hosts.filter((_, index) => joined[index]);
}

function sourceOf(to: EndpointLayout, former: FormerCluster | undefined): EndpointLayout {
  if (former === undefined) {
    throw new Failure(
      'PREFLIGHT',
      'the present endpoint cannot be read from the cluster: its API may be down, or etcd may have no quorum',
      {
        remedy:
          'restore scheme and controlPlaneEndpoint in the cluster file; trivet status then shows what is wrong. Afterwards: trivet endpoint move --to SCHEME',
      },
    );
  }
  const { endpoint, scheme } = former;
  const inPlace = endpoint.address === to.endpoint.address && endpoint.port === to.endpoint.port;
  if (inPlace && endpoint.domain !== to.endpoint.domain && replaceable(scheme.variant, to.scheme.variant)) {
    throw new Failure('USAGE', `the endpoint's name can change from ${endpoint.domain} only together with its address`, {
      remedy: `restore spec.controlPlaneEndpoint.domain. For clients that need the new name, add it to spec.controlPlaneEndpoint.extraSANs, then: trivet up`,
    });
  }
  if (inPlace && scheme.variant !== to.scheme.variant && replaceable(scheme.variant, to.scheme.variant)) {
    throw new Failure('USAGE', `${scheme.variant} becomes ${to.scheme.variant} without a move`, {
      remedy: `set scheme: ${to.scheme.variant} in the cluster file, then: trivet up`,
    });
  }
  if (!sameLayout(former, to)) return { scheme: former.scheme, schemeOptions: former.schemeOptions, endpoint: former.endpoint };
  throw new Failure('USAGE', `the endpoint of this cluster is already ${describe(to)}`, {
    remedy: 'name another scheme with --to (trivet schemes compares them), or change scheme and controlPlaneEndpoint in the cluster file',
  });
}

/** `wanted`: the endpoint of the cluster file. */
function recordedLeg(record: MoveRecord, wanted: EndpointLayout, back: boolean): Leg {
  const ends = endsOf(record);
  const [origin, goal] = [layoutOf(ends.origin), layoutOf(ends.goal)];
  if (!sameLayout(back ? origin : goal, wanted)) {
    throw new Failure(
      'PREFLIGHT',
      `the endpoint ${record.back ? 'is returning from its move' : 'is moving'} from ${describe(origin)} to ${describe(goal)}, and the cluster file has ${describe(wanted)}`,
      { remedy: `to go on: ${moveCommand(goal)}. To go back: trivet endpoint rollback` },
    );
  }
  const [source, target] = back ? [record.next, record.former] : [record.former, record.next];
  const route = record.route !== undefined && back ? reversed(record.route) : record.route;
  return {
    from: layoutOf(source),
    to: route === undefined || route.ahead.length === 0 ? wanted : layoutOf(target),
    servers: { from: source.server, to: target.server },
    ...(route && { route }),
  };
}

export function layoutOf({ schemeOptions, endpoint }: RecordedLayout): EndpointLayout {
  return { scheme: schemeOf(schemeOptions), schemeOptions, endpoint };
}

/** Other options of a scheme are applied by `up`. */
export function sameLayout(one: EndpointLayout, other: EndpointLayout): boolean {
  return describe(one) === describe(other) && one.endpoint.domain === other.endpoint.domain;
}

/** `local-care/nft at 10.103.97.2:6443` */
export function describe({ scheme, endpoint }: EndpointLayout): string {
  return `${scheme.variant} at ${endpoint.address}:${endpoint.port}`;
}
