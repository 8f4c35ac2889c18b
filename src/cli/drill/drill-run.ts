/** `trivet drill run` and `suite`: checks the cluster, shows the plan, asks, runs one drill after another, and reports. */

import { randomBytes } from 'node:crypto';
import type { Drill } from '../../drill/drills/drill.ts';
import { type Wanted, wantedDrills } from '../../drill/drills/wanted-drills.ts';
import { readBudget } from '../../drill/judge/budgets.ts';
import { clientGoDefaults } from '../../drill/probes/api-session.ts';
import { configuredTimeouts } from '../../drill/run/context.ts';
import { type DrillPlan, type PlanOptions, planDrill, refusalReason, unhealthyRemedy } from '../../drill/run/plan-drill.ts';
import { podsAtRisk } from '../../drill/run/pods-at-risk.ts';
import { drillTools } from '../../drill/run/real-tools.ts';
import type { ClusterStatus } from '../../health/cluster-status.ts';
import { Failure } from '../../model/failure.ts';
import { lockForDrill } from '../../operations/runner/drill-lock.ts';
import { operator } from '../../operations/runner/run.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { describeFailure } from '../print-error.ts';
import { confirm } from '../prompt.ts';
import { settledStatus, settledWithinSeconds } from '../settled-status.ts';
import { type EventScreen, showEvents } from '../show-events.ts';
import { type Session, withCluster } from '../with-cluster.ts';
import { drillLoop, type LoopResult } from './drill-loop.ts';
import { type OutcomeForms, writeOutcomes } from './drill-outcomes.ts';
import { drillPlanText } from './drill-plan-text.ts';
import { adminAccess, drillContext, drillEnvironment } from './drill-session.ts';
import { type DrillOutcome, exitStatus, summaryRow, summaryText } from './drill-summary.ts';

export interface DrillRunOptions extends ClusterOptions, OutcomeForms {
  readonly yes?: boolean;
  readonly victim?: string;
  readonly hold?: number;
  readonly allowDowntime?: boolean;
  readonly knownProblem?: readonly string[];
  readonly clientGoDefaults?: boolean;
  readonly halfRate?: boolean;
  readonly url?: string;
  readonly client?: string;
  readonly clientStored?: string;
  readonly application?: boolean;
  readonly clientsOn?: readonly string[];
  readonly budget?: readonly string[];
}

/** Exit status: 0 all pass, 1 one fails, 3 one is inconclusive or refused. */
export async function drillRun(wanted: Wanted, options: DrillRunOptions): Promise<number> {
  const budgets = new Map(options.budget?.map(readBudget));
  const drills = wantedDrills(wanted);
  if (options.url !== undefined && (options.application || drills.some(({ act }) => act.kind === 'exercise'))) {
    throw new Failure('USAGE', '--url cannot be combined with application drills, which install their own application');
  }
  if (!options.client !== !options.clientStored) {
    const remedy = 'the first prints the number of each acknowledged write, and the second the numbers that are stored in the end';
    throw new Failure('USAGE', '--client and --client-stored need each other', { remedy });
  }
  if (options.victim !== undefined && drills.length > 1) throw new Failure('USAGE', '--victim requires a single drill');
  const screen = showEvents({ stream: process.stderr, tty: process.stderr.isTTY === true, verbose: false });
  try {
    return await withCluster(
      options,
      { bundle: false, direct: true, listeners: [screen.listen], beforeAsking: screen.pause, command: 'drill' },
      async (session) => {
        checkPlaces(session, options);
        const planned = await plan(drills, wanted, session, options);
        screen.pause();
        await confirmPlans(planned.plans, session, options);
        const ran = await run(planned.plans, session, { options, budgets, screen });
        screen.close();
        const outcomes = [...planned.outcomes, ...ran.outcomes];
        await writeOutcomes(outcomes, options);
        process.stderr.write(`log: ${session.logFile}\n`);
        if (ran.stopped !== undefined) throw withoutFault(ran.stopped);
        return exitStatus(outcomes.map(summaryRow));
      },
    );
  } catch (error) {
    screen.close();
    if (!(error instanceof Failure) || !refusals.has(error.code)) throw error;
    process.stderr.write(`\n${describeFailure(error)}\n`);
    return 3;
  } finally {
    screen.close();
  }
}

/** After Ctrl-C a drill starts from the beginning. */
function withoutFault(error: unknown): unknown {
  if (!(error instanceof Failure) || error.code !== 'INTERRUPTED') return error;
  return new Failure('INTERRUPTED', `${error.message}; no fault of the drill is left`, { remedy: 'run the drill again' });
}

const refusals = new Set<Failure['code']>(['DRILL_REFUSED', 'CONFIRMATION', 'LOCKED']);

function checkPlaces({ cluster }: Session, { clientsOn = [] }: DrillRunOptions): void {
  const names = cluster.hosts.map(({ name }) => name);
  const unknown = clientsOn.find((name) => !names.includes(name));
  if (unknown === undefined) return;
  throw new Failure('USAGE', `--clients-on ${unknown}: the cluster has no such host`, { remedy: `its hosts are ${names.join(', ')}` });
}

interface Planned {
  readonly plans: readonly DrillPlan[];
  /** Drills that will not run, and why. */
  readonly outcomes: readonly DrillOutcome[];
}

