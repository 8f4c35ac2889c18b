/** Whether a silent node may be fenced. Pure. */

import type { Report } from './peers.ts';
import { leaseMs, type Pledge } from './pledge.ts';

/** For clocks that run at different speeds, and a watchdog that fires late. */
const marginMs = 2000;
/** Far above the 5 s for which a living host may be slow. */
const powerOffMs = 9000;

/** The ports of a switch that has failed return one by one. */
const recoveryMs = 60_000;

export function silenceNeededMs({ seconds }: Pledge, byWatchdog: boolean): number {
  return byWatchdog ? leaseMs + (seconds ?? Number.POSITIVE_INFINITY) * 1000 + marginMs : powerOffMs;
}

export interface Evidence {
  readonly pledge: Pledge;
  readonly byWatchdog: boolean;
  /** Of the witnesses in the pledge; undefined: it has not answered. */
  readonly reports: ReadonlyMap<string, Report | undefined>;
  /** Its kubelet has renewed its lease during the silence. */
  readonly isRenewed: boolean;
  /** Since half of the nodes were silent at once. */
  readonly calmMs: number;
}

/** undefined: it may. */
export function objection({ pledge, byWatchdog, reports, isRenewed, calmMs }: Evidence): string | undefined {
  const those = (has: (report: Report | undefined) => boolean) => pledge.witnesses.filter((name) => has(reports.get(name)));
  const [missing, reaching] = [those((report) => report === undefined), those((report) => report?.answers === true)];
  const hearing = those((report) => report !== undefined && report.silentMs < silenceNeededMs(pledge, byWatchdog));
  if (reaching.length > 0) return `it still answers ${reaching.join(', ')}`;
  if (isRenewed) return 'its kubelet still reports';
  if (calmMs < recoveryMs) return 'half of the nodes are silent, or were a minute ago';
  // One witness is enough to keep a watchdog fed.
  if (byWatchdog ? missing.length > 0 : missing.length * 2 >= pledge.witnesses.length)
    return `${missing.join(', ')} cannot be asked, and may still reach it`;
  if (hearing.length > 0) return `${hearing.join(', ')} heard it a moment ago`;
  if (those((report) => (report?.boot ?? pledge.boot) !== pledge.boot).length > 0) return 'its agent has left in order';
  // After a power cut, it may only boot more slowly than the others.
  return those((report) => report?.boot === pledge.boot).length === 0 ? 'no agent has heard it since its own start' : undefined;
}
