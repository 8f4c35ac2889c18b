/** Runs `trivet care`: the daemon, --run-once, or --clean. */

import { rm } from 'node:fs/promises';
import { cleanDataplane } from './dataplane/clean-dataplane.ts';
import { guardService } from './guard-service.ts';
import { openLog } from './log.ts';
import type { CareDeps } from './open-care.ts';
import { openOwnClock } from './probe/own-clock.ts';
import { runOnce } from './run-once.ts';
import type { CareSettings } from './settings.ts';
import { stateFile } from './state-file.ts';

export interface RunCareInput extends Omit<CareDeps, 'log' | 'clock'>, Partial<Pick<CareDeps, 'log'>> {
  /** guard: run until the signal. run-once: apply the table once a backend is ready. clean: remove everything. */
  readonly kind: 'guard' | 'run-once' | 'clean';
  /** How long run-once waits for a ready backend, in milliseconds. Default 10 000. */
  readonly onceMs?: number;
}

/** Returns the exit code. Throws CARE_DATAPLANE or CARE_STATUS if it cannot start, WAIT_EXPIRED if run-once finds no ready backend. */
export async function runCare(settings: CareSettings, { kind, onceMs, ...input }: RunCareInput): Promise<number> {
  const clock = openOwnClock();
  const deps: CareDeps = { ...input, clock, log: input.log ?? openLog(settings.logger, clock.now) };
  const ignore = (): void => undefined;
  // The daemon continues if the reader of its log exits.
  process.stderr.on('error', ignore);
  try {
    if (kind === 'clean') await clean(settings, deps);
    else if (kind === 'run-once') await runOnce(settings, deps, onceMs);
    else await guardService(settings, deps);
    return 0;
  } finally {
    process.stderr.off('error', ignore);
  }
}

async function clean(settings: CareSettings, { log }: CareDeps): Promise<void> {
  for (const line of await cleanDataplane(settings)) log('info', line);
  const { path } = stateFile({ directory: settings.stateDirectory, service: settings.service, log, now: Date.now });
  await rm(path, { force: true, recursive: true });
}
