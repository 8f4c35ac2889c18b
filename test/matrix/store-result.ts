/** Runs before every file of the matrix, and stores the results of its tests at the end, with the commit and the date. */

import { homedir } from 'node:os';
import { relative } from 'node:path';
import { afterAll, expect, type RunnerTask } from 'vitest';
import { loadRuns, mergeRuns, saveRuns, sourceDigest, type TestRun } from '../../bench/parts/matrix-runs.ts';
import { surroundings } from '../../bench/parts/surroundings.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { pathsOf, stories } from './stories.ts';

const on = await surroundings();
const file = relative(packageRoot(), expect.getState().testPath ?? '');
const story = stories.find((one) => pathsOf(one).includes(file));
if (story === undefined) throw new Error(`${file} belongs to no story: add it to test/matrix/stories.ts`);
/** Read before the tests: a change during them is not proved. */
const source = sourceDigest(file, story);

/** With such a variable a file registers only some of its tests, which would pass for all of them. */
const excerpts = Object.keys(process.env).filter((name) => /^TRIVET_\w+_ONLY$/.test(name));

/** A life that goes on where its stored run has failed leaves no step out. */
const { TRIVET_SEED: seed, TRIVET_LIFE_FROM_ONLY: from } = process.env;
const resumes =
  excerpts.length === 1 && (await loadRuns(file)).some(({ why }) => why?.startsWith(`TRIVET_SEED=${seed} failed at step ${from}:`));
const isExcerpt = excerpts.length > 0 && !resumes;

// biome-ignore lint/correctness/noEmptyPattern: vitest demands a pattern, and passes the suite after it.
afterAll(async ({}, suite) => {
  const runs = runsOf(suite.file);
  if (!isExcerpt && runs.some(({ result }) => result !== 'not run')) await saveRuns(file, mergeRuns(await loadRuns(file), runs));
});

function runsOf(task: RunnerTask): readonly TestRun[] {
  const { state, errors = [], duration = 0 } = task.result ?? {};
  const ran = { commit: on.commit, date: on.date.slice(0, 10), source, seed: task.meta.seed, ...(resumes && { resumedAt: Number(from) }) };
  const failed = { result: 'failed', why: brief(errors[0]?.message ?? ''), ...ran } as const;
  if (task.type === 'suite') return [...(errors.length > 0 ? [{ name: 'its hooks', ...failed }] : []), ...task.tasks.flatMap(runsOf)];
  const [name, seconds] = [task.fullTestName ?? task.name, Math.round(duration / 1000)];
  if (state === 'fail') return [{ name, ...failed, seconds }];
  if (state === 'pass') return [{ name, result: 'passed', ...ran, seconds }];
  return [{ name, result: 'not run' }];
}

function brief(message: string): string {
  const [line = ''] = message.split('\n');
  return line.replaceAll(packageRoot(), '.').replaceAll(homedir(), '~').replaceAll('`', "'").slice(0, 200);
}
