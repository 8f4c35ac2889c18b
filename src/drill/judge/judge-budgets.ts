/** Compares measurements with budgets. Exceeding one fails the drill, unless a delay of the probing process may be the cause. */

import { countsFailures, failuresSuffix } from '../../model/drill-budgets.ts';
import { plural } from '../../model/text.ts';
import { type Budget, budgetName } from './budgets.ts';
import { failuresOf, type failuresWindow } from './judge-failures.ts';
import { type GapFigures, lateWithin } from './judge-gaps.ts';
import type { WatchFigures } from './judge-watches.ts';
import { type FaultTimes, type Lane, ownDelay } from './lanes.ts';
import type { OwnDelay } from './own-delays.ts';
import { type Reason, reason, seconds } from './reason.ts';

export interface BudgetFigures extends Budget {
  /** The worst of all places and clients; for `…-failures` a number of attempts; undefined: not measured. */
  readonly measuredMs: number | undefined;
  readonly from: string | undefined;
  readonly kept: 'kept' | 'missed' | 'unsure' | 'not measured';
  readonly reason: Reason | undefined;
}

export interface BudgetInput {
  readonly budgets: readonly Budget[];
  /** As hasRested(). */
  readonly rested: boolean;
  readonly gaps: readonly GapFigures[];
  readonly watches: readonly WatchFigures[];
  readonly lanes: readonly Lane[];
  readonly ownDelays: readonly OwnDelay[];
  readonly fault: FaultTimes;
  readonly times: { readonly detect: number | undefined; readonly 'fail-over': number | undefined; readonly recover: number | undefined };
  readonly window: { readonly faultMs: number | undefined; readonly untilMs: number };
  readonly failures: ReturnType<typeof failuresWindow>;
  /** Places whose clients bypass the scheme, so that no balancer cuts their connections. */
  readonly past: readonly string[];
  /** Error when comparing times of two places. */
  readonly clockErrorMs: number;
}

export function judgeBudgets(input: BudgetInput): readonly BudgetFigures[] {
  return input.budgets.map((budget) => judgeOne(budget, input));
}

function judgeOne(budget: Budget, input: BudgetInput): BudgetFigures {
  const [name = '', place] = budget.name.split('@');
  if (countsFailures(name)) return judgeFailures(budget, { name: name.slice(0, -failuresSuffix.length), place }, input);
  switch (name) {
    case 'own-delay':
      return judgeOwnDelay(budget, input);
    case 'detect':
    case 'fail-over':
    case 'recover':
      return judgeTime(budget, input.times[name], { name, input });
    case 'watch-cut':
      return judgeCut(budget, input, place);
    default:
      return judgeGaps(budget, name, place, input);
  }
}

function judgeGaps(budget: Budget, name: string, place: string | undefined, input: BudgetInput): BudgetFigures {
  // A budget for one place overrides the general one there.
  const elsewhere = input.budgets.filter((other) => other.name.startsWith(`${name}@`)).map((other) => other.name.slice(name.length + 1));
  const own = input.gaps.filter(
    ({ probe, from }) => budgetName(probe) === name && (place === undefined ? !elsewhere.includes(from) : from === place),
  );
  const worst = own.reduce<GapFigures | undefined>((a, b) => (a === undefined || b.gapMs > a.gapMs ? b : a), undefined);
  if (worst === undefined) return notMeasured(budget, place === undefined && elsewhere.length > 0);
  const figures = { ...budget, measuredMs: worst.gapMs, from: worst.from };
  if (worst.gapMs <= budget.limitMs) return { ...figures, kept: 'kept', reason: undefined };
  const fromMs = worst.beginMs ?? 0;
  const toMs = worst.endMs ?? (worst.beginMs === undefined ? input.window.untilMs : fromMs + worst.gapMs);
  const client = worst.client === undefined ? '' : ` (client ${worst.client})`;
  const open = input.rested ? '; then the drill stopped its clients' : '; not served again';
  const text = `${worst.probe} from ${worst.from}${client}: ${seconds(worst.gapMs)} without success, the budget is ${seconds(budget.limitMs)}${worst.endMs === undefined ? open : ''}`;
  return overBudget(figures, { text, lateMs: lateAt(input.lanes, worst.from, fromMs, toMs), where: { lines: worst.lines, atMs: fromMs } });
}

/** Returns how long the probing process of a place was delayed between two times. */
function lateAt(lanes: readonly Lane[], place: string, fromMs: number, toMs: number): number {
  const delays = lanes.filter(({ probe, from }) => probe === ownDelay && from === place).flatMap(({ attempts }) => attempts);
  return lateWithin(delays, fromMs, toMs);
}

function overBudget(
  figures: Budget & { readonly measuredMs: number; readonly from: string },
  { text, lateMs, where }: { readonly text: string; readonly lateMs: number; readonly where: Parameters<typeof reason>[3] },
): BudgetFigures {
  if (figures.measuredMs - lateMs <= figures.limitMs) {
    const excuse = `${text}, but the probing process itself was delayed by ${seconds(lateMs)} in that time`;
    return { ...figures, kept: 'unsure', reason: reason('inconclusive', 'budget', excuse, where) };
  }
  return { ...figures, kept: 'missed', reason: reason('fail', 'budget', text, where) };
}

