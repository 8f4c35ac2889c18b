/** Runs one phase on one host: plans its steps, checks them, and executes those that are not done, in order. */

import type { Emit } from '../model/event.ts';
import type { ReadFact } from '../model/fact.ts';
import { Failure, messageOf } from '../model/failure.ts';
import type { Phase, PlanInput } from '../model/phase.ts';
import type { Step } from '../model/step.ts';
import { checkSteps } from './check.ts';
import { secondsSince } from './clock.ts';
import { executeBatch, executeStep } from './execute/step.ts';
import type { HostSession } from './host-session.ts';
import { patiently } from './patience.ts';

/** How long a phase waits for the API before it fails. */
const planningSeconds = 90;
const stepsCheckedAgain = 24;
const nodeUnits = ['kubelet.service', 'containerd.service'];

export interface HostResult {
  readonly changed: number;
  /** In plan mode: the steps that apply mode would execute. */
  readonly planned: readonly Step[];
  /** The host, if its kubelet or container runtime was started or restarted. */
  readonly restarted?: string | undefined;
  readonly leavesOut: NonNullable<Step['leavesOut']>;
}

/**
 * Stops at the first step that fails. Awaits `beforeChange` before each group of steps that it executes. `reader`: reads all facts again, for
 * another attempt to plan while the API or etcd does not answer.
 */
export async function runHost(
  session: HostSession,
  phase: Phase,
  input: PlanInput,
  mode: 'plan' | 'apply',
  reader: () => ReadFact,
  beforeChange?: () => Promise<void>,
): Promise<HostResult> {
  const steps = await patiently({ ...session, task: phase.name, limitSeconds: planningSeconds }, (attempt) =>
    planSteps(phase, attempt === 0 ? input : { ...input, read: reader() }),
  );
  const report = reporter(session.emit, phase);
  const done = new Set(mode === 'plan' && phase.dueLater ? [] : await checkSteps(session, steps));
  if (mode === 'plan') return reportPlan(session.emit, { phase, steps, done });
  // A change can outdate earlier checks: a package installs a file, a new configuration makes a check fail.
  let checkedUpTo = steps.length;
  let changed = 0;
  let restarted: string | undefined;
  for (let index = 0; index < steps.length; ) {
    session.signal.throwIfAborted();
    const group = nextGroup(steps, index, done);
    index += group.length;
    const [step] = group;
    if (step === undefined) break;
    if (index > checkedUpTo && done.has(step)) {
      // Not all the others: with a step for each node, the checks would grow with the square of their number.
      const next = steps.slice(index - 1, index - 1 + stepsCheckedAgain);
      const still = await checkSteps(session, next);
      for (const one of next) done[still.has(one) ? 'add' : 'delete'](one);
      checkedUpTo = index - 1 + next.length;
    }
    if (done.has(step)) report(step, 'unchanged');
    else {
      await beforeChange?.();
      const made = await applyGroup(session, group, report);
      changed += made;
      if (made > 0) checkedUpTo = 0;
      if (made > 0 && step.action.kind === 'service' && nodeUnits.includes(step.action.unit)) restarted = step.host;
    }
  }
  return { changed, planned: [], restarted, leavesOut: steps.flatMap(({ leavesOut = [] }) => leavesOut) };
}

/** Reports the steps of a phase on a host that executes none of them. */
export function reportPlan(
  emit: Emit,
  { phase, steps, done }: { readonly phase: Phase; readonly steps: readonly Step[]; readonly done: ReadonlySet<Step> },
): HostResult {
  const report = reporter(emit, phase);
  for (const step of steps) report(step, done.has(step) ? 'unchanged' : 'planned');
  return { changed: 0, planned: steps.filter((step) => !done.has(step)), leavesOut: steps.flatMap(({ leavesOut = [] }) => leavesOut) };
}

/** Throws INTERNAL for steps with the same id. */
export async function planSteps(phase: Phase, input: PlanInput): Promise<readonly Step[]> {
  const steps = await phase.plan(input);
  refuseWrongSteps(phase, input.host.name, steps);
  return steps;
}

type Report = (
  step: Step,
  state: 'planned' | 'unchanged' | 'started' | 'changed' | 'failed',
  more?: { seconds?: number; message?: string },
) => void;

function reporter(emit: Emit, phase: Phase): Report {
  return (step, state, more = {}) =>
    emit({ kind: 'step', state, phase: phase.name, host: step.host, step: step.id, title: step.title, ...more });
}

/** Returns the next step, or several files or links to write in one round trip. */
function nextGroup(steps: readonly Step[], index: number, done: ReadonlySet<Step>): readonly Step[] {
  const first = steps[index];
  if (first === undefined) return [];
  const { kind } = first.action;
  if (done.has(first) || (kind !== 'file' && kind !== 'link')) return [first];
  const rest = steps.slice(index);
  const end = rest.findIndex((step) => step.action.kind !== kind || done.has(step));
  return end < 0 ? rest : rest.slice(0, end);
}

/** Returns the number of steps that changed something. */
async function applyGroup(session: HostSession, group: readonly Step[], report: Report): Promise<number> {
  const start = session.clock.now();
  if (group.length > 1) {
    for (const step of group) report(step, 'started');
    if (await executeBatch(session, group)) {
      for (const step of group) report(step, 'changed', { seconds: secondsSince(session.clock, start) });
      return group.length;
    }
  }
  let changed = 0;
  for (const step of group) changed += await applyStep(session, step, report);
  return changed;
}

async function applyStep(session: HostSession, step: Step, report: Report): Promise<0 | 1> {
  if (step.warning !== undefined) session.emit({ kind: 'warning', host: step.host, message: step.warning });
  report(step, 'started');
  const start = session.clock.now();
  try {
    const outcome = await executeStep(session, step);
    report(step, outcome, { seconds: secondsSince(session.clock, start) });
    return outcome === 'changed' ? 1 : 0;
  } catch (error) {
    report(step, 'failed', {
      seconds: secondsSince(session.clock, start),
      message: session.signal.aborted ? 'trivet has stopped waiting for it' : messageOf(error),
    });
    throw error;
  }
}

function refuseWrongSteps(phase: Phase, host: string, steps: readonly Step[]): void {
  const ids = new Set<string>();
  for (const { id, host: named } of steps) {
    if (ids.has(id)) throw new Failure('INTERNAL', `phase ${phase.name} plans step ${id} twice on ${host}`);
    if (named !== host) throw new Failure('INTERNAL', `phase ${phase.name} plans step ${id} for ${named} instead of ${host}`);
    ids.add(id);
  }
}
