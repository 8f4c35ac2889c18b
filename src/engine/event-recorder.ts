/** Adds the time to events, writes them as NDJSON to a private file, and passes them to listeners. */

import { closeSync, mkdirSync, openSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Emit, Event } from '../model/event.ts';

export interface RecorderInput {
  readonly file: string;
  readonly now?: () => Date;
  readonly listeners?: readonly ((event: Event) => void)[];
}

export interface Recorder {
  readonly emit: Emit;
  readonly file: string;
  readonly close: () => void;
}

/** Writes each event before the listeners receive it, so that the file is complete even if the process is killed. */
export function recorder({ file, now = () => new Date(), listeners = [] }: RecorderInput): Recorder {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  let descriptor: number | undefined = openSync(file, 'a', 0o600);
  return {
    file,
    emit: (body) => {
      const event: Event = { at: now().toISOString(), ...body };
      if (descriptor !== undefined) writeSync(descriptor, `${JSON.stringify(event)}\n`);
      for (const listen of listeners) listen(event);
    },
    close: () => {
      if (descriptor !== undefined) closeSync(descriptor);
      descriptor = undefined;
    },
  };
}