/** Plans by the current status; each drill is planned again before it runs. A refused drill does not stop the others. */
async function plan(drills: readonly Drill[], wanted: Wanted, session: Session, options: DrillRunOptions): Promise<Planned> {
  const { cluster, connect, emit } = session;
  emit({ kind: 'progress', task: 'status', message: `checking ${cluster.name}`, usualSeconds: 4 });
  const environment = drillEnvironment(session, options.knownProblem);
  const left = [...((await environment.power?.left?.()) ?? []), ...(await drillTools.faultsLeftOn(connect, cluster.hosts))];
  if (left.length > 0) {
    throw new Failure('DRILL_REFUSED', 'the fault of another drill is still active; no drill was started', {
      findings: left,
      remedy: 'wait until it is undone, or undo it as shown above',
    });
  }
  const report = (message: string, usualSeconds: number) => emit({ kind: 'progress', task: 'status', message, usualSeconds });
  const { signal } = session;
  const beforeWaiting = () => refuseLocked(session);
  const status = await settledStatus(environment.readStatus, { signal, clock: drillTools.clock, beforeWaiting, report });
  refuseUnhealthy(status);
  const plans: DrillPlan[] = [];
  const outcomes: DrillOutcome[] = [];
  for (const drill of drills) {
    try {
      plans.push(await planDrill(drill, environment, status, planOptions(options), drillTools));
    } catch (error) {
      if (wanted.kind === 'suite') outcomes.push({ kind: 'skipped', drill: drill.name, reason: refusalReason(error, drill) });
      else if (drills.length === 1 || !(error instanceof Failure) || error.code !== 'DRILL_REFUSED') throw error;
      else {
        emit({ kind: 'warning', message: [error.message, ...error.findings].join('; ') });
        outcomes.push({ kind: 'refused', drill: drill.name, failure: error });
      }
    }
  }
  emit({ kind: 'run', state: 'finished', sequence: 'status', cluster: cluster.name });
  return { plans, outcomes };
}

/** Another drill or `trivet up` may be the reason why the cluster is not healthy. Throws LOCKED. */
async function refuseLocked({ cluster, connect, signal }: Session): Promise<void> {
  try {
    await (await lockForDrill({ cluster, connect, operator, signal })).release();
  } catch (error) {
    // A host that does not answer is a problem of the cluster, which the status reports.
    if (signal.aborted || (error instanceof Failure && error.code === 'LOCKED')) throw error;
  }
}

function refuseUnhealthy({ healthy, cluster, problems }: ClusterStatus): void {
  if (healthy) return;
  throw new Failure(
    'DRILL_REFUSED',
    `${cluster} was not healthy within ${settledWithinSeconds} s, so the effects of a drill could not be distinguished; no drill was started`,
    { findings: problems, remedy: unhealthyRemedy },
  );
}

function planOptions(options: DrillRunOptions): PlanOptions {
  return {
    victim: options.victim,
    holdSeconds: options.hold,
    allowDowntime: options.allowDowntime === true,
    url: options.url,
    application: options.application,
  };
}

/** Throws CONFIRMATION unless the user agrees. */
async function confirmPlans(plans: readonly DrillPlan[], session: Session, { yes }: DrillRunOptions): Promise<void> {
  if (plans.length === 0) return;
  const client = drillTools.client(await adminAccess(session));
  const victims = new Set(plans.flatMap((one) => (one.fault ? one.victims : [])));
  const atRisk = await podsAtRisk(client, [...victims], session.signal).finally(client.close);
  process.stderr.write(plans.map((one) => drillPlanText(one, atRisk, session.cluster.fencing)).join(''));
  if (yes === true) return;
  const what = plans.length === 1 ? `Run ${plans[0]?.drill.name} now?` : `Run these ${plans.length} drills, one after another?`;
  if (!(await confirm(what))) throw new Failure('CONFIRMATION', 'not confirmed; nothing was changed');
}

async function run(
  plans: readonly DrillPlan[],
  session: Session,
  {
    options,
    budgets,
    screen,
  }: { readonly options: DrillRunOptions; readonly budgets: ReadonlyMap<string, number>; readonly screen: EventScreen },
): Promise<LoopResult> {
  if (plans.length === 0) return { outcomes: [], stopped: undefined };
  const { cluster, connect, emit, signal } = session;
  const context = await drillContext(session, options.knownProblem ?? []);
  // A second Ctrl-C would end the process before the fault is undone.
  const stay = () => {
    if (signal.aborted) emit({ kind: 'warning', message: 'stopping; the fault is undone first' });
  };
  const hangUp = () => session.abort(new Failure('INTERRUPTED', 'the terminal was closed'));
  process.on('SIGINT', stay).on('SIGTERM', stay).on('SIGHUP', hangUp);
  try {
    return await drillLoop({
      drills: plans.map(({ drill }) => drill),
      context,
      tools: drillTools,
      plan: planOptions(options),
      budgets,
      clientsOn: options.clientsOn,
      halfRate: options.halfRate,
      url: options.url,
      ownClient: options.client ? { writes: options.client, stored: options.clientStored ?? '' } : undefined,
      connectionTimeouts: options.clientGoDefaults === true ? clientGoDefaults : configuredTimeouts,
      lock: () => lockForDrill({ cluster, connect, operator, signal }),
      abort: session.abort,
      newId: () => `d${Date.now().toString(36)}${randomBytes(2).toString('hex')}`,
      onOutcome: (outcome) => {
        screen.pause();
        if (outcome.kind === 'refused') process.stderr.write(`${describeFailure(outcome.failure)}\n`);
        else if (plans.length > 1) process.stderr.write(summaryText([summaryRow(outcome)]));
      },
    });
  } finally {
    process.removeListener('SIGINT', stay).removeListener('SIGTERM', stay).removeListener('SIGHUP', hangUp);
  }
}
