/** Reads a recording from a file or a stream. Rejects other files, and lists defects of incomplete ones. */

import { createReadStream } from 'node:fs';
import { basename } from 'node:path';
import { createGunzip } from 'node:zlib';
import { Failure, messageOf } from '../../model/failure.ts';
import { type Fields, footerSchema, headerSchema, readAs, readEvent, readFields } from './line-schemas.ts';
import { type Line, linesOf } from './lines.ts';
import {
  type RecordedLine,
  type Recording,
  type RecordingDefect,
  type RecordingFooter,
  type RecordingHeader,
  recordingFormat,
  timeOf,
} from './recording.ts';
import { openSources, sourceOf } from './sources.ts';

/** Maximum number of defects to list. More are only counted. */
const defectsTold = 20;
/** Maximum number of lines: an hour at ten times the usual rate. */
const maxLines = 5_000_000;

/** `source`: a file (gzip if it ends in .gz) or its bytes. Throws DRILL_RECORDING with the line if this trivet cannot read it. */
export async function readRecording(source: string | AsyncIterable<Uint8Array | string>, name?: string): Promise<Recording> {
  const shown = name ?? (typeof source === 'string' ? basename(source) : 'recording');
  const reader = recordingReader(shown);
  try {
    for await (const lines of linesOf(typeof source === 'string' ? open(source) : source)) {
      for (const line of lines) reader.take(line);
    }
  } catch (error) {
    if (error instanceof Failure) throw error;
    const reason = messageOf(error);
    // A compressed file may be truncated. The part before that is read as an incomplete recording.
    if (!reader.begun()) throw new Failure('DRILL_RECORDING', `${shown} cannot be read: ${reason}`, { cause: error });
    reader.broken(reason);
  }
  return reader.end();
}

function open(path: string): AsyncIterable<Uint8Array> {
  const file = createReadStream(path, { highWaterMark: 1 << 20 });
  if (!path.endsWith('.gz')) return file;
  const unpacked = createGunzip({ chunkSize: 1 << 20 });
  file.on('error', (error) => unpacked.destroy(error));
  return file.pipe(unpacked);
}

interface Reader {
  readonly take: (line: Line) => void;
  readonly begun: () => boolean;
  readonly broken: (reason: string) => void;
  readonly end: () => Recording;
}

function recordingReader(name: string): Reader {
  let header: RecordingHeader | undefined;
  let footer: RecordingFooter | undefined;
  let unknownLines = 0;
  let lastLine = 0;
  let defectCount = 0;
  const defects: RecordingDefect[] = [];
  const lines: RecordedLine[] = [];
  const unknown = new Map<string, number>();
  const sources = openSources();

  const defect = (line: number, what: string) => {
    defectCount += 1;
    if (defects.length < defectsTold) defects.push({ line, what });
  };

  function takeEvent(number: number, fields: Fields): void {
    const event = readEvent(fields);
    if (event === undefined) {
      unknownLines += 1;
      unknown.set(String(fields.kind), (unknown.get(String(fields.kind)) ?? 0) + 1);
      return;
    }
    const laterMs = sources.take(event);
    if (laterMs !== undefined) {
      defect(number, `out of order: ${sourceOf(event)} goes back from ${seconds(laterMs)} to ${seconds(timeOf(event))}`);
    }
    lines.push({ line: number, event });
  }

  function takeFields(number: number, text: string): void {
    const fields = readFields(text);
    const { kind } = fields;
    if (header === undefined) {
      header = headerOf(name, number, fields);
      return;
    }
    if (kind === 'recording') throw new Failure('DRILL_RECORDING', `${name}, line ${number}: a second header: two recordings in one file`);
    if (footer !== undefined) defect(number, 'there are lines after the end');
    else if (kind === 'end') footer = readAs(footerSchema, fields);
    else takeEvent(number, fields);
  }

  return {
    begun: () => header !== undefined,
    broken: (reason) => defect(lastLine + 1, `unreadable from here on: ${reason}`),
    take({ number, text, ended }) {
      lastLine = number;
      if (lines.length >= maxLines) throw new Failure('DRILL_RECORDING', `${name}, line ${number}: more than ${maxLines} events`);
      try {
        takeFields(number, text);
      } catch (error) {
        if (error instanceof Failure) throw error;
        const reason = messageOf(error);
        if (header === undefined) throw notARecording(name, `line ${number}: ${reason}`);
        defect(number, ended ? `unreadable: ${reason}` : 'truncated in the middle of a line');
      }
    },
    end() {
      if (header === undefined) throw notARecording(name, 'it is empty');
      if (footer === undefined) defect(lastLine, 'truncated: the end is missing');
      else if (!footer.complete) defect(lastLine, 'the drill was stopped before its end');
      else for (const what of miscounts(footer, new Map([...unknown, ...sources.counts()]))) defect(lastLine, what);
      if (defectCount > defects.length) defects.push({ line: lastLine, what: `and ${defectCount - defects.length} more` });
      // Places report in turns, so the lines of a file are only roughly in order.
      lines.sort((a, b) => timeOf(a.event) - timeOf(b.event) || a.line - b.line);
      const lastMs = lines.reduce((latestMs, { event }) => Math.max(latestMs, timeOf(event)), 0);
      return { name, header, lines, endMs: Math.max(footer?.atMs ?? 0, lastMs), footer, defects, unknownLines };
    },
  };
}

function headerOf(name: string, line: number, fields: Fields): RecordingHeader {
  const { kind, format, trivet: made } = fields;
  if (kind !== 'recording') throw notARecording(name, `line ${line} is not a header`);
  if (typeof format === 'number' && format > recordingFormat) {
    throw new Failure(
      'DRILL_RECORDING',
      `${name}, line ${line}: format ${format}, of a newer trivet; this one reads ${recordingFormat} and older`,
      {
        remedy: `use trivet ${typeof made === 'string' && /^[\w.+-]{1,40}$/.test(made) ? made : 'the version that recorded it,'} or newer`,
      },
    );
  }
  try {
    return readAs(headerSchema, fields);
  } catch (error) {
    throw new Failure('DRILL_RECORDING', `${name}, line ${line}: invalid header: ${messageOf(error)}`);
  }
}

function notARecording(name: string, why: string): Failure {
  return new Failure('DRILL_RECORDING', `${name} is not a recording of a drill: ${why}`, {
    remedy: 'use a file that begins with {"kind":"recording",…}',
  });
}

function miscounts(footer: RecordingFooter, counts: ReadonlyMap<string, number>): readonly string[] {
  const names = new Set([...Object.keys(footer.counts), ...counts.keys()]);
  return [...names].flatMap((name) => {
    const listed = Object.hasOwn(footer.counts, name) ? (footer.counts[name] ?? 0) : 0;
    const found = counts.get(name) ?? 0;
    return listed === found ? [] : [`lines are missing or were added: the end lists ${listed} of ${name}, found ${found}`];
  });
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}
