/** Moves the endpoint to that of the cluster file: one run, or one for each leg where endpoints in between are needed. */

import { careExecutable } from '../../bundle/care-executable.ts';
import type { EndpointLayout, EndpointMove } from '../../components/endpoint-move/endpoint-move.ts';
import { recordedMove } from '../../components/endpoint-move/move-record.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import { formatFindings } from '../../health/preflight/format-findings.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Operation } from '../../model/operation.ts';
import { clientProblems } from '../../operations/endpoint-move/client-problems.ts';
import { clientsToday } from '../../operations/endpoint-move/former-clients.ts';
import { healthProblems } from '../../operations/endpoint-move/health-problems.ts';
import { moveProblems } from '../../operations/endpoint-move/move-problems.ts';
import { describe, type FormerCluster, layoutOf, planMove, sameLayout } from '../../operations/endpoint-move/plan-move.ts';
import { watchClients } from '../../operations/endpoint-move/watch-clients.ts';
import { endpointMove, type MoveOptions, moveParts } from '../../operations/endpoint-move.ts';
import { changeCluster, type Prepared, type RunOptions } from '../change-cluster.ts';
import { endpointLines } from '../endpoint-lines.ts';
import { keepOnThisComputer } from '../kept-clusters.ts';
import { runPreflight } from '../run-preflight.ts';
import type { Session } from '../with-cluster.ts';
import { formerCluster } from './former-cluster.ts';
import { formerClientsText, ownBalancerNotes } from './former-endpoint-text.ts';

export interface MoveFlags extends RunOptions {
  /** Seconds that a node may be without the API before the move stops. */
  readonly budget?: number;
  /** Seconds without a client, after which the old endpoint is retired. */
  readonly unusedFor?: number;
  readonly skipPodCheck?: boolean;
}

export interface MoveRun {
  /** Default: when-unused, unless the move under way keeps the old endpoint. */
  readonly retire?: MoveOptions['retire'];
  /** Default: the direction of the move under way. */
  readonly back?: boolean;
  /** The cluster file before this command changed it. */
  readonly former?: FormerCluster;
}

const nothing: Operation = { name: 'endpoint move', summary: '', needs: 'every-host', stages: [] };

export async function runMove(options: MoveFlags, run: MoveRun): Promise<void> {
  let keeps = false;
  let move: EndpointMove | undefined;
  await changeCluster(options, {
    command: 'endpoint',
    bundle: true,
    everyHost: true,
    prepare: async (session) => {
      const prepared = await prepareLeg(session, options, run);
      ({ move, keeps = false } = prepared);
      return prepared;
    },
    report: async ({ cluster }, { changed, seconds }, session) => {
      await keepOnThisComputer(session.cluster);
      const [where = '', ...how] = endpointLines(cluster);
      const [next] = endpointsAhead(move);
      const notes = [
        ...how,
        'clients outside the cluster: run trivet kubeconfig again where it was used',
        ...(move === undefined ? [] : ownBalancerNotes(cluster, move.from)),
        ...(keeps && move !== undefined
          ? [`${move.from.endpoint.address} still serves until trivet endpoint retire; up refuses to run before that`]
          : []),
        ...(next === undefined ? [] : [`${keeps ? 'then' : 'now'} the move continues to ${describe(next)}`]),
      ];
      return {
        text: `${cluster.name}: ${changed === 0 ? 'nothing to change' : 'moved the endpoint'} in ${seconds.toFixed(1)} s; ${where}\n${notes.map((note) => `  ${note}\n`).join('')}`,
        json: {
          cluster: cluster.name,
          changed,
          seconds,
          scheme: cluster.scheme.variant,
          endpoint: `https://${cluster.endpoint.address}:${cluster.endpoint.port}`,
          formerKept: keeps,
          continuesTo: next?.scheme.variant,
          log: session.logFile,
        },
      };
    },
  });
  if (options.dryRun || keeps || endpointsAhead(move).length === 0) return;
  // The operator has agreed to the whole route.
  await runMove({ ...options, yes: true }, {});
}

