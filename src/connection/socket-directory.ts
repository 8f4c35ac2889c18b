/** The private directory for this process's SSH sockets. */

import { lstatSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isRunning } from '../local/is-running.ts';

export interface SocketDirectory {
  /** Creates the directory on the first call, with mode 0700. */
  readonly path: () => string;
  readonly remove: () => Promise<void>;
}

/** On macOS, TMPDIR takes half of the 104 bytes that the path of a socket may have. */
const parent = (): string => (process.platform === 'darwin' ? '/tmp' : tmpdir());

export function socketDirectory(): SocketDirectory {
  let made: string | undefined;
  let removeNow = () => {};
  const make = () => {
    removeStale();
    const path = mkdtempSync(join(parent(), `trivet-ssh-${process.pid}-`));
    removeNow = () => rmSync(path, { recursive: true, force: true });
    process.once('exit', removeNow);
    return path;
  };
  return {
    path: () => {
      made ??= make();
      return made;
    },
    remove: async () => {
      const path = made;
      made = undefined;
      process.off('exit', removeNow);
      if (path !== undefined) await rm(path, { recursive: true, force: true });
    },
  };
}

/** Removes the directories of killed processes, whose connections have ended. */
function removeStale(): void {
  for (const name of readdirSync(parent())) {
    const pid = /^trivet-ssh-(\d+)-/.exec(name)?.[1];
    if (pid === undefined || isRunning(Number(pid))) continue;
    const path = join(parent(), name);
    const found = lstatSync(path, { throwIfNoEntry: false });
    if (found?.isDirectory() && found.uid === process.getuid?.()) rmSync(path, { recursive: true, force: true });
  }
}
