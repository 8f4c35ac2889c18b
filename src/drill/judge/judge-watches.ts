/** Evaluates watches around a fault: when their connections were closed, and when every client received changes again. */

import type { ProbeEvent } from '../probes/probe-event.ts';
import { readWatchDetail } from '../probes/watch-probe.ts';
import type { Recording } from '../recording/recording.ts';
import type { FaultTimes, Lane } from './lanes.ts';
import { longestGap, type Window } from './longest-gap.ts';

export type WatchFigures = WatchVerdict & { readonly from: string };

/** Until when watches can be judged: they receive nothing while the counter that they watch cannot be written, which is a gap of the writes. */
export function watchedUntil({ lines }: Recording, { injectedMs = 0 }: FaultTimes, untilMs: number): number {
  const written = lines.flatMap(({ event }) => (event.kind === 'probe' && event.probe === 'counter' && event.ok ? [event] : []));
  const last = written.findLast(({ startedMs, endedMs }) => startedMs > injectedMs && endedMs <= untilMs - lateMs);
  return last === undefined ? untilMs : last.startedMs + lateMs;
}

/** Returns a result for each place. */
export function judgeWatches(
  recording: Recording,
  lanes: readonly Lane[],
  { injectedMs, victims }: FaultTimes,
  untilMs: number,
): readonly WatchFigures[] {
  const watching = lanes.filter(({ client }) => client !== undefined);
  const addresses = recording.header.machines.filter(({ name }) => victims.includes(name)).map(({ name, address }) => address ?? name);
  const faultMs = injectedMs ?? 0;
  return [...new Set(watching.map(({ from }) => from))].map((from) => {
    const events = watching.filter((lane) => lane.from === from).flatMap(({ attempts }) => attempts.map(({ event }) => event));
    return { from, ...judgeWatch(events, { faultMs, window: { startMs: faultMs, endMs: untilMs }, victim: addresses[0] ?? '' }) };
  });
}

/** Times in milliseconds. */
export interface WatchVerdict {
  readonly clients: number;
  /** Clients whose watch was connected to the victim's apiserver at the time of the fault. */
  readonly onVictim: number;
  /** Connections that were open at the time of the fault and closed after it, and those of them to the victim. */
  readonly cut: number;
  readonly cutOnVictim: number;
  /** From the fault until the last of these connections was closed; undefined if none was. */
  readonly slowestCutMs: number | undefined;
  /** The same for connections to the victim's apiserver. */
  readonly slowestCutOnVictimMs: number | undefined;
  /** The longest time in which a client received no change. */
  readonly gapMs: number;
  /** Whether every client received changes after the fault, until the end of the window. */
  readonly allMoved: boolean;
}

/** A client without changes for this long before the window's end has not recovered. */
const lateMs = 2000;

/** `events`: those of the watches in one place. `victim`: the address of the lost host. */
export function judgeWatch(
  events: readonly ProbeEvent[],
  { faultMs, window, victim }: { readonly faultMs: number; readonly window: Window; readonly victim: string },
): WatchVerdict {
  const watchEvents = events.flatMap((event) => {
    const detail = readWatchDetail(event);
    return detail === undefined ? [] : [{ event, detail }];
  });
  const clients = [...new Set(watchEvents.map(({ detail }) => detail.client))].map((client) => {
    const own = watchEvents.filter(({ detail }) => detail.client === client);
    const last = own.findLast(({ event, detail }) => detail.kind === 'change' && event.endedMs <= faultMs)?.detail;
    const cut = own.find(({ event, detail }) => detail.kind === 'cut' && event.startedMs <= faultMs && event.endedMs >= faultMs);
    const ownEvents = own.map(({ event }) => event);
    return {
      onVictim: last?.kind === 'change' && last.peer === victim,
      cutMs: cut === undefined ? undefined : cut.event.endedMs - faultMs,
      gapMs: longestGap(ownEvents, window).lengthMs,
      moved: ownEvents.some((event) => event.ok && event.endedMs > faultMs && event.endedMs > window.endMs - lateMs),
    };
  });
  const cuts = clients.flatMap(({ cutMs }) => (cutMs === undefined ? [] : [cutMs]));
  const cutsOnVictim = clients.flatMap(({ cutMs, onVictim }) => (cutMs === undefined || !onVictim ? [] : [cutMs]));
  return {
    clients: clients.length,
    onVictim: clients.filter(({ onVictim }) => onVictim).length,
    cut: cuts.length,
    cutOnVictim: cutsOnVictim.length,
    slowestCutMs: cuts.length === 0 ? undefined : Math.max(...cuts),
    slowestCutOnVictimMs: cutsOnVictim.length === 0 ? undefined : Math.max(...cutsOnVictim),
    gapMs: Math.max(...clients.map(({ gapMs }) => gapMs), 0),
    allMoved: clients.every(({ moved }) => moved),
  };
}
