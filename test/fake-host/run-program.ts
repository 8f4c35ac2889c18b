/** Runs a shell program with fake programs before the real ones in its PATH. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quote } from '../../src/model/quote.ts';
import { runSync } from './lasting-shell.ts';

export interface ProgramRun {
  readonly status: number | null;
  /** The calls of the fake programs: `kubectl get nodes`. */
  readonly calls: readonly string[];
  readonly stdout: string;
  readonly stderr: string;
}

/** `fakes`: by program, the rest of a shell script; `$state` is a file that it may use. With a fake `sleep`, only that advances the clock. */
export function runProgram(program: string, args: readonly string[], fakes: Readonly<Record<string, string>>): ProgramRun {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-program-'));
  try {
    const log = join(directory, 'log');
    writeFileSync(log, '');
    const clock = join(directory, 'clock');
    writeFileSync(clock, '0.00 0\n');
    const timed = fakes.sleep === undefined ? fakes : { ...fakes, sleep: `${passTime('$1')}\n${fakes.sleep}` };
    for (const [name, text] of Object.entries(timed)) {
      writeFileSync(join(directory, name), `#!/bin/sh\necho "${name} $*" >> ${log}\nstate=${directory}/state\n${text}\n`, { mode: 0o755 });
    }
    const { status, stdout, stderr } = runSync('sh', ['-c', program, 'trivet', ...args], {
      env: { PATH: `${directory}:/usr/bin:/bin`, ...(fakes.sleep === undefined ? {} : { clock }) },
      timeout: 120_000,
    });
    return { status, calls: readFileSync(log, 'utf8').split('\n').filter(Boolean), stdout, stderr };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** For a fake curl: commands that print a response as api_list asks for it. */
export function curlAnswer(status: number, body: unknown, header = 'content-type: application/json'): string {
  return `printf 'HTTP/2 ${status}\\r\\n${header}\\r\\n\\r\\n%s\\n\\n==status ${status} 0.012\\n' ${quote([JSON.stringify(body)])}`;
}

/** For a fake program: a command that advances the clock of deadline.sh, the file `$clock`. */
export function passTime(seconds: string | number): string {
  return `now=$(awk -v by="${seconds}" '{ printf "%.2f 0", $1 + by }' "$clock") && echo "$now" > "$clock.$$" && mv "$clock.$$" "$clock"`;
}
