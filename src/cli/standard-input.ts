/** The cluster file from standard input, for `-f -`. It is read once, and kept for commands that need it again. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { decodeText } from '../model/text.ts';

let content: string | undefined;

export async function readStandardInput(decode: (bytes: Buffer) => string = decodeText): Promise<string> {
  content ??= decode(await buffer(process.stdin));
  return content;
}

/** Gives a program that replaces this process the same standard input again. Returns argv unchanged if nothing has read it. */
export function withStandardInput(argv: readonly string[]): readonly string[] {
  if (content === undefined) return argv;
  const directory = mkdtempSync(join(tmpdir(), 'trivet-'));
  const path = join(directory, 'stdin');
  writeFileSync(path, content, { mode: 0o600 });
  // The file is gone before the program starts.
  return ['/bin/sh', '-c', 'exec < "$0" && rm -r "$1" && shift && exec "$@"', path, directory, ...argv];
}
