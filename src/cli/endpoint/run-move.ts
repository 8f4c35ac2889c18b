/** Moves the endpoint to that of the cluster file: one run, or one for each leg where endpoints in between are needed. */

import { decideMove, type Leg, type MoveOutcome, type MoveRequest } from '../../operations/endpoint-move/decide.ts';
import { describe } from '../../operations/endpoint-move/plan-move.ts';
import { moveParts } from '../../operations/endpoint-move/stages.ts';
import { changeCluster, type Presentation, type Report, type RunOptions, type Shown } from '../change-cluster.ts';
import { endpointLines } from '../endpoint-lines.ts';
import { keepOnThisComputer } from '../kept-clusters.ts';
import type { Session } from '../with-cluster.ts';
import { formerClientsText, ownBalancerNotes } from './former-endpoint-text.ts';

export interface MoveFlags extends RunOptions {
  /** Seconds that a node may be without the API before the move stops. */
  readonly budget?: number;
  /** Seconds without a client, after which the old endpoint is retired. */
  readonly unusedFor?: number;
  readonly skipPodCheck?: boolean;
}

export async function runMove(options: MoveFlags, request: MoveRequest): Promise<void> {
  await changeCluster(options, {
    command: 'endpoint',
    bundle: true,
    everyHost: true,
    decide: (session) =>
      decideMove(session, {
        ...request,
        budgetSeconds: options.budget,
        unusedSeconds: options.unusedFor,
        skipPodCheck: options.skipPodCheck,
      }),
    present: presentMove,
    report: reportMove,
  });
}

export function presentMove({ cluster, outcome: { leg } }: Pick<Shown<MoveOutcome>, 'cluster' | 'outcome'>): Presentation {
  if (leg === undefined) return { question: '' };
  return {
    explanation: `${explanationOf(leg)}${formerClientsText(leg.clients)}`,
    question: `Move the endpoint of ${cluster.name} to ${describe(leg.ahead.at(-1) ?? cluster)}?`,
  };
}

export async function reportMove(
  { cluster, outcome: { leg } }: Shown<MoveOutcome>,
  { changed, seconds }: { readonly changed: number; readonly seconds: number },
  session: Session,
): Promise<Report> {
  const move = leg?.move;
  const keeps = leg?.how.retire === 'later';
  await keepOnThisComputer(session.cluster);
  const [where = '', ...how] = endpointLines(cluster);
  const next = leg?.ahead[0];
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
}

function explanationOf({ move, how, ahead: endpoints }: Leg): string {
  const ahead = endpoints.map(describe).join(', and to ');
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
