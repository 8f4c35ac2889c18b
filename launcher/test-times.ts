/** How long each file of the unit tests takes beside the others. `npm run check -- --store-times` measures it again. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { z } from 'zod';

const root = join(import.meta.dirname, '..');
const path = join(root, 'test/unit/seconds.json');
const stored = readSeconds();
const reportSchema = z.object({ testResults: z.array(z.object({ name: z.string(), startTime: z.number(), endTime: z.number() })) });

/** Only slower files are stored. */
const leastSeconds = 1;

export function storedSeconds(file: string): number {
  return stored[relative(root, resolve(root, file))] ?? leastSeconds;
}

/** `report`: the path of vitest's JSON. */
export function storeSeconds(report: string): void {
  const { testResults } = reportSchema.parse(JSON.parse(readFileSync(report, 'utf8')));
  const all = testResults.map(({ name, startTime, endTime }) => [relative(root, name), Math.round((endTime - startTime) / 1000)] as const);
  const slow = all.filter(([, seconds]) => seconds > leastSeconds).toSorted(([, one], [, other]) => other - one);
  writeFileSync(path, `${JSON.stringify(Object.fromEntries(slow), undefined, 2)}\n`);
}

/** The times only order and choose tests, which also run without them. */
function readSeconds(): Readonly<Record<string, number>> {
  try {
    return z.record(z.string(), z.number()).parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    console.error(`${relative(root, path)} is missing or damaged. To write it again: npm run check -- --store-times`);
    return {};
  }
}
