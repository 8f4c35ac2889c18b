/** Data of a chart: clients and states over time. Times are integers, in milliseconds since the recording's start. */

/** `T`: a client's attempts, as text for a page (track.ts) or decoded. */
export interface Chart<T = string> {
  readonly title: string;
  /** Zero of the timeline: the fault, or the start. */
  readonly zeroMs: number;
  readonly endMs: number;
  readonly lanes: readonly ChartLane<T>[];
  readonly states: readonly ChartState[];
  readonly marks: readonly ChartMark[];
}

/** One probe in one place. */
export interface ChartLane<T = string> {
  readonly title: string;
  readonly note: string;
  /** One for each client: there are several watches. */
  readonly tracks: readonly T[];
  /** Whether an entry covers its own duration; otherwise it covers the time until the next one. */
  readonly spans: boolean;
  /** Messages of failed attempts. Tracks refer to them by index. */
  readonly reasons: readonly string[];
  /** The longest time without success around the fault, if longer than the usual interval. */
  readonly gap?: ChartGap | undefined;
  /** The client is not served now, or missed its budget. */
  readonly bad?: boolean;
}

export interface ChartGap {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A part of the cluster that is in exactly one state at any time. */
export interface ChartState {
  readonly title: string;
  readonly changes: readonly { readonly ms: number; readonly is: string; readonly tone: Tone }[];
}

/** good and bad; or the number, 0 to 5, of one of several equally good values, such as hosts. */
export type Tone = 'good' | 'warn' | 'bad' | number;

/** A moment that all lanes show. */
export interface ChartMark {
  readonly ms: number;
  readonly text: string;
  readonly kind: 'fault' | 'recovered';
}

/** The most important probes first; the rest by name. */
const order = ['new connections', 'linearizable reads', 'writes', 'reused connection', 'watch', 'kubelet', 'application', 'dns'];

/** By probe, then by place, outside first. */
export function compareLanes(a: Place, b: Place): number {
  const rank = ({ probe }: Place) => (order.includes(probe) ? order.indexOf(probe) : order.length);
  const outside = ({ from }: Place) => (from === 'outside' ? 0 : 1);
  return rank(a) - rank(b) || a.probe.localeCompare(b.probe) || outside(a) - outside(b) || a.from.localeCompare(b.from);
}

interface Place {
  readonly probe: string;
  readonly from: string;
}
