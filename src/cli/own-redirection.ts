/** Tells `trivet … > FILE` and `trivet … | PROGRAM` from a command whose output goes to the log of the script around it. */

import { fstatSync, readFileSync, readlinkSync, type Stats, statSync } from 'node:fs';

export type Redirection =
  /** `path`: undefined where there is no /proc. */
  | { readonly to: 'file'; readonly path: string | undefined }
  /** `byShell`: not by a program that collects the output of all that it runs. */
  | { readonly to: 'pipe'; readonly byShell: boolean };

/** They pass their own output on to one command. */
const wrappers = /^(sudo|doas|timeout|time)$/;

/** undefined: standard output is a terminal, /dev/null or a log. */
export function ownRedirection(): Redirection | undefined {
  const stdout = fstatSync(1);
  const isStdout = ({ dev, ino }: Stats) => dev === stdout.dev && ino === stdout.ino;
  if (stdout.isCharacterDevice() || isStdout(fstatSync(2))) return undefined;
  if (stdout.isFile()) {
    // The caller does not tell: dash redirects its own output while the command runs.
    const path = unlessFailing(() => readlinkSync('/proc/self/fd/1'));
    return stdout.size > 0 || /\.(log|out)$/.test(path ?? '') ? undefined : { to: 'file', path };
  }
  const caller = unlessFailing(() => callerOf(process.ppid));
  return caller === undefined || isStdout(caller.stdout) ? undefined : { to: 'pipe', byShell: caller.isShell };
}

function callerOf(pid: number): { readonly isShell: boolean; readonly stdout: Stats } {
  const [, name = '', parent] = /\((.*)\) \S+ (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? [];
  if (wrappers.test(name)) return callerOf(Number(parent));
  return { isShell: /\/(\w*sh|busybox)$/.test(readlinkSync(`/proc/${pid}/exe`)), stdout: statSync(`/proc/${pid}/fd/1`) };
}

function unlessFailing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
