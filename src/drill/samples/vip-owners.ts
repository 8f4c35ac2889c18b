/** Determines the VIP holder over time from the observations of all hosts. Pure. */

import type { RecordedEvent } from '../../model/event.ts';
import type { HostObservations } from './host-observations.ts';

type VipEvent = Extract<RecordedEvent, { readonly kind: 'vip' }>;

/** A host certainly held the VIP from `fromMs` to `untilMs`. `lostMs`: the first observation without it. */
interface Holding {
  readonly machine: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly lostMs: number;
}

/**
 * Returns changes in order of time, with the times of the observations. An unreachable host counts as the holder until another host has the
 * VIP. Reports two owners only if both certainly held it, considering clock errors and the time between observations.
 */
export function vipEvents(machines: readonly HostObservations[]): readonly VipEvent[] {
  const holdings = machines.flatMap(holdingsOf);
  const times = holdings.flatMap(({ fromMs, lostMs }) => [fromMs, lostMs]).filter(Number.isFinite);
  if (holdings.length === 0) {
    const first = Math.min(
      ...machines.flatMap(({ observations }) => observations.filter(({ kind }) => kind === 'holds').map(({ atMs }) => atMs)),
    );
    return Number.isFinite(first) ? [{ kind: 'vip', atMs: first, owner: undefined }] : [];
  }
  const events: VipEvent[] = [];
  for (const atMs of [...new Set(times)].toSorted((a, b) => a - b)) {
    const event = ownersAt(holdings, atMs);
    const last = events.at(-1);
    if (last === undefined || last.owner !== event.owner || last.owners?.join() !== event.owners?.join()) events.push(event);
  }
  return events;
}

function ownersAt(holdings: readonly Holding[], atMs: number): VipEvent {
  const begun = holdings.filter(({ fromMs, lostMs }) => fromMs <= atMs && atMs < lostMs).toSorted((a, b) => b.fromMs - a.fromMs);
  const certain = begun.filter(({ untilMs }) => atMs <= untilMs).map(({ machine }) => machine);
  // The host that got it last and is not known to have lost it. A silent one has lost it if another got it since.
  const owner = begun.find((one) => !holdings.some(({ fromMs }) => Math.max(one.fromMs, one.untilMs) < fromMs && fromMs <= atMs))?.machine;
  const owners = [...new Set(certain)].toSorted();
  return { kind: 'vip', atMs, owner, ...(owners.length > 1 ? { owners } : {}) };
}

function holdingsOf({ machine, observations, answeredMs, errorMs }: HostObservations): readonly Holding[] {
  const holdings: Holding[] = [];
  let fromMs: number | undefined;
  for (const observation of observations) {
    if (observation.kind !== 'holds') continue;
    if (observation.holds) fromMs ??= observation.atMs;
    else if (fromMs !== undefined) {
      holdings.push({ machine, fromMs, untilMs: observation.sinceMs - errorMs, lostMs: observation.atMs });
      fromMs = undefined;
    }
  }
  return fromMs === undefined
    ? holdings
    : [...holdings, { machine, fromMs, untilMs: answeredMs - errorMs, lostMs: Number.POSITIVE_INFINITY }];
}
