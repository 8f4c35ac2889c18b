/** Starts the probing process and collects its events. */

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { isSea } from 'node:sea';
import { packageRoot } from '../../local/package-root.ts';
import { Failure } from '../../model/failure.ts';
import { probeSchema } from '../recording/line-schemas.ts';
import type { ProbeEvent } from './probe-event.ts';
import type { ProbePlan } from './probe-plan.ts';

export interface RunningProbes {
  /** All events so far, in the order in which attempts ended. */
  readonly events: readonly ProbeEvent[];
  /** Exit status of the probing process, also after stop(). */
  readonly ended: Promise<number>;
  /** Stops the probes after their pending attempts, and returns all events. Throws INTERNAL if the process has failed. */
  readonly stop: () => Promise<readonly ProbeEvent[]>;
}

/** `enter`: prefix of the command, such as nsenter into the lab's namespace. The process ends with this one. */
export function startProbes(plan: ProbePlan, enter: readonly string[] = []): RunningProbes {
  const argv = [...enter, ...probesArgv()];
  const [program = '', ...rest] = argv;
  const child = spawn(program, rest, { stdio: ['pipe', 'pipe', 'pipe'] });
  const events: ProbeEvent[] = [];
  let errors = '';
  let broken: unknown;
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    errors = (errors + text).slice(-4000);
  });
  child.stdin.on('error', (error) => {
    broken = error;
  });
  const lines = createInterface({ input: child.stdout });
  lines.on('line', (line) => events.push(probeSchema.parse(JSON.parse(line))));
  const ended = new Promise<number>((resolve) => {
    child.once('error', (error) => {
      broken = error;
      resolve(1);
    });
    child.once('close', (code) => resolve(code ?? 1));
  });
  // Standard input stays open, so that the probes end if this process dies for any reason.
  child.stdin.write(`${JSON.stringify(plan)}\n`);
  return {
    events,
    ended,
    async stop() {
      child.stdin.end();
      const code = await ended;
      if (code !== 0) throw new Failure('INTERNAL', `the probes ended with status ${code}: ${errors.trim()}`, { cause: broken });
      return events;
    },
  };
}

/** In a checkout runs the source file; otherwise this program, whose agent contains the probes (npm bundle or single executable). */
function probesArgv(): readonly string[] {
  if (isSea()) return [process.execPath, 'drill-agent', '--probes'];
  const source = join(packageRoot(), 'src/drill/probes/probe-process.ts');
  return existsSync(source)
    ? [process.execPath, source]
    : [process.execPath, join(packageRoot(), 'dist', 'main.js'), 'drill-agent', '--probes'];
}
