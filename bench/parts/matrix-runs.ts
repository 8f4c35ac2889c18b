/** The last result of every test of the matrix, in bench/results/runs, and the table of all its files. */

import { globSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { packageRoot } from '../../src/local/package-root.ts';
import { matrixFiles } from '../../test/matrix/matrix-files.ts';
import { markdownTable } from './figures.ts';
import { loadResult, resultsDirectory, saveResult } from './results.ts';

const runSchema = z.object({
  name: z.string(),
  result: z.enum(['passed', 'failed', 'inconclusive', 'not run']),
  why: z.string().optional(),
  seconds: z.number().optional(),
  commit: z.string().optional(),
  date: z.string().optional(),
});

export type TestRun = z.infer<typeof runSchema>;

const directory = join(resultsDirectory, 'runs');

/** test/matrix/upgrade/one-node.test.ts → upgrade-one-node */
const nameOf = (file: string): string => file.replace(/^test\/\w+\/|\.test\.ts$/g, '').replaceAll('/', '-');

/** `file`: relative to the checkout. Empty if it has never run. */
export async function loadRuns(file: string): Promise<readonly TestRun[]> {
  return z.array(runSchema).parse((await loadResult(nameOf(file), directory)) ?? []);
}

export function saveRuns(file: string, runs: readonly TestRun[]): Promise<string> {
  return saveResult(nameOf(file), runs, directory);
}

/** A test that was left out this time keeps its last result. One that the file no longer has is dropped. */
export function mergeRuns(former: readonly TestRun[], now: readonly TestRun[]): readonly TestRun[] {
  return now.map((run) => (run.result === 'not run' ? (former.find(({ name }) => name === run.name) ?? run) : run));
}

/** By file, also those that have never run. */
export async function loadMatrixRuns(): Promise<ReadonlyMap<string, readonly TestRun[]>> {
  const files = globSync(matrixFiles, { cwd: packageRoot() }).toSorted();
  return new Map(await Promise.all(files.map(async (file) => [file, await loadRuns(file)] as const)));
}

export function matrixRunsTable(files: ReadonlyMap<string, readonly TestRun[]>): string {
  const rows = [...files].map(([file, runs]) => {
    const distinct = (of: (run: TestRun) => string | undefined): string => [...new Set(runs.flatMap((run) => of(run) ?? []))].join(', ');
    const counts = [...Map.groupBy(runs, ({ result }) => result)].map(([result, same]) => `${same.length} ${result}`);
    const minutes = Math.ceil(runs.reduce((sum, { seconds = 0 }) => sum + seconds, 0) / 60);
    const figures = [counts.join(', '), minutes === 0 ? '' : `${minutes}`, distinct(({ commit }) => commit), distinct(({ date }) => date)];
    return [`\`${file}\``, verdictOf(runs), ...figures.map((text) => text || '–')];
  });
  const troubles = [...files].flatMap(([file, runs]) =>
    runs.flatMap(({ name, result, why }) => (why === undefined ? [] : [`- \`${file}\`, "${name}": ${result}: \`${why}\``])),
  );
  const table = markdownTable(['file', 'result', 'tests', 'minutes', 'commit', 'date'], rows);
  return troubles.length === 0 ? table : `${table}\n\n${troubles.join('\n')}`;
}

function verdictOf(runs: readonly TestRun[]): string {
  if (runs.length === 0) return 'no stored run';
  if (runs.some(({ result }) => result === 'failed')) return '**red**';
  return runs.every(({ result }) => result === 'passed') ? 'green' : 'incomplete';
}
