/** Writes keepalived's track_file: whether this host may hold the VIP, by the health of its own backend. */

import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { messageOf } from '../model/failure.ts';
import type { BackendState } from './judge/backend-health.ts';
import type { CareLog } from './log.ts';

/** keepalived's minimum: the instance enters FAULT. */
export const outWeight = -254;

export interface TrackFile {
  /** `states`: of the local backends. SUSPECT changes nothing, because moving the VIP breaks connections. Never throws. */
  readonly show: (states: readonly BackendState[]) => Promise<void>;
}

export function openTrackFile(path: string, log: CareLog): TrackFile {
  let shown: string | undefined;
  let last = Promise.resolve();
  const write = async (word: string): Promise<void> => {
    if (word === shown) return;
    try {
      await mkdir(dirname(path), { recursive: true });
      // Do not write an unchanged value after a restart: keepalived reacts to every write.
      if (shown === undefined && (await readFile(path, 'utf8').catch(() => '')).trim() === word) shown = word;
      else {
        await writeFile(`${path}.new`, `${word}\n`, { mode: 0o644 });
        await rename(`${path}.new`, path);
        shown = word;
        log('info', `track file: ${word}`, { subject: 'track-file', path });
      }
    } catch (error) {
      log('error', `cannot write the track file ${path}: ${messageOf(error)}`, { subject: 'track-file' });
    }
  };
  return {
    show: (states) => {
      const word = states.includes('UP')
        ? '0'
        : states.length > 0 && states.every((state) => state !== 'SUSPECT')
          ? `${outWeight}`
          : undefined;
      if (word !== undefined) last = last.then(() => write(word));
      return last;
    },
  };
}
