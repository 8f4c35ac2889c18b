/** Format of a drill's recording: a header, events in order of time, a footer. One JSON object per line. */

import type { RecordedEvent } from '../../model/event.ts';

/** Incremented when older versions of trivet would misread a recording. */
export const recordingFormat = 1;

export interface RecordedMachine {
  readonly name: string;
  /** The address that its apiserver advertises. Identifies the apiserver of a watch. */
  readonly address?: string;
  readonly roles: readonly string[];
}

/** A planned probe; the drill fails if it never ran. */
export interface PlannedProbe {
  readonly probe: string;
  readonly from: string;
  /** Interval between two attempts; undefined if they have none. */
  readonly everyMs?: number;
}

export interface RecordingHeader {
  readonly kind: 'recording';
  readonly format: number;
  /** Version of trivet that recorded it. */
  readonly trivet: string;
  readonly cluster: string;
  /** The variant: `vip-on-masters/haproxy`. */
  readonly scheme: string;
  readonly profile?: 'standard' | 'good-lan';
  /** Name of the drill: `machine-power-off`. */
  readonly drill: string;
  /** Description: `power-off of m1`. */
  readonly fault: string;
  readonly machines: readonly RecordedMachine[];
  readonly probes: readonly PlannedProbe[];
  /** Wall clock time of the start. All other times are milliseconds since then. */
  readonly startedAt: string;
  /** no-writes: the fault breaks the quorum of etcd, so writes must be refused until it is undone. Default service. */
  readonly expects?: 'service' | 'no-writes';
  /** Milliseconds by name. They override those of the scheme. */
  readonly budgets: Readonly<Record<string, number>>;
  /** Clock errors of places with a different clock than the recorder's. */
  readonly clocks?: readonly { readonly from: string; readonly errorMs: number }[];
}

export interface RecordingFooter {
  readonly kind: 'end';
  /** Length of the recording. */
  readonly atMs: number;
  /** false: stopped early by Ctrl-C or a failure. */
  readonly complete: boolean;
  /** Number of events by kind, and of probe events by probe. Shows whether lines are missing. */
  readonly counts: Readonly<Record<string, number>>;
}

export interface RecordedLine {
  /** Line number in the file, from 1. */
  readonly line: number;
  readonly event: RecordedEvent;
}

/** A defect of the file. The verdict cannot be a pass. */
export interface RecordingDefect {
  readonly line: number;
  readonly what: string;
}

export interface Recording {
  /** Name of its source. */
  readonly name: string;
  readonly header: RecordingHeader;
  /** In order of time. */
  readonly lines: readonly RecordedLine[];
  /** The footer's length, or the last event's time. */
  readonly endMs: number;
  readonly footer: RecordingFooter | undefined;
  readonly defects: readonly RecordingDefect[];
  /** Number of lines of unknown kinds. */
  readonly unknownLines: number;
}

/** Milliseconds since the recording's start. */
export function timeOf(event: RecordedEvent): number {
  return event.kind === 'probe' ? event.endedMs : event.atMs;
}

/** Returns the key under which the footer counts an event. */
export function countKey(event: RecordedEvent): string {
  return event.kind === 'probe' ? `probe ${event.probe}` : event.kind;
}
