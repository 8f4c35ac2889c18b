/** Kills a command of trivet with SIGKILL at random points, and runs it again until it completes. */

import { readdirSync, readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { stateDirectory } from '../../../src/local/directories.ts';
import { trivet, trivetOk } from '../on-lab.ts';

export interface KillOften {
  /** Name of the cluster, with which the names of its logs begin. */
  readonly cluster: string;
  readonly kills: number;
  readonly random: () => number;
  /** Gives the command work to do, and returns its arguments. Called again if the command has completed before the last kill. */
  readonly prepare: () => Promise<readonly string[]>;
  /** The command repeats its first steps, which would get nearly all kills: count only new ones. Default false. */
  readonly startsOver?: boolean;
}

const logs = join(stateDirectory(), 'logs');

/**
 * Spreads the kills over the planned steps, so that they cost few complete runs. The last run is not killed. Throws if a run fails by itself.
 * Each kill costs about 8 s.
 */
export async function killOften({ cluster, kills, random, prepare, startsOver = false }: KillOften): Promise<void> {
  for (let made = 0; made < kills; ) {
    const args = await prepare();
    const planned = JSON.parse(await trivetOk(...args, '--dry-run', '--verbose', '-o', 'json')).steps.length;
    const begun = new Set<string>();
    for (let complete = false; !complete; ) {
      // Each step causes two events: started and changed.
      const left = 2 * Math.max(0, planned - begun.size);
      const share = (left / (kills - made + 1)) * (0.4 + 1.2 * random());
      const events = planned === 0 ? 0 : Math.max(1, Math.round(share));
      // Some kills wait longer, to hit the few long steps, or a run without changes.
      const delayMs = Math.round(random() * (made % 4 === 0 || left === 0 ? 4000 : 400));
      const ignored = startsOver && left > 0 ? [...begun] : [];
      const run = await runKilledAfter(cluster, args, made < kills ? { events, delayMs, ignored } : undefined);
      for (const step of run.begun) begun.add(step);
      if (run.killed) made += 1;
      const what = run.killed ? `kill ${made}` : 'not killed';
      console.log(`${args[0]}: ${what}: after ${run.events} step events and ${delayMs} ms, at ${run.last}`);
      complete = run.complete;
    }
  }
}

/** Starts the command, and kills it at a random moment soon after the first step of a phase has begun. Throws if it ends before. */
export async function killInPhase(cluster: string, args: readonly string[], phase: string, random: () => number): Promise<void> {
  const { killed, last } = await runKilledAfter(cluster, args, { phase, events: 1, delayMs: Math.round(random() * 300) });
  if (!killed) throw new Error(`trivet ${args.join(' ')} completed without a step in ${phase}`);
  console.log(`killed at ${last}`);
}

interface KilledRun {
  readonly killed: boolean;
  /** Also true if it was killed after its report. */
  readonly complete: boolean;
  /** Number of step events. */
  readonly events: number;
  /** Steps that it started, with their hosts. */
  readonly begun: readonly string[];
  /** The last event before the kill. */
  readonly last: string;
}

/** Starts the command and kills it `delayMs` after its n-th step event, in `phase` if that is given, and not counting `ignored` steps; undefined: does not kill it. */
export async function runKilledAfter(
  cluster: string,
  args: readonly string[],
  kill: { readonly events: number; readonly delayMs: number; readonly phase?: string; readonly ignored?: readonly string[] } | undefined,
): Promise<KilledRun> {
  const before = new Set(await readdir(logs));
  let pid = 0;
  let ended = false;
  const run = trivet([...args, '-y'], {
    env: { TRIVET_TEST_QUIET: '1' },
    started: (started) => {
      pid = started;
    },
  }).finally(() => {
    ended = true;
  });
  const seen = () =>
    readdirSync(logs)
      .filter((name) => name.startsWith(`${cluster}-`) && !before.has(name))
      .flatMap(stepEvents);
  if (kill !== undefined) {
    const counted = () =>
      seen().filter(
        ({ phase, host, step }) => (kill.phase === undefined || phase === kill.phase) && !kill.ignored?.includes(`${host} ${step}`),
      );
    while (!ended && (pid === 0 || counted().length < kill.events)) await delay(20);
    await delay(kill.delayMs);
    if (!ended) endNow(pid);
  }
  const { code, stdout, stderr } = await run;
  const steps = seen();
  // 4: doctor has only warnings.
  if (![0, 137, ...(args[0] === 'doctor' ? [4] : [])].includes(code))
    throw new Error(`trivet ${args.join(' ')} ended by itself with ${code}:\n${stderr}`);
  const last = steps.at(-1);
  return {
    killed: code === 137,
    complete: stdout !== '',
    events: steps.length,
    begun: steps.map((step) => `${step.host} ${step.step}`),
    last: last === undefined ? 'no step' : `${last.host} ${last.step} (${last.state})`,
  };
}

function endNow(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has just ended.
  }
}

/** Reads the events of started and changed steps from the log of a run. */
function stepEvents(log: string): readonly Readonly<Record<'phase' | 'host' | 'step' | 'state', string>>[] {
  const lines = readFileSync(join(logs, log), 'utf8').split('\n').slice(0, -1);
  return lines
    .map((line) => JSON.parse(line))
    .filter((event) => event.kind === 'step' && (event.state === 'started' || event.state === 'changed'));
}
