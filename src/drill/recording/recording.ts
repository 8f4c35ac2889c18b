/** Format of a drill's recording: a header, events in order of time, a footer. One JSON object per line. */

import type * as z from 'zod';
import type { RecordedEvent } from '../../model/event.ts';
import type { footerSchema, headerSchema } from './line-schemas.ts';

/** Incremented when older versions of trivet would misread a recording. */
export const recordingFormat = 1;

export type RecordingHeader = Readonly<z.infer<typeof headerSchema>>;
export type RecordingFooter = Readonly<z.infer<typeof footerSchema>>;
export type PlannedProbe = RecordingHeader['probes'][number];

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

/** Changes each time of an event, for example to that of another clock. */
export function shiftEvent(event: RecordedEvent, shift: (ms: number) => number): RecordedEvent {
  if (event.kind === 'probe') return { ...event, startedMs: shift(event.startedMs), endedMs: shift(event.endedMs) };
  return { ...event, atMs: shift(event.atMs) };
}
