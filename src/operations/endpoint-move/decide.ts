/** Decides the next leg of a move to the endpoint of the cluster file. */

import { endpointProblems } from '../../addons/ingress/host-problems.ts';
import type { EndpointLayout, EndpointMove } from '../../components/endpoint-move/endpoint-move.ts';
import { recordedMove } from '../../components/endpoint-move/move-record.ts';
import { completedMaster } from '../../components/kubeadm/joining.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Decision, Site } from '../decision.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { refuse, runPreflight, warn } from '../preflight/run-preflight.ts';
import { clientProblems } from './client-problems.ts';
import { clientsToday, type FormerClient } from './former-clients.ts';
import { formerCluster } from './former-cluster.ts';
import { healthProblems } from './health-problems.ts';
import { moveProblems } from './move-problems.ts';
import { type FormerCluster, layoutOf, planMove, sameLayout } from './plan-move.ts';
import { endpointMove, type MoveOptions } from './stages.ts';
import { watchClients } from './watch-clients.ts';
import { noMove } from './way-back.ts';

export interface MoveRequest {
  /** Default: when-unused, unless the move under way keeps the old endpoint. */
  readonly retire?: MoveOptions['retire'];
  /** Default: the direction of the move under way. */
  readonly back?: boolean;
  /** The cluster file before this command changed it. */
  readonly former?: FormerCluster;
  /** Seconds without a client, after which the old endpoint is retired. */
  readonly unusedSeconds?: number | undefined;
  /** How long a node may be without the API before the move stops. */
  readonly budgetSeconds?: number | undefined;
  readonly skipPodCheck?: boolean | undefined;
  /** Refuses if no move is under way. */
  readonly onlyContinues?: boolean;
}

export interface MoveOutcome {
  readonly kind: 'move';
  /** undefined: the cluster has the endpoint already. */
  readonly leg: Leg | undefined;
}

export interface Leg {
  readonly move: EndpointMove;
  readonly how: MoveOptions;
  readonly back: boolean;
  /** The endpoints that follow this leg. */
  readonly ahead: readonly EndpointLayout[];
  /** Of the old endpoint, in the last day. */
  readonly clients: readonly FormerClient[];
}

export const decideMove: (site: Site, request: MoveRequest) => Promise<Decision<MoveOutcome>> = guarded(proposeMove, { preflight: true });

export async function proposeMove(site: Site, request: MoveRequest, read: ReadFact): Promise<Guarded<MoveOutcome>> {
  const goal: Cluster = { ...site.cluster, transition: { kind: 'move' } };
  if (request.onlyContinues && (await recordedMove(goal, read)) === undefined) throw noMove();
  // Each reads the hosts itself: the clocks that an earlier preflight has read would seem slow.
  const preflight = (cluster: Cluster) => runPreflight({ ...site, cluster }, { name: 'endpoint move', needs: 'every-host' });
  const atGoal = await preflight(goal);
  const record = await recordedMove(goal, read);
  const wasKept = record?.keepsFormer === true;
  const {
    former,
    back = record?.back === true,
    retire = wasKept ? 'later' : 'when-unused',
    unusedSeconds,
    budgetSeconds,
    skipPodCheck,
  } = request;
  const running = await formerCluster(goal, read);
  // Only the operator's file has the credentials of load balancers that it no longer lists.
  const withLogin = (host: Host) => former?.hosts.find(({ name }) => name === host.name) ?? host;
  const known = running === undefined ? former : { ...running, hosts: running.hosts.map(withLogin) };
  // A run that was killed may have completed the move, or only changed the cluster file.
  if (former !== undefined && known !== undefined && record === undefined && sameLayout(known, goal)) {
    return { ...atGoal, operation: undefined, outcome: { kind: 'move', leg: undefined } };
  }
  const { move, continues } = await planMove({ cluster: goal, former: known, back, read });
  const ahead = move.route?.ahead.map(layoutOf) ?? [];
  const checked = ahead.length === 0 ? atGoal : await preflight(await clusterAt(goal, move.to, site));
  const { cluster } = checked;
  for (const { name, address } of move.silent ?? []) {
    const message = `cannot be reached, so the old endpoint stays on it. Before it boots again beside this cluster, reinstall it (${address})`;
    site.emit({ kind: 'warning', host: name, message });
  }
  if (!continues) await refuseProblems({ ...site, cluster }, move, ahead, read);
  const backup = continues ? undefined : { at: new Date(), reason: 'before moving the endpoint' };
  // A second later, as its name is its time.
  const after = { at: new Date(Date.now() + 1000), reason: 'after moving the endpoint' };
  const backupAfter = move.servers.from === move.servers.to ? undefined : after;
  const how = { backup, backupAfter, retire, wasKept, unusedSeconds, skipPodCheck };
  const clients = continues && retire !== 'later' ? await clientsToday(cluster, move, read) : [];
  const exempt = continues || back ? { writes: 'a webhook may be down until this run has given it an endpoint' } : {};
  const hosts = cluster.hosts.filter(({ name }) => move.members.includes(name));
  // A rollback may begin with clients that are not served, and must not stop for them.
  const watched = !back && { watch: (run: Site) => watchClients({ ...run, hosts, budgetSeconds }) };
  return {
    ...checked,
    ...watched,
    exempt,
    operation: endpointMove(move, how),
    next: retire === 'later' || ahead.length === 0 ? undefined : (then) => decideMove(then, { budgetSeconds, unusedSeconds, skipPodCheck }),
    outcome: { kind: 'move', leg: { move, how, back, ahead, clients } },
  };
}

/** The cluster with an endpoint in between, which its file does not name. */
async function clusterAt(goal: Cluster, layout: EndpointLayout, { files }: Site): Promise<Cluster> {
  return { ...goal, ...layout, careExecutable: layout.scheme.balancer === 'trivet-care' ? await files.careExecutable() : undefined };
}

/** Checks the endpoints ahead too: a virtual IP that is in use must be named before the first change. */
async function refuseProblems(
  { cluster, emit }: Site,
  move: EndpointMove,
  ahead: readonly EndpointLayout[],
  read: ReadFact,
): Promise<void> {
  // First and alone: an apiserver has 2 s to answer, and the other checks load it and its host.
  const health = await healthProblems(cluster, move, read);
  const found = await Promise.all([
    health,
    endpointProblems({ cluster: { ...cluster, ...move.to }, master: await completedMaster(cluster, read), read }),
    ...[moveProblems, clientProblems].map((check) => check(cluster, move, read)),
    ...ahead.map((to) => moveProblems({ ...cluster, ...to }, { ...move, to }, read)),
  ]);
  warn(emit, found.flat());
  refuse(found.flat(), 'the endpoint cannot move');
}
