/** The data of the page: finished recordings as charts, or the view of a live cluster and its changes. */

import type { Chart, ChartMark, ChartState } from '../drill/report/chart.ts';
import type { Fact } from '../drill/report/summary.ts';
import type { Result } from '../drill/verdict.ts';
import type { ClusterStatus } from '../health/cluster-status.ts';
import type { Vitals } from '../health/vitals.ts';

/** In the page itself. */
export type PageData = { readonly kind: 'charts'; readonly charts: readonly Chart[] } | FullView;

/** `nowMs`: the server's clock. */
export interface FullView {
  readonly kind: 'view';
  readonly view: View;
  readonly nowMs: number;
}

export interface View {
  readonly cluster: string;
  readonly scheme: string;
  /** undefined before the first status. */
  readonly status?: ClusterStatus;
  readonly vitals?: Vitals;
  readonly poll: Poll;
  readonly drill?: DrillView;
  readonly recordings: readonly RecordingRow[];
}

/** How the status is read from the hosts. In milliseconds of the server's monotonic clock. */
export interface Poll {
  /** Of the poll that is running. */
  readonly startedMs?: number;
  /** When the last status arrived. */
  readonly answeredMs?: number;
  /** Why the last poll failed completely. */
  readonly failed?: string;
}

/** Width of a bucket of a client's attempts. */
export const bucketMs = 250;

export interface Lane {
  readonly probe: string;
  readonly from: string;
}

export interface LaneView extends Lane {
  /** By bucket from the recording's start: 1 served, 2 not served, 3 both, 0 unknown. */
  readonly bits: readonly number[];
}

export interface EventView {
  readonly ms: number;
  readonly text: string;
  readonly tone: 'bad' | 'good' | 'plain';
}

/** A drill while it runs. Milliseconds count from the recording's start. */
export interface DrillView {
  /** Name of its recording: `/recordings/NAME` is its report once it has ended. */
  readonly name: string;
  readonly drill: string;
  readonly fault: string;
  /** silent: nothing was recorded for a while; gone: the recording has no end. */
  readonly state: 'running' | 'silent' | 'ended' | 'gone';
  readonly nowMs: number;
  /** `m1`: `power-off`, while the fault is injected. */
  readonly victims: Readonly<Record<string, string>>;
  readonly lanes: readonly LaneView[];
  /** Holder of the VIP, and the leaders. */
  readonly holders: readonly ChartState[];
  readonly marks: readonly ChartMark[];
  /** The last ones, oldest first. */
  readonly events: readonly EventView[];
  readonly verdict?: VerdictView;
}

export interface VerdictView {
  readonly result: Result;
  readonly headline: string;
  readonly reasons: readonly string[];
  readonly facts: readonly Fact[];
}

/** What a drill has added since the last change. */
export interface DrillMore extends Pick<DrillView, 'nowMs' | 'state' | 'victims' | 'marks' | 'events'> {
  /** New lanes, after the known ones. */
  readonly lanes: readonly Lane[];
  /** Lane, bucket, its bits. */
  readonly bits: readonly (readonly [lane: number, bucket: number, bits: number])[];
  readonly holders: readonly ({ readonly title: string } & ChartState['changes'][number])[];
}

export interface RecordingRow {
  readonly name: string;
  readonly cluster: string;
  readonly scheme: string;
  readonly drill: string;
  /** In words, with the victim: `power-off of m1`. */
  readonly fault: string;
  /** ISO 8601. */
  readonly startedAt: string;
  /** A drill is writing it. */
  readonly growing?: true;
  /** undefined: not judged yet. */
  readonly result?: Result | 'unreadable';
  /** The first reason. */
  readonly why?: string;
}

export type Change =
  | FullView
  | { readonly kind: 'status'; readonly status: ClusterStatus }
  | { readonly kind: 'vitals'; readonly vitals: Vitals }
  | { readonly kind: 'poll'; readonly poll: Poll }
  | { readonly kind: 'drill'; readonly drill: DrillView }
  | { readonly kind: 'more'; readonly more: DrillMore }
  | { readonly kind: 'recordings'; readonly recordings: readonly RecordingRow[] }
  /** Heartbeat, with the server's clock. */
  | { readonly kind: 'beat'; readonly nowMs: number };
