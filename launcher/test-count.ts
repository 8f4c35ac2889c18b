/** Counts passed and failed tests in a JSON report of vitest. */

import { readFile } from 'node:fs/promises';
import { z } from 'zod';

export interface TestCount {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

const testSchema = z.object({
  status: z.string(),
  meta: z.object({ safety: z.boolean().optional() }).optional(),
});

const reportSchema = z.object({
  numPassedTests: z.number(),
  numFailedTests: z.number(),
  numPendingTests: z.number(),
  numTodoTests: z.number(),
  testResults: z.array(z.object({ status: z.string(), assertionResults: z.array(testSchema) })),
});

/** A file that fails outside its tests (in an import or a hook) counts as one failure, as does a missing report. */
export async function countTests(path: string): Promise<TestCount> {
  const text = await readFile(path, 'utf8').catch(() => undefined);
  if (text === undefined) return { passed: 0, failed: 1, skipped: 0 };
  return countReport(JSON.parse(text));
}

async function testsOf(path: string): Promise<readonly z.infer<typeof testSchema>[]> {
  const text = await readFile(path, 'utf8').catch(() => undefined);
  return text === undefined ? [] : reportSchema.parse(JSON.parse(text)).testResults.flatMap((file) => file.assertionResults);
}

/** Whether a test with `meta: { safety: true }` has failed. */
export async function brokeSafety(path: string): Promise<boolean> {
  return (await testsOf(path)).some(({ status, meta }) => status === 'failed' && meta?.safety);
}

/** The last line of a run. */
export function countText(...counts: readonly TestCount[]): string {
  const sum = (what: keyof TestCount): number => counts.reduce((total, count) => total + count[what], 0);
  return `${sum('passed')} passed, ${sum('failed')} failed${sum('skipped') === 0 ? '' : `, ${sum('skipped')} skipped`}`;
}

/** Counts the tests of a parsed report. */
export function countReport(input: unknown): TestCount {
  const report = reportSchema.parse(input);
  const brokenFiles = report.testResults.filter(
    (file) => file.status === 'failed' && !file.assertionResults.some((assertion) => assertion.status === 'failed'),
  ).length;
  return {
    passed: report.numPassedTests,
    failed: report.numFailedTests + brokenFiles,
    skipped: report.numPendingTests + report.numTodoTests,
  };
}
