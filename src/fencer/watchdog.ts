/** The watchdog device of this node. Whether it is armed outlives the agent, until the next boot. */

import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { basename } from 'node:path';
import { runLocal } from '../local/run-local.ts';
import { parseJson } from '../model/json.ts';
import { lastLine } from '../model/text.ts';

export interface Armed {
  readonly device: string;
  readonly witnesses: readonly string[];
}

export interface Watchdog {
  readonly armed: () => Armed | undefined;
  /** Sets its timeout, and returns the one that the device has taken. Throws if the device cannot be used. */
  readonly seconds: (device: string) => Promise<number>;
  readonly arm: (armed: Armed) => void;
  /** Does nothing unless it is armed. */
  readonly feed: () => void;
  readonly disarm: () => void;
  /** Neither the kubelet nor a container runs. */
  readonly isIdle: () => boolean;
}

/** An agent that gets no CPU time for this long resets its node. */
const wantedSeconds = 15;

export function openWatchdog(directory: string): Watchdog {
  const path = `${directory}/armed.json`;
  let state: (Armed & { readonly seconds: number }) | undefined = existsSync(path) ? Object(parseJson(text(path))) : undefined;
  let seconds = state?.seconds;
  let descriptor: number | undefined;
  // To open it feeds it too, so an agent that has restarted waits for a lease.
  const write = (device: string, byte: string) => {
    descriptor ??= openSync(device, 'r+');
    writeSync(descriptor, byte);
  };
  return {
    armed: () => state,
    seconds: async (device) => (seconds ??= await setSeconds(device)),
    arm: (armed) => {
      const isNew = state === undefined;
      writeFileSync(`${path}.new`, JSON.stringify({ ...armed, seconds }));
      if (isNew) write(armed.device, '.');
      renameSync(`${path}.new`, path);
      state = { ...armed, seconds: seconds ?? 0 };
    },
    feed: () => state && write(state.device, '.'),
    disarm: () => {
      if (state === undefined) return;
      // The kernel stops a watchdog that is closed after this byte.
      write(state.device, 'V');
      closeSync(descriptor ?? -1);
      rmSync(path);
      [state, descriptor, seconds] = [undefined, undefined, undefined];
    },
    isIdle: () =>
      !readdirSync('/proc').some((pid) => {
        const name = /^\d+$/.test(pid) ? text(`/proc/${pid}/comm`) : '';
        return name === 'kubelet' || (name !== '' && name !== 'pause' && text(`/proc/${pid}/cgroup`).includes('kubepods'));
      }),
  };
}

async function setSeconds(device: string): Promise<number> {
  const found = statSync(device, { throwIfNoEntry: false });
  // wdctl writes to whatever it is given.
  if (found === undefined || found.isFile() || found.isBlockDevice())
    throw new Error(`${device} ${found ? 'is not a watchdog device' : 'does not exist'}`);
  if (text(`/sys/class/watchdog/${basename(device).replace(/g$/, 'g0')}/nowayout`) === '1')
    throw new Error(`${device} could never be stopped again (nowayout)`);
  const { stdout, stderr } = await runLocal(['wdctl', '--settimeout', String(wantedSeconds), device], {
    env: { LC_ALL: 'C' },
    timeoutSeconds: 10,
  });
  const seconds = /set to (\d+) second/.exec(stdout)?.[1];
  if (seconds === undefined) throw new Error(`the timeout of ${device} cannot be set: ${lastLine(stderr)}`);
  return Number(seconds);
}

/** Empty if the file is gone. */
function text(path: string): string {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return '';
  }
}
