/** Converts a recording to compact chart data: attempts as deltas, failures by number, states as changes only. */

import { plural } from '../../model/text.ts';
import { stateOf } from '../judge/judge-times.ts';
import { type Attempt, type Lane, ownDelay } from '../judge/lanes.ts';
import { seconds } from '../judge/reason.ts';
import type { Recording } from '../recording/recording.ts';
import { timeOf } from '../recording/recording.ts';
import type { Verdict } from '../verdict.ts';
import { type Chart, type ChartGap, type ChartLane, type ChartMark, type ChartState, compareLanes, type Tone } from './chart.ts';
import { faultText } from './event-lines.ts';
import type { Judged } from './judged.ts';
import { noticedFromMs } from './summary.ts';
import { encodeTrack, type TrackAttempt } from './track.ts';

export function recordingChart({ recording, lanes, verdict }: Judged): Chart {
  const places = Map.groupBy(lanes.toSorted(compareLanes), ({ probe, from }) => `${probe} from ${from}`);
  return {
    title: recording.name,
    zeroMs: Math.round(verdict.fault.injectedMs ?? 0),
    endMs: Math.round(recording.endMs),
    lanes: [...places].map(([title, clients]) => chartLane(title, clients, verdict, recording)),
    states: chartStates(recording),
    marks: recording.lines.flatMap(({ event }) => markOf(event) ?? []),
  };
}

/** Returns the mark of a fault event; undefined for others. */
export function markOf(event: Recording['lines'][number]['event']): ChartMark | undefined {
  if (event.kind !== 'fault') return undefined;
  return { ms: Math.round(event.atMs), text: faultText(event), kind: event.state === 'injected' ? 'fault' : 'recovered' };
}

function chartLane(title: string, lanes: readonly Lane[], verdict: Verdict, recording: Recording): ChartLane {
  const reasons: string[] = [];
  const numbers = new Map<string, number>();
  const numberOf = ({ event }: Attempt): number => {
    const reason = (event.detail ?? 'failed').replace(/^#\d+ /, '').slice(0, 200);
    const known = numbers.get(reason);
    // Further reasons share the last number.
    if (known !== undefined || reasons.length >= 1000) return known ?? reasons.length;
    reasons.push(reason);
    numbers.set(reason, reasons.length);
    return reasons.length;
  };
  const [{ probe, from } = { probe: '', from: '' }] = lanes;
  const gaps = verdict.gaps.filter((gap) => gap.probe === probe && gap.from === from);
  const worst = gaps.toSorted((a, b) => b.gapMs - a.gapMs)[0];
  const attempts = lanes.flatMap((lane) => lane.attempts);
  const failures = attempts.filter(({ event }) => !event.ok).length;
  const late = attempts.reduce((most, { event }) => Math.max(most, event.endedMs - event.startedMs), 0);
  return {
    title,
    note:
      probe === ownDelay
        ? `late ${plural(attempts.length, 'time')}, at most ${seconds(late)}`
        : `longest gap ${seconds(worst?.gapMs ?? 0)}; ${failures} of ${attempts.length} failed`,
    tracks: lanes.map((lane) => encodeTrack(trackOf(lane, numberOf))),
    spans: probe === ownDelay,
    reasons,
    gap: gapOf(worst, verdict, noticedFromMs(recording, probe)),
    bad: verdict.budgets.some(({ kept, reason }) => kept === 'missed' && reason?.text.startsWith(`${probe} from ${from}`) === true),
  };
}

/** Returns the attempts in order of time. */
export function trackOf({ client, attempts }: Lane, numberOf: (attempt: Attempt) => number): readonly TrackAttempt[] {
  return attempts
    .map((attempt) => ({
      // A request counts at its start, a change received by a watch at its end.
      at: Math.round(client === undefined ? attempt.event.startedMs : attempt.event.endedMs),
      lasted: Math.round(attempt.event.endedMs - attempt.event.startedMs),
      failed: attempt.event.ok ? 0 : numberOf(attempt),
    }))
    .toSorted((a, b) => a.at - b.at);
}

function gapOf(worst: Verdict['gaps'][number] | undefined, { fault, gaps }: Verdict, shownMs: number): ChartGap | undefined {
  if (worst === undefined || worst.gapMs < shownMs || fault.injectedMs === undefined) return undefined;
  const untilMs = gaps.reduce((latest, { endMs }) => Math.max(latest, endMs ?? 0), 0);
  const fromMs = Math.round(worst.beginMs ?? 0);
  return { fromMs, toMs: Math.round(worst.endMs ?? Math.max(untilMs, fromMs + worst.gapMs)) };
}

export function chartStates({ lines, header }: Recording): readonly ChartState[] {
  const hosts = header.machines.map(({ name }) => name);
  const states = new Map<string, { ms: number; is: string; tone: Tone }[]>();
  for (const { event } of lines) {
    const state = stateOf(event);
    if (state === undefined) continue;
    const changes = states.get(state.of) ?? [];
    states.set(state.of, changes);
    if (changes.at(-1)?.is === state.is) continue;
    changes.push({ ms: Math.round(timeOf(event)), is: state.is, tone: toneOf(state.is, state.good, hosts) });
  }
  return [...states].toSorted(([a], [b]) => rank(a) - rank(b)).map(([title, changes]) => ({ title, changes }));
}

/** `hosts`: in the order of their colours. */
export function toneOf(is: string, good: boolean, hosts: readonly string[]): Tone {
  if (hosts.includes(is)) return hosts.indexOf(is) % 6;
  if (good) return 'good';
  return is === 'SUSPECT' || is === 'DRAIN' || is === 'learner' || is === 'Unknown' ? 'warn' : 'bad';
}

/** Holders and leaders first. */
function rank(title: string): number {
  const order = [/^VIP$/, /^etcd leader$/, /^kube-/, / sees /, /^etcd /, /^node /];
  const found = order.findIndex((pattern) => pattern.test(title));
  return found === -1 ? order.length : found;
}
