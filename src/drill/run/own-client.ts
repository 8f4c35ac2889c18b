/** The user's own client in a drill: a command that prints the number of each acknowledged write, and one that prints those stored. */

import { spawn, spawnSync } from 'node:child_process';
import { createInterface } from 'node:readline';
import { runLocal } from '../../local/run-local.ts';
import { ownClientProbe } from '../../model/drill-budgets.ts';
import type { RecordedEvent } from '../../model/event.ts';
import { Failure } from '../../model/failure.ts';
import { lastLine } from '../../model/text.ts';
import { outside } from './places.ts';

export interface OwnClient {
  readonly writes: string;
  readonly stored: string;
}

export interface RunningClient {
  readonly events: readonly RecordedEvent[];
  /** Why it has ended by itself. */
  readonly failure: () => Failure | undefined;
  readonly stop: () => void;
}

const numberIn = (line: string): readonly number[] => (/^\s*\d{1,15}\s*$/.test(line) ? [Number(line)] : []);

/** In a process group of its own, so that its children end with it. If trivet dies, its next line ends it. */
export function startOwnClient({ writes }: OwnClient, nowMs: () => number): RunningClient {
  const child = spawn('sh', ['-c', writes], { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const events: RecordedEvent[] = [];
  let [startedMs, said, isStopped] = [nowMs(), '', false];
  createInterface({ input: child.stderr }).on('line', (line) => (said = line));
  createInterface({ input: child.stdout }).on('line', (line) => {
    for (const number of isStopped ? [] : numberIn(line)) {
      const endedMs = nowMs();
      events.push({ kind: 'probe', probe: ownClientProbe, from: outside, startedMs, endedMs, ok: true, detail: `#${number}` });
      startedMs = endedMs;
    }
  });
  const remedy = 'let it go on after errors, and print the number of each acknowledged write on a line of its own';
  return {
    events,
    failure: () =>
      isStopped || (child.exitCode ?? child.signalCode) === null
        ? undefined
        : new Failure('DRILL_NOT_SERVED', `the command of --client has ended (${child.exitCode ?? child.signalCode})`, {
            findings: said === '' ? [] : [said],
            remedy,
          }),
    stop: () => {
      if (!isStopped) spawnSync('sh', ['-c', `kill -KILL -${child.pid}`]);
      isStopped = true;
    },
  };
}

/** Only the writes of the recording, which began at `startMs`. Throws a Failure if the command fails. */
export async function ownReadBack(
  { stored }: OwnClient,
  events: readonly RecordedEvent[],
  startMs: number,
): Promise<Omit<Extract<RecordedEvent, { kind: 'read-back' }>, 'atMs'>> {
  const { code, stdout, stderr } = await runLocal(['sh', '-c', stored], { timeoutSeconds: 120 });
  if (code !== 0) throw new Failure('DRILL_NOT_SERVED', `the command of --client-stored has ended with ${code}: ${lastLine(stderr)}`);
  const isRecorded = (event: RecordedEvent) => event.kind === 'probe' && event.probe === ownClientProbe && event.startedMs >= startMs;
  const recorded = new Set(events.filter(isRecorded).map((event) => Object(event).detail));
  const numbers = stdout.split('\n').flatMap(numberIn);
  return {
    kind: 'read-back',
    from: ownClientProbe,
    writes: numbers.flatMap((one) => (recorded.has(`#${one}`) ? [[one, 0] as const] : [])),
  };
}
