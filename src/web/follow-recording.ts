/** Follows the recording that a drill in another process is writing, line by line, until its end. */

import type { Dirent } from 'node:fs';
import { type FileHandle, open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { setTimeout as after } from 'node:timers/promises';
import { headerSchema, readAs, readEvent, readFields, Unreadable } from '../drill/recording/line-schemas.ts';
import { type RecordingHeader, recordingFormat } from '../drill/recording/recording.ts';
import type { RecordedEvent } from '../model/event.ts';

export interface FollowInput {
  readonly directory: string;
  /** Recordings of other clusters are skipped. */
  readonly cluster: string;
  readonly signal: AbortSignal;
  readonly begun: (name: string, header: RecordingHeader) => void;
  readonly event: (event: RecordedEvent) => void;
  /** Nothing was written for a while. */
  readonly silent: () => void;
  /** `complete`: its last line was read; otherwise the file disappeared. */
  readonly ended: (name: string, complete: boolean) => void;
  /** After each batch of lines. */
  readonly batch: () => void;
}

/** Without a write for this long, a recording is not a running drill, and a followed one is silent. */
const freshMs = 10_000;
/** Polled: a read without new data takes microseconds, and not every file system notifies. */
const followMs = 100;
const idleMs = 500;
const longestLine = 16 * 1024 * 1024;

interface Followed {
  readonly name: string;
  readonly file: FileHandle;
  readonly decoder: StringDecoder;
  offset: number;
  partial: string;
  header: RecordingHeader | undefined;
  grewAtMs: number;
  silent: boolean;
}

/** Resolves when the signal is aborted. Waits for a missing directory. */
export async function followRecordings(input: FollowInput): Promise<void> {
  const finished = new Set<string>();
  let followed: Followed | undefined;
  try {
    while (!input.signal.aborted) {
      if (followed === undefined || Date.now() - followed.grewAtMs > freshMs) {
        const next = await newest(input.directory, finished, followed?.name);
        if (next !== undefined) {
          if (followed !== undefined) await leave(followed, false);
          followed = next;
        }
      }
      if (followed !== undefined && (await read(followed))) followed = undefined;
      await after(followed === undefined ? idleMs : followMs, undefined, { signal: input.signal }).catch(() => undefined);
    }
  } finally {
    await followed?.file.close();
  }

  /** True at its end. */
  async function read(one: Followed): Promise<boolean> {
    const verdict = await readMore(one, input);
    if (verdict === 'more') return false;
    finished.add(one.name);
    await leave(one, verdict === 'complete');
    return true;
  }

  async function leave(one: Followed, complete: boolean): Promise<void> {
    finished.add(one.name);
    await one.file.close();
    if (one.header !== undefined) input.ended(one.name, complete);
  }
}

/** Opens the newest recording that is being written: an open file can be read to its end even if it is compressed and removed. */
async function newest(directory: string, finished: ReadonlySet<string>, current: string | undefined): Promise<Followed | undefined> {
  const files = await readdir(directory, { withFileTypes: true }).catch((): Dirent[] => []);
  let found: { readonly name: string; readonly atMs: number } | undefined;
  for (const entry of files) {
    const { name } = entry;
    if (!entry.isFile() || !name.endsWith('.ndjson') || finished.has(name) || name === current) continue;
    const atMs = (await stat(join(directory, name)).catch(() => undefined))?.mtimeMs ?? 0;
    if (Date.now() - atMs < freshMs && atMs > (found?.atMs ?? 0)) found = { name, atMs };
  }
  const file = found === undefined ? undefined : await open(join(directory, found.name)).catch(() => undefined);
  if (found === undefined || file === undefined) return undefined;
  const decoder = new StringDecoder('utf8');
  return { name: found.name, file, decoder, offset: 0, partial: '', header: undefined, grewAtMs: Date.now(), silent: false };
}

async function readMore(one: Followed, input: FollowInput): Promise<'more' | 'complete' | 'gone' | 'foreign'> {
  const buffer = Buffer.allocUnsafe(1 << 20);
  const before = one.offset;
  for (;;) {
    const { bytesRead } = await one.file.read(buffer, 0, buffer.length, one.offset);
    if (bytesRead === 0) break;
    one.offset += bytesRead;
    const lines = (one.partial + one.decoder.write(buffer.subarray(0, bytesRead))).split('\n');
    one.partial = (lines.pop() ?? '').slice(0, longestLine);
    for (const line of lines) {
      const verdict = takeLine(one, line, input);
      if (verdict !== 'more') return verdict;
    }
  }
  if (one.offset > before) {
    one.grewAtMs = Date.now();
    one.silent = false;
    input.batch();
    return 'more';
  }
  const { nlink, size } = await one.file.stat();
  if (nlink === 0 || size < one.offset) return 'gone';
  if (Date.now() - one.grewAtMs > freshMs && !one.silent && one.header !== undefined) {
    one.silent = true;
    input.silent();
    input.batch();
  }
  return 'more';
}

/** Skips unreadable lines: the verdict, which reads the file again, reports them. */
function takeLine(one: Followed, line: string, input: FollowInput): 'more' | 'complete' | 'foreign' {
  if (line.trim() === '') return 'more';
  try {
    const fields = readFields(line);
    if (one.header === undefined) {
      if (fields.format !== recordingFormat) return 'foreign';
      const header = readAs(headerSchema, fields);
      if (header.cluster !== input.cluster) return 'foreign';
      one.header = header;
      input.begun(one.name, header);
      return 'more';
    }
    if (fields.kind === 'end') return 'complete';
    const event = readEvent(fields);
    if (event !== undefined) input.event(event);
    return 'more';
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    return one.header === undefined ? 'foreign' : 'more';
  }
}
