/** Judges a drill in a test. */

import { expect } from 'vitest';
import { readRecording } from '../../../src/drill/recording/read-recording.ts';
import { drillRow } from './drill-rows.ts';
import { drillTroubles } from './drill-troubles.ts';

export const drillFlags = ['-y', '-o', 'json'];

/** `run` returns the output of a drill with `drillFlags`, and so does this. Only one that was refused, and had no fault, starts once more. */
export async function expectDrill(run: () => Promise<string>, tries = 2): Promise<string> {
  const output = await run();
  const row = drillRow(output);
  console.log(JSON.stringify(row));
  if (row.result === 'refused' && tries > 1) return expectDrill(run, tries - 1);
  if (row.recording === undefined) throw new Error(`${row.drill}: ${row.result}: ${row.reasons.join('; ')}`);
  expect(drillTroubles(await readRecording(row.recording)), row.drill).toEqual([]);
  return output;
}
