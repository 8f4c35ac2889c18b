/** Waits for a condition on a computer that may be busy. */

import { setTimeout as delay } from 'node:timers/promises';

/** How much slower than two idle cores the computer may be: CI shares its own with others. bench/ measures times; tests prove outcomes. */
const slowness = 4;

/**
 * Polls `holds` until it is true, and returns the seconds it took. Throws after the deadline, with the last error as its cause, but not before
 * the third try: a busy computer may spend the whole time on the first. `usualSeconds`: more than an idle computer needs.
 */
export async function until(what: string, usualSeconds: number, holds: () => Promise<boolean>, everyMs = 500): Promise<number> {
  const deadlineSeconds = usualSeconds * slowness;
  const start = performance.now();
  let last: unknown;
  let tries = 0;
  do {
    tries += 1;
    try {
      if (await holds()) return (performance.now() - start) / 1000;
      last = undefined;
    } catch (error) {
      last = error;
    }
    await delay(everyMs);
  } while (tries < 3 || performance.now() - start < deadlineSeconds * 1000);
  throw new Error(`${what}: not within ${deadlineSeconds} s`, { cause: last });
}