async function prepareLeg(
  session: Session,
  { budget, unusedFor, skipPodCheck }: MoveFlags,
  run: MoveRun,
): Promise<Prepared & { readonly move?: EndpointMove; readonly keeps?: boolean }> {
  const read = batchingFactReader(session);
  const goal: Cluster = { ...session.cluster, movesEndpoint: true };
  const preflight = (cluster: Cluster) => runPreflight({ ...session, cluster }, nothing, read);
  const atGoal = await preflight(goal);
  const record = await recordedMove(goal, read);
  const wasKept = record?.keepsFormer === true;
  const { former, back = record?.back === true, retire = wasKept ? 'later' : 'when-unused' } = run;
  const running = await formerCluster(goal, read);
  // Only the operator's file has the credentials of load balancers that it no longer lists.
  const withLogin = (host: Host) => former?.hosts.find(({ name }) => name === host.name) ?? host;
  const known = running === undefined ? former : { ...running, hosts: running.hosts.map(withLogin) };
  // A run that was killed may have completed the move, or only changed the cluster file.
  if (former !== undefined && known !== undefined && record === undefined && sameLayout(known, goal)) {
    return { ...atGoal, operation: nothing, question: '' };
  }
  const { move, continues } = await planMove({ cluster: goal, former: known, back, read });
  const checked = endpointsAhead(move).length === 0 ? atGoal : await preflight(await clusterAt(goal, move.to, session));
  const { cluster } = checked;
  for (const { name, address } of move.silent ?? []) {
    const message = `cannot be reached, so the old endpoint stays on it. Before it boots again beside this cluster, reinstall it (${address})`;
    session.emit({ kind: 'warning', host: name, message });
  }
  if (!continues) await refuseProblems({ ...session, cluster }, move, read);
  const backup = continues ? undefined : { at: new Date(), reason: 'before moving the endpoint' };
  // A second later, as its name is its time.
  const after = { at: new Date(Date.now() + 1000), reason: 'after moving the endpoint' };
  const backupAfter = move.servers.from === move.servers.to ? undefined : after;
  const how = { backup, backupAfter, retire, wasKept, unusedSeconds: unusedFor, skipPodCheck };
  const clients = continues && retire !== 'later' ? await clientsToday(cluster, move, read) : [];
  const hosts = cluster.hosts.filter(({ name }) => move.members.includes(name));
  return {
    ...checked,
    move,
    keeps: retire === 'later',
    operation: endpointMove(move, how),
    // A rollback may begin with clients that are not served, and must not stop for them.
    ...(back ? {} : { guard: ({ connect, signal }) => watchClients({ hosts, budgetSeconds: budget, connect, signal }) }),
    explanation: `${explanationOf(move, how)}${formerClientsText(clients)}`,
    question: `Move the endpoint of ${cluster.name} to ${describe(goal)}?`,
  };
}

/** Those that follow this leg. */
function endpointsAhead(move: EndpointMove | undefined): readonly EndpointLayout[] {
  return move?.route?.ahead.map(layoutOf) ?? [];
}

/** The cluster with an endpoint in between, which its file does not name. */
async function clusterAt(goal: Cluster, layout: EndpointLayout, { emit }: Session): Promise<Cluster> {
  return { ...goal, ...layout, careExecutable: layout.scheme.balancer === 'trivet-care' ? await careExecutable({ emit }) : undefined };
}

/** Checks the endpoints ahead too: a virtual IP that is in use must be named before the first change. */
async function refuseProblems({ cluster, emit }: Session, move: EndpointMove, read: ReadFact): Promise<void> {
  const found = await Promise.all([
    ...[healthProblems, moveProblems, clientProblems].map((check) => check(cluster, move, read)),
    ...endpointsAhead(move).map((to) => moveProblems({ ...cluster, ...to }, { ...move, to }, read)),
  ]);
  for (const { severity, message, host } of found.flat()) {
    if (severity === 'warning') emit({ kind: 'warning', message, ...(host === undefined ? {} : { host }) });
  }
  const errors = found.flat().filter(({ severity }) => severity === 'error');
  if (errors.length === 0) return;
  throw new Failure('PREFLIGHT', 'the endpoint cannot move; nothing was changed', {
    findings: formatFindings(errors),
    remedy: 'fix the errors above and run the command again',
  });
}

function explanationOf(move: EndpointMove, how: MoveOptions): string {
  const ahead = endpointsAhead(move).map(describe).join(', and to ');
  const losesOutside = !move.from.scheme.nodeLocal && move.to.scheme.nodeLocal;
  const lines = [
    `The API moves from ${describe(move.from)} to ${describe(move.to)}.`,
    'Both serve until all clients have moved.',
    ...moveParts(move, how).map(({ title }, index) => `  ${index + 1} ${title}`),
    ...(ahead === '' ? [] : [`Then it moves in the same way to ${ahead}, which cannot serve beside the present endpoint.`]),
    ...(losesOutside ? ['Clients outside the cluster then use a single control-plane node, and do not fail over.'] : []),
    `Interrupted? The same command continues${move.back ? '' : '; trivet endpoint rollback goes back'}.`,
  ];
  return `${lines.join('\n')}\n`;
}
