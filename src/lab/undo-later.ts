/** `trivet lab undo-later`: a process that undoes a power fault after its time limit, even if the drill has died. */

import { setTimeout as delay } from 'node:timers/promises';
import { monotonicMs } from '../drill/probes/monotonic.ts';
import { Failure, messageOf } from '../model/failure.ts';
import { type ArmedUndo, registerUndo, unregisterUndo } from './armed-undo.ts';
import { requireHost, requireLab } from './lab-file.ts';
import { powerOn } from './power.ts';

export interface UndoLaterInput {
  readonly lab: string;
  readonly machine: string;
  readonly power: ArmedUndo['power'];
  readonly seconds: number;
}

/** The only line of output, printed when the undo is armed. */
export const armedLine = 'armed';

const attempts = 20;

/** Arms the undo, waits, and undoes the fault. Throws LAB if another undo is armed for the same host. cancelUndo() ends it early. */
export async function undoLater({ lab, machine, power, seconds }: UndoLaterInput): Promise<void> {
  requireHost(await requireLab(lab), machine);
  const dueMs = monotonicMs() + seconds * 1000;
  const other = await registerUndo(lab, { machine, power, dueMs });
  if (other !== undefined) throw alreadyArmed(lab, other);
  // Must survive Ctrl-C, a closed terminal, and the end of the process that reads standard output.
  for (const signal of ['SIGINT', 'SIGHUP', 'SIGPIPE'] as const) process.on(signal, () => undefined);
  process.stdout.on('error', () => undefined);
  process.stdout.write(`${armedLine}\n`);
  await delay(Math.max(0, dueMs - monotonicMs()));
  for (let attempt = 1; attempt <= attempts && !(await undone(lab, machine)); attempt++) await delay(5000);
  await unregisterUndo(lab, machine);
}

/** Powers the host on, which also resumes a frozen one. Also returns true if the lab no longer exists. */
async function undone(lab: string, machine: string): Promise<boolean> {
  try {
    await powerOn({ lab, machine, emit: () => undefined });
    return true;
  } catch (error) {
    process.stderr.write(`${new Date().toISOString()} ${machine}: ${messageOf(error)}\n`);
    return error instanceof Failure && error.code === 'LAB_MISSING';
  }
}

/** Thrown when another undo is already armed for the host. */
export function alreadyArmed(lab: string, undo: ArmedUndo): Failure {
  return new Failure('LAB', armedWords(undo), { host: undo.machine, remedy: `Wait, or run: ${powerOnCommand(lab, undo)}` });
}

export function armedWords({ machine, power, dueMs }: ArmedUndo): string {
  const seconds = Math.max(0, Math.ceil((dueMs - monotonicMs()) / 1000));
  return `${machine} was ${power === 'off' ? 'powered off' : 'frozen'} by a drill, and will recover by itself in ${seconds} s`;
}

/** The command also cancels the undo. */
export function powerOnCommand(lab: string, { machine }: ArmedUndo): string {
  return `trivet lab power on ${machine} --name ${lab}`;
}
