/** Powers one host off and on again while clients run: a drill, whose recording contains the figures. */

import { expect } from 'vitest';
import { type LossResult, lossSchema } from '../../../bench/parts/matrix-result.ts';
import { type Loss, powerOff, victimOf } from '../../../bench/parts/power-off.ts';
import type { Variant } from '../../../bench/parts/variant.ts';
import { readRecording } from '../../../src/drill/recording/read-recording.ts';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { drillTroubles } from './drill-troubles.ts';

export interface LossInput {
  readonly lab: Lab;
  readonly file: string;
  readonly variant: Variant;
  readonly loss: Loss;
}

/** Throws if the drill had any trouble but its budgets of time, or if figures are missing. */
export async function lossUnderClients({ lab, file, variant, loss }: LossInput): Promise<LossResult> {
  const found = await powerOff({ clusterFile: file, victim: await victimOf(lab, variant, loss) });
  const { victim, clients, acknowledged, lost, healedSeconds } = found;
  const [outside, worker] = [clients.get('outside'), clients.get('w1')];
  console.log(`${victim} powered off: ${found.recording}`);
  expect(drillTroubles(await readRecording(found.recording))).toEqual([]);
  if (outside === undefined || worker === undefined) throw new Error('clients of one place are missing');
  if (lost === undefined) throw new Error('the writes were not read back');
  if (healedSeconds === undefined) throw new Error(`the cluster did not recover after ${victim} was powered on`);
  // Converted to JSON and back, as it will be saved.
  return lossSchema.parse(JSON.parse(JSON.stringify({ loss, victim, outside, worker, acknowledged, lost, healedSeconds })));
}
