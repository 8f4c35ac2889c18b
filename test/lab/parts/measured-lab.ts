/** A cluster of three control-plane nodes and a worker for a file of the matrix that stores figures for bench/. */

import { afterAll, beforeAll } from 'vitest';
import type { z } from 'zod';
import { saveResult } from '../../../bench/parts/results.ts';
import { surroundings } from '../../../bench/parts/surroundings.ts';
import { labDown } from '../../../src/lab/lab-down.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { emit } from '../on-lab.ts';
import { addonLab } from './addon-lab.ts';
import { endLabAfterAll, keptLab } from './end-lab.ts';
import { twoPatches } from './two-patches.ts';

/** `settings`: keys below spec. Returns the figures, which are stored as `result` once they are complete. */
export function measuredLab(
  name: string,
  schema: z.ZodObject,
  settings: Readonly<Record<string, unknown>> = {},
  result = name,
): Record<string, unknown> {
  const { file, set, run } = addonLab(name);
  const figures = {};
  beforeAll(async () => {
    if ((await keptLab(name)) !== undefined) return;
    await labDown(name, { emit });
    await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle: await twoPatches(), emit });
    for (const [key, value] of Object.entries(settings)) set(key, value);
    await run('up');
  }, 90 * 60_000);
  endLabAfterAll(name, file);
  afterAll(async () => {
    console.log(JSON.stringify(figures));
    const { data } = schema.safeParse({ ...figures, on: await surroundings() });
    if (data !== undefined) await saveResult(result, data);
  });
  return figures;
}
