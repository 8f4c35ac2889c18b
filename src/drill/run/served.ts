/** Tracks which clients are served. */

import { ownClientProbe } from '../../model/drill-budgets.ts';
import type { RecordedEvent } from '../../model/event.ts';
import type { PlannedProbe } from '../recording/recording.ts';

export interface Served {
  readonly take: (event: RecordedEvent) => void;
  /** Returns clients without enough successes yet, with their last error: `watch from w1 (ECONNREFUSED)`. */
  readonly notYet: () => readonly string[];
  /** Returns probes (default: of all) with a client that was not served since `sinceMs`, or that failed shortly before `nowMs`. */
  readonly notSince: (sinceMs: number, nowMs: number, probes?: readonly string[]) => readonly string[];
  /** When the last acknowledged write began. */
  readonly writtenMs: () => number;
}

interface Client {
  readonly planned: PlannedProbe;
  served: number;
  /** When the last success began. For a watch: when it ended, as a change begins with the previous one. */
  servedMs: number;
  failedMs: number;
  /** Reason of the last failure. */
  detail: string | undefined;
}

/** Required successes. A kubelet answers at most twice a second. */
const enough = 20;
const enoughPods = 2;
/** Required time without failures. */
const quietMs = 2000;

export function servedClients(planned: readonly PlannedProbe[]): Served {
  const clients = new Map<string, Client>();
  const byPlace = new Map(planned.map((one) => [placeOf(one), one]));
  const describe = ({ probe, from }: PlannedProbe) => `${probe} from ${from}`;
  const clientsOf = (one: PlannedProbe) => [...clients.values()].filter((client) => client.planned === one);
  return {
    take(event) {
      if (event.kind !== 'probe') return;
      const place = byPlace.get(placeOf(event));
      if (place === undefined) return;
      const key = event.probe === 'watch' ? `${placeOf(event)} ${(event.detail ?? '').split(' ')[0]}` : placeOf(event);
      const client = clients.get(key) ?? {
        planned: place,
        served: 0,
        servedMs: Number.NEGATIVE_INFINITY,
        failedMs: Number.NEGATIVE_INFINITY,
        detail: undefined,
      };
      clients.set(key, client);
      if (event.ok) {
        client.served += 1;
        client.servedMs = Math.max(client.servedMs, event.probe === 'watch' ? event.endedMs : event.startedMs);
      } else {
        client.failedMs = Math.max(client.failedMs, event.endedMs);
        client.detail = event.detail;
      }
    },
    writtenMs: () => Math.max(...[...clients.values()].flatMap((client) => (client.planned.probe === 'writes' ? [client.servedMs] : []))),
    notYet() {
      return planned
        .filter(
          (one) =>
            clientsOf(one).reduce((sum, { served }) => sum + served, 0) <
            (['kubelet', ownClientProbe].includes(one.probe) ? enoughPods : enough),
        )
        .map((one) => {
          const attempted = clientsOf(one);
          const detail = attempted.length === 0 ? 'no attempt has ended' : attempted.find((client) => client.detail !== undefined)?.detail;
          return detail === undefined ? describe(one) : `${describe(one)} (${detail})`;
        });
    },
    notSince(sinceMs, nowMs, probes) {
      return planned
        .filter((one) => {
          if (probes?.includes(one.probe) === false) return false;
          const own = clientsOf(one);
          return (
            own.length === 0 ||
            own.some(({ servedMs, failedMs }) => {
              const fromMs = Math.max(sinceMs, failedMs);
              return servedMs < fromMs || nowMs - fromMs < quietMs;
            })
          );
        })
        .map(describe);
    },
  };
}

function placeOf({ probe, from }: { readonly probe: string; readonly from: string }): string {
  return `${probe}\n${from}`;
}
