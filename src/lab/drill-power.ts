/** Power faults for drills: powers off or freezes practice hosts, after arming the undo in a separate process. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import type { LabPower } from '../drill/faults/fault.ts';
import { monotonicMs } from '../drill/probes/monotonic.ts';
import { trivetCommand } from '../local/trivet-command.ts';
import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import { armedUndos, cancelUndo, undoWord } from './armed-undo.ts';
import { labDirectories } from './lab-directories.ts';
import { labHostId } from './lab-names.ts';
import { localCgroups } from './local-cgroups.ts';
import { freezeHost, powerOff, powerOn } from './power.ts';
import { alreadyArmed, armedLine, armedWords, powerOnCommand, type UndoLaterInput } from './undo-later.ts';

/**
 * Works inside and outside the lab's network namespace. If `act` rejects with LAB or INTERRUPTED, the host is unchanged, or is restored
 * within the limit. The returned undo is idempotent.
 */
export function labPower(lab: string, { emit }: { readonly emit: Emit }): LabPower {
  return {
    async act(power, machine, { limitSeconds, signal }) {
      signal.throwIfAborted();
      await arm({ lab, machine, power, seconds: limitSeconds }, signal);
      // Disarmed last, so that the armed process undoes the fault if this one is killed.
      const undo = async (undoSignal?: AbortSignal) => {
        await powerOn({ lab, machine, emit, signal: undoSignal, aside: true });
        await cancelUndo(lab, machine);
      };
      let actedAtMs = monotonicMs();
      const onActed = () => {
        actedAtMs = monotonicMs();
      };
      try {
        await (power === 'off' ? powerOff : freezeHost)({ lab, machine, emit, signal, onActed });
      } catch (error) {
        await undo().catch(() => undefined);
        throw error;
      }
      return { actedAtMs, undo };
    },
    aside: async (machine, aside) => (await localCgroups()).share(labHostId(lab, machine), aside ? 'small' : 'usual'),
    left: async () => (await armedUndos(lab)).map((undo) => `${armedWords(undo)}; to restore it now: ${powerOnCommand(lab, undo)}`),
  };
}

/** Starts the undo process, and resolves when it is armed. Throws LAB if it does not start. */
async function arm(input: UndoLaterInput, signal: AbortSignal): Promise<void> {
  const { lab, machine, power, seconds } = input;
  const other = (await armedUndos(lab)).find((undo) => undo.machine === machine);
  if (other !== undefined) throw alreadyArmed(lab, other);
  const [program = '', ...args] = trivetCommand(['lab', undoWord, lab, machine, power, String(seconds)]);
  const logFile = `${labDirectories(lab).directory}/undo-${machine}.log`;
  const log = await open(logFile, 'a');
  try {
    // In its own session: it survives a closed terminal and the end of the operator's processes.
    const child = spawn(program, args, { detached: true, cwd: '/', stdio: ['ignore', 'pipe', log.fd] });
    const stop = () => child.kill('SIGKILL');
    signal.addEventListener('abort', stop, { once: true });
    const first = await firstLine(child);
    signal.removeEventListener('abort', stop);
    if (signal.aborted) stop();
    signal.throwIfAborted();
    if (first !== armedLine)
      throw new Failure('LAB', `cannot arm the undo of a power fault on ${machine}; the host was not changed`, {
        host: machine,
        log: logFile,
        remedy: `See the log. If another undo is armed: trivet lab power on ${machine} --name ${lab}`,
      });
    child.stdout?.destroy();
    child.unref();
  } finally {
    await log.close();
  }
}

/** Returns undefined if the process ended without output. */
async function firstLine(child: ChildProcess): Promise<string | undefined> {
  const ended = once(child, 'close').then(() => undefined);
  if (child.stdout === null) return ended;
  const line = once(createInterface({ input: child.stdout }), 'line').then(([text]) => String(text));
  return Promise.race([line, ended]);
}
