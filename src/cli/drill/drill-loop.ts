/** Runs drills one after another, each under the lock and from a healthy cluster, and reports each as it ends. */

import type { Drill } from '../../drill/drills/drill.ts';
import type { DrillContext } from '../../drill/run/context.ts';
import type { DrillTools } from '../../drill/run/drill-tools.ts';
import { type PlanOptions, planDrill, refused } from '../../drill/run/plan-drill.ts';
import { type DrillResult, type RunOptions, runDrill } from '../../drill/run/run-drill.ts';
import { Failure } from '../../model/failure.ts';
import type { DrillLock } from '../../operations/runner/drill-lock.ts';
import { settledStatus } from '../settled-status.ts';
import type { DrillOutcome } from './drill-summary.ts';

export interface LoopInput extends Omit<RunOptions, 'id'> {
  readonly drills: readonly Drill[];
  /** Its signal aborts when `abort` is called. */
  readonly context: DrillContext;
  readonly tools: DrillTools;
  readonly plan: PlanOptions;
  readonly lock: () => Promise<DrillLock>;
  readonly abort: (why: Failure) => void;
  readonly newId: () => string;
  /** Called for each drill as it ends. */
  readonly onOutcome: (outcome: DrillOutcome) => void;
}

export interface LoopResult {
  readonly outcomes: readonly DrillOutcome[];
  /** Why the rest was not run. */
  readonly stopped: unknown;
}

/** Continues after a refused drill, but not after an interrupted one, one whose fault is still there, or while another runs. */
export async function drillLoop(input: LoopInput): Promise<LoopResult> {
  const outcomes: DrillOutcome[] = [];
  for (const drill of input.drills) {
    const addOutcome = (outcome: DrillOutcome) => {
      outcomes.push(outcome);
      input.onOutcome(outcome);
    };
    const report = (state: 'started' | 'finished' | 'failed') =>
      input.context.emit({ kind: 'run', state, sequence: `drill ${drill.name}`, cluster: input.context.cluster.name });
    report('started');
    try {
      const result = await runOne(drill, input);
      report('finished');
      addOutcome({ kind: 'judged', result });
    } catch (error) {
      report('failed');
      if (input.context.signal.aborted || !(error instanceof Failure) || lasting.has(error.code)) return { outcomes, stopped: error };
      addOutcome({ kind: 'refused', drill: drill.name, failure: error });
    }
  }
  return { outcomes, stopped: undefined };
}

/** Failures that would stop the remaining drills too. */
const lasting = new Set<Failure['code']>(['DRILL_HEAL', 'LOCKED', 'USAGE', 'INTERRUPTED']);

async function runOne(drill: Drill, input: LoopInput): Promise<DrillResult> {
  const { context, tools } = input;
  const { cluster, connect, emit, signal } = context;
  signal.throwIfAborted();
  emit({ kind: 'progress', task: `drill ${drill.name}`, message: 'taking the lock, checking the cluster', usualSeconds: 5 });
  const lock = await input.lock();
  try {
    const left = [...((await context.power?.left?.()) ?? []), ...(await tools.faultsLeftOn(connect, cluster.hosts))];
    if (left.length > 0) {
      throw refused(drill, 'the fault of another drill is still active', {
        findings: left,
        remedy: 'wait until it is undone, or undo it as shown above',
      });
    }
    const report = (message: string, usualSeconds: number) =>
      emit({ kind: 'progress', task: `drill ${drill.name}`, message, usualSeconds });
    const status = await settledStatus(context.readStatus, { signal, clock: tools.clock, report });
    const plan = await planDrill(drill, context, status, input.plan, tools);
    const names = plan.victims.map(({ name }) => name);
    // The fault itself breaks the locks of its victims.
    void lock.lost(names).then(input.abort);
    return await runDrill(plan, context, { ...input, id: input.newId() }, tools);
  } finally {
    await lock.release();
  }
}
