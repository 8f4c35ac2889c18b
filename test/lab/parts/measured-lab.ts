/** A cluster of three control-plane nodes and a worker for a file of the matrix that stores figures for bench/. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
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
  create = () => addonLab(name).run('up'),
): Record<string, unknown> {
  const { file, set } = addonLab(name);
  beforeAll(async () => {
    if ((await keptLab(name)) !== undefined) return;
    await labDown(name, { emit });
    await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle: await twoPatches(), vip: true, emit });
    for (const [key, value] of Object.entries(settings)) set(key, value);
    await create();
  }, 90 * 60_000);
  endLabAfterAll(name, file);
  return storedFigures(name, schema, result);
}

/** For a further result of that lab. */
export function storedFigures(name: string, schema: z.ZodObject, result: string): Record<string, unknown> {
  const { file } = addonLab(name);
  const figures = {};
  // For the tests that are repeated on a kept lab.
  const kept = join(dirname(file), `figures-${result}.json`);
  afterAll(async () => {
    console.log(JSON.stringify(figures));
    const all = { ...(existsSync(kept) && JSON.parse(readFileSync(kept, 'utf8'))), ...figures };
    if (existsSync(file)) writeFileSync(kept, JSON.stringify(all));
    const { data } = schema.safeParse({ ...all, on: await surroundings() });
    if (data !== undefined && Object.keys(figures).length > 0) await saveResult(result, data);
  });
  return figures;
}
