/** The checks of `npm run check`: types, lint, format, import rules, shell programs, dead code, unit tests. */

import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { stateDirectory } from '../src/local/directories.ts';
import { packageRoot } from '../src/local/package-root.ts';
import { runLocal } from '../src/local/run-local.ts';
import { uncheckedPrograms } from './shell-programs.ts';
import { countTests, type TestCount } from './test-count.ts';
import { storeSeconds } from './test-times.ts';

export interface CheckOptions {
  /** All cases of every test, not a sample. */
  readonly thorough: boolean;
  readonly storesTimes?: boolean;
  /** For a quick check: the files to lint, and the tests to run. */
  readonly only?: { readonly changed: readonly string[]; readonly tests: readonly string[] } | undefined;
}

/** Runs all checks, even after a failure. Counts tests, and failed checks. */
export async function runChecks({ thorough, storesTimes, only }: CheckOptions): Promise<TestCount> {
  const root = packageRoot();
  const logs = join(stateDirectory(), 'logs');
  mkdirSync(logs, { recursive: true });
  const report = join(logs, `unit-tests-${process.pid}.json`);
  const bin = (name: string) => join(root, 'node_modules', '.bin', name);
  const knip = [bin('knip'), '--no-progress', '--cache'];
  const deadCode = [
    { name: 'dead code', usualSeconds: 22, argv: knip },
    { name: 'code that only tests use', usualSeconds: 22, argv: [...knip, '--production', '--include', 'files,exports'] },
  ];
  const quick = [
    { name: 'types', usualSeconds: 20, argv: [bin('tsc')] },
    { name: 'types of the web page', usualSeconds: 6, argv: [bin('tsc'), '-p', 'src/web/page'] },
    {
      name: 'lint, format, import rules',
      usualSeconds: 60,
      argv: [bin('biome'), 'check', '--error-on-warnings', '--no-errors-on-unmatched', ...(only?.changed ?? ['.'])],
    },
    ...shellChecks(root),
    ...(only === undefined ? deadCode : []),
  ];
  const tests = {
    name: 'unit tests',
    usualSeconds: 60,
    argv: [
      bin('vitest'),
      'run',
      '--project',
      'unit',
      '--reporter=dot',
      '--reporter=json',
      `--outputFile.json=${report}`,
      ...(only?.tests ?? []),
    ],
    report,
    whenOk: () => storesTimes && storeSeconds(report),
    env: thorough ? { TRIVET_THOROUGH: '1' } : {},
  };
  // The others get the time that the tests leave, because some tests measure time.
  const others = quick.map(({ argv, ...check }) => runCheck({ ...check, argv: ['nice', '-n', '19', ...argv] }, root));
  const counts = await Promise.all([...(only?.tests.length === 0 ? [] : [runCheck(tests, root)]), ...others]);
  const sum = (what: keyof TestCount) => counts.reduce((total, count) => total + count[what], 0);
  return { passed: sum('passed'), failed: sum('failed'), skipped: sum('skipped') };
}

/** Returns no checks, and prints the reason, if shellcheck is not installed or no program has changed. */
function shellChecks(root: string): readonly Check[] {
  const { error, stdout: version } = spawnSync('shellcheck', ['--version'], { encoding: 'utf8' });
  if (error !== undefined) {
    console.log('skipped shell programs: shellcheck is not installed (Debian: apt-get install shellcheck)');
    return [];
  }
  const argv = ['shellcheck', '--external-sources', '--severity=warning'];
  const { names, remember } = uncheckedPrograms(root, `${argv.join(' ')} ${version}`);
  if (names.length === 0) {
    console.log('ok     shell programs: unchanged since they passed');
    return [];
  }
  return [{ name: 'shell programs', usualSeconds: 60, argv: [...argv, ...names], whenOk: remember }];
}

interface Check {
  readonly name: string;
  readonly usualSeconds: number;
  readonly argv: readonly string[];
  readonly report?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly whenOk?: () => void;
}

async function runCheck(check: Check, root: string): Promise<TestCount> {
  const started = performance.now();
  const result = await runLocal(check.argv, { cwd: root, env: { NO_COLOR: '1', FORCE_COLOR: undefined, ...check.env } });
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  const ok = result.code === 0;
  const tests = check.report === undefined ? undefined : await countTests(check.report);
  const count = tests ?? { passed: 0, failed: 0, skipped: 0 };
  console.log(
    `${ok ? 'ok    ' : 'FAILED'} ${check.name} (${seconds} s, usually ${check.usualSeconds} s)${tests === undefined ? '' : `: ${tests.passed} passed, ${tests.failed} failed`}`,
  );
  if (ok) {
    check.whenOk?.();
    return count;
  }
  console.log(`${result.stdout}${result.stderr}`.trimEnd());
  return { ...count, failed: Math.max(1, count.failed) };
}
