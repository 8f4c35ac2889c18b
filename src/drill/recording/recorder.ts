/** Writes a recording. Each event is written before it is used. */

import { closeSync, fsyncSync, openSync, readFileSync, renameSync, rmSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { makeDirectory } from '../../local/directories.ts';
import type { RecordedEvent } from '../../model/event.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { countKey, type RecordingFooter, type RecordingHeader, recordingFormat, shiftEvent } from './recording.ts';

export interface DrillRecorder {
  readonly file: string;
  /** Expects times since the recording's start. */
  readonly record: (event: RecordedEvent) => void;
  /** Writes the end and syncs the file. Nothing can be recorded afterwards. */
  readonly end: (input: { readonly atMs: number; readonly complete: boolean }) => void;
}

export type HeaderInput = Omit<RecordingHeader, 'kind' | 'format'>;

/** Creates the file, readable only by its owner. Throws DRILL_RECORDING if it exists or cannot be written. */
export function drillRecorder(file: string, header: HeaderInput): DrillRecorder {
  let descriptor: number | undefined = attempt(file, () => {
    makeDirectory(dirname(file));
    return openSync(file, 'wx', 0o600);
  });
  const counts = new Map<string, number>();
  const write = (value: object) =>
    attempt(file, () => {
      if (descriptor === undefined) throw new Error('its end has already been written');
      // In a single write, so that a crash can only truncate the last line.
      writeSync(descriptor, `${JSON.stringify(value)}\n`);
    });
  write({ kind: 'recording', format: recordingFormat, ...header });
  return {
    file,
    record(event) {
      write(shiftEvent(event, tenths));
      counts.set(countKey(event), (counts.get(countKey(event)) ?? 0) + 1);
    },
    end({ atMs, complete }) {
      const footer: RecordingFooter = { kind: 'end', atMs: tenths(atMs), complete, counts: Object.fromEntries(counts) };
      write(footer);
      attempt(file, () => {
        if (descriptor === undefined) return;
        fsyncSync(descriptor);
        closeSync(descriptor);
      });
      descriptor = undefined;
    },
  };
}

/** Compresses a finished recording to about a fifteenth, and returns the new path. Keeps the old file until the new one is on disk. */
export function packRecording(file: string): string {
  const packed = `${file}.gz`;
  return attempt(packed, () => {
    const descriptor = openSync(`${packed}.part`, 'w', 0o600);
    writeSync(descriptor, gzipSync(readFileSync(file)));
    fsyncSync(descriptor);
    closeSync(descriptor);
    renameSync(`${packed}.part`, packed);
    rmSync(file);
    return packed;
  });
}

/** Rounds a time to tenths of a millisecond. More digits are noise, and would be a third of the file. */
function tenths(ms: number): number {
  return Math.round(ms * 10) / 10;
}

function attempt<T>(file: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new Failure('DRILL_RECORDING', `${file} cannot be written: ${messageOf(error)}`, {
      cause: error,
    });
  }
}
