/** Compares attempts with budgets while clients run. */

import { failuresSuffix } from '../../model/drill-budgets.ts';
import type { RecordedEvent } from '../../model/event.ts';
import { budgetName } from '../judge/budgets.ts';
import { lateWithin } from '../judge/judge-gaps.ts';
import { ownDelay } from '../judge/lanes.ts';
import type { ProbeEvent } from '../probes/probe-event.ts';

export interface Exceeded {
  readonly budget: string;
  /** Both in milliseconds; for `…-failures` numbers of attempts. */
  readonly limit: number;
  readonly measured: number;
  readonly probe: string;
  readonly from: string;
  readonly lastError: string | undefined;
}

interface Client {
  readonly servedMs: number;
  /** Delays of its process that were reported since then. */
  readonly delays: { readonly event: ProbeEvent }[];
  lastError?: string | undefined;
}

/** A process reports a delay after the attempts that timed out because of it, so attempts are judged this much later. */
const settleMs = 200;

/**
 * Returns a function that takes the events of each place in their order, and returns the first exceeded budget once there is one. A client
 * counts from its first success, so that an outage can be repaired. A silent place exceeds nothing: only SSH may be down.
 */
export function liveBudgets(budgets: ReadonlyMap<string, number>): (event: RecordedEvent) => Exceeded | undefined {
  const places = new Map<string, { readonly clients: Map<string, Client>; waiting: readonly ProbeEvent[] }>();
  const failures = new Map<string, number>();
  let exceeded: Exceeded | undefined;

  function judge({ probe, from, ok, endedMs, detail }: ProbeEvent, client: Client): void {
    if (!ok) client.lastError = detail?.replace(/^#\d+ /, '');
    const compare = (budget: string, measured: number) => {
      const limit = budgets.get(budget);
      if (limit !== undefined && measured > limit) exceeded ??= { budget, limit, measured, probe, from, lastError: client.lastError };
    };
    const name = budgetName(probe);
    const gapMs = endedMs - client.servedMs - lateWithin(client.delays, client.servedMs, endedMs);
    compare(budgets.has(`${name}@${from}`) ? `${name}@${from}` : name, gapMs);
    if (ok) return;
    for (const budget of [`${name}${failuresSuffix}`, `${name}${failuresSuffix}@${from}`]) {
      const count = (failures.get(budget) ?? 0) + 1;
      failures.set(budget, count);
      compare(budget, count);
    }
  }

  return (event) => {
    if (event.kind !== 'probe' || exceeded !== undefined) return exceeded;
    const place = places.get(event.from) ?? { clients: new Map<string, Client>(), waiting: [] };
    places.set(event.from, place);
    const { clients } = place;
    if (event.probe === ownDelay) {
      for (const { delays } of clients.values()) delays.push({ event });
      return undefined;
    }
    const isSettled = ({ endedMs }: ProbeEvent) => event.endedMs - endedMs >= settleMs;
    for (const attempt of place.waiting.filter(isSettled)) {
      const client = clients.get(attempt.probe);
      if (client === undefined) continue;
      judge(attempt, client);
      const delays = client.delays.filter((delay) => delay.event.endedMs > attempt.endedMs);
      if (attempt.ok) clients.set(attempt.probe, { servedMs: attempt.endedMs, delays });
    }
    place.waiting = place.waiting.filter((attempt) => !isSettled(attempt));
    if (clients.has(event.probe)) place.waiting = [...place.waiting, event];
    else if (event.ok) clients.set(event.probe, { servedMs: event.endedMs, delays: [] });
    return exceeded;
  };
}
