/** Extracts a script's output from a stream as it arrives, dropping the markers and whatever the login shell prints. */

import { endMarker, startMarker } from './remote-script.ts';

export interface ScriptOutput {
  /** Returns the bytes that are now known to be the script's, or those of processes that it left behind. */
  readonly take: (chunk: Buffer) => Buffer;
  readonly isWhole: () => boolean;
}

export function scriptOutput(token: string): ScriptOutput {
  const start = Buffer.from(startMarker(token));
  const end = Buffer.from(endMarker(token));
  let state: 'before' | 'within' | 'after' = 'before';
  let held: Buffer = Buffer.alloc(0);
  const take = (chunk: Buffer): Buffer => {
    if (state === 'after') return chunk;
    let bytes = held.length === 0 ? chunk : Buffer.concat([held, chunk]);
    if (state === 'before') {
      held = bytes.subarray(-start.length);
      if (!bytes.includes(start)) return Buffer.alloc(0);
      bytes = bytes.subarray(bytes.indexOf(start) + start.length);
      state = 'within';
    }
    const at = bytes.indexOf(end);
    if (at !== -1) {
      state = 'after';
      return Buffer.concat([bytes.subarray(0, at), bytes.subarray(at + end.length)]);
    }
    // The next chunk may complete the marker.
    const last = bytes.subarray(bytes.lastIndexOf(end.subarray(0, 1)));
    held = last.equals(end.subarray(0, last.length)) ? last : Buffer.alloc(0);
    return bytes.subarray(0, bytes.length - held.length);
  };
  return { take, isWhole: () => state === 'after' };
}