/** A scheme's budget is skipped if nothing was measured. A budget set by the user then fails. */
function notMeasured(budget: Budget, elsewhere: boolean): BudgetFigures {
  const isRequired = budget.source !== 'scheme' && !elsewhere;
  const limit = countsFailures(budget.name) ? budget.limitMs : seconds(budget.limitMs);
  const text = `${budget.name} was not measured, so its budget of ${limit} cannot be verified`;
  return {
    ...budget,
    measuredMs: undefined,
    from: undefined,
    kept: 'not measured',
    reason: isRequired ? reason('fail', 'never-ran', text) : undefined,
  };
}

function judgeFailures(
  budget: Budget,
  { name, place }: { readonly name: string; readonly place: string | undefined },
  { lanes, failures: window }: BudgetInput,
): BudgetFigures {
  const found = failuresOf(lanes, { name, place, window });
  if (found === undefined) return notMeasured(budget, false);
  const { failed, attempts } = found;
  const [first] = failed;
  const figures = { ...budget, measuredMs: failed.length, from: place ?? first?.event.from };
  if (failed.length <= budget.limitMs) return { ...figures, kept: 'kept', reason: undefined };
  const from = [...new Set(failed.map(({ event }) => event.from))].join(', ');
  const text = `${failed.length} of ${plural(attempts, 'attempt')} of ${first?.event.probe} from ${from} failed (${first?.event.detail ?? 'no reason given'}), the budget is ${budget.limitMs}`;
  return {
    ...figures,
    kept: 'missed',
    reason: reason('fail', 'budget', text, { lines: failed.map(({ line }) => line), atMs: first?.event.startedMs }),
  };
}

const words = { detect: 'to detect the fault', 'fail-over': 'to serve new connections again', recover: 'to recover' } as const;

function judgeTime(
  budget: Budget,
  measuredMs: number | undefined,
  { name, input }: { readonly name: keyof typeof words; readonly input: BudgetInput },
): BudgetFigures {
  if (measuredMs === undefined) return notMeasured(budget, false);
  const figures = { ...budget, measuredMs, from: undefined };
  if (measuredMs <= budget.limitMs) return { ...figures, kept: 'kept', reason: undefined };
  const text = `the cluster took ${seconds(measuredMs)} ${words[name]}, the budget is ${seconds(budget.limitMs)}`;
  const where = { atMs: name === 'recover' ? input.fault.healedMs : input.fault.injectedMs };
  if (measuredMs - input.clockErrorMs <= budget.limitMs) {
    const excuse = `${text}, but the clock error is ${input.clockErrorMs.toFixed(0)} ms`;
    return { ...figures, kept: 'unsure', reason: reason('inconclusive', 'budget', excuse, where) };
  }
  return { ...figures, kept: 'missed', reason: reason('fail', 'budget', text, where) };
}

function judgeCut(budget: Budget, { watches, fault, past, lanes }: BudgetInput, place: string | undefined): BudgetFigures {
  // A victim's own watches need not pass a load balancer.
  const counts = (from: string) => (place === undefined ? !past.includes(from) && !fault.victims.includes(from) : place === from);
  const own = watches.filter(({ from, slowestCutOnVictimMs }) => slowestCutOnVictimMs !== undefined && counts(from));
  const worst = own.toSorted((a, b) => (b.slowestCutOnVictimMs ?? 0) - (a.slowestCutOnVictimMs ?? 0))[0];
  if (worst?.slowestCutOnVictimMs === undefined) return notMeasured(budget, false);
  const figures = { ...budget, measuredMs: worst.slowestCutOnVictimMs, from: worst.from };
  if (figures.measuredMs <= budget.limitMs) return { ...figures, kept: 'kept', reason: undefined };
  const text = `a watch from ${worst.from} on the lost apiserver was cut after ${seconds(figures.measuredMs)}, the budget is ${seconds(budget.limitMs)}`;
  const { injectedMs: atMs = 0 } = fault;
  return overBudget(figures, { text, lateMs: lateAt(lanes, worst.from, atMs, atMs + figures.measuredMs), where: { atMs } });
}

/** Delays make gaps longer but hide none, so this is only a note, unless the user set the budget. */
function judgeOwnDelay(budget: Budget, { ownDelays }: BudgetInput): BudgetFigures {
  const worst = ownDelays.toSorted((a, b) => b.worstMs - a.worstMs)[0];
  const figures = { ...budget, measuredMs: worst?.worstMs ?? 0, from: worst?.from };
  if (worst === undefined || worst.worstMs <= budget.limitMs) return { ...figures, kept: 'kept', reason: undefined };
  const text = `the probing process at ${worst.from} was delayed by ${seconds(worst.worstMs)} (more than ${seconds(budget.limitMs)}): gaps may be shorter than measured, never longer`;
  const verdict = budget.source === 'scheme' ? 'note' : 'inconclusive';
  return { ...figures, kept: 'unsure', reason: reason(verdict, 'own-delay', text, { lines: [worst.line] }) };
}
