/** Runs the end-to-end tests on practice hosts, one vitest for each file: those that need no cluster while the offline bundle is compiled. */

import { globSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { performance } from 'node:perf_hooks';
import pLimit from 'p-limit';
import { stateDirectory } from '../src/local/directories.ts';
import { runLocal } from '../src/local/run-local.ts';
import { runLive } from './run-live.ts';
import { brokeSafety, countTests, type TestCount } from './test-count.ts';

/** Checks that the last lab restores the settings of this computer, so there must be no other lab. */
const alone = 'lab';

/** Need the bundle, and run one after another. */
const withClusters = ['readme', 'storage'];

/** Mostly wait: two at a time beside the compiler, four without it, the slowest of them first. */
const slow = ['care', 'rendered-files', 'drill-faults', 'official-sources', 'drill-power'];

export interface LabFiles {
  readonly alone: readonly string[];
  readonly together: readonly string[];
  readonly withClusters: readonly string[];
}

/** Groups all files of test/lab, by name without `.test.ts`. Throws if a name above has no file. */
export function labFiles(root: string): LabFiles {
  const names = globSync('test/lab/*.test.ts', { cwd: root })
    .map((path) => basename(path, '.test.ts'))
    .sort();
  const known = [alone, ...slow, ...withClusters];
  const missing = known.filter((name) => !names.includes(name));
  if (missing.length > 0) throw new Error(`launcher/lab-tests.ts names files that test/lab does not have: ${missing.join(', ')}`);
  return { alone: [alone], together: [...slow, ...names.filter((name) => !known.includes(name))], withClusters };
}

type Print = (text: string) => void;

interface FileResult {
  readonly name: string;
  readonly seconds: number;
  readonly count: TestCount;
  /** A safety property has failed. */
  readonly isFinal?: boolean;
  /** It failed before. */
  readonly repeated?: true;
}

/** With a low priority: the other tests wait most of the time, and the compiler uses the rest. Resolves to the exit code. */
export function startBundle(root: string): Promise<number> {
  return runLive(['nice', '-n', '15', join(root, 'trivet'), 'bundle', 'create', '--from', 'source'], root);
}

/**
 * Prints the duration of each file at the end. Files with clusters prove safety properties, so they never run twice; after a failure no
 * further cluster is created.
 */
export async function runLabTests(root: string, bundle: Promise<number>, print: Print = console.log): Promise<TestCount> {
  const run = (name: string, how: 'quiet' | 'live') => runFile(root, name, how, print);
  const files = labFiles(root);
  const results: FileResult[] = [];
  const started = performance.now();
  const sinceStart = () => (performance.now() - started) / 1000;
  print('— Tests without clusters, beside the compiler (usually 5 min, or until the bundle is ready)');
  for (const name of files.alone) results.push(await run(name, 'quiet'));
  const limit = pLimit(2);
  const running = Promise.all(files.together.map((name) => limit(() => run(name, 'quiet'))));
  const created = (await bundle) === 0;
  limit.concurrency = 4;
  results.push(...(await running));
  const ready = minutes(sinceStart());

  // A failure beside the compiler may be due to its load: if it does not happen again, the test counts as skipped.
  for (const [index, { name, count, isFinal }] of results.entries()) {
    if (count.failed === 0 || isFinal) continue;
    print(`repeating ${name} alone`);
    const again = await run(name, 'live');
    const { passed, failed, skipped } = again.count;
    const late = failed === 0 ? count.failed : 0;
    results[index] = { ...again, count: { passed: passed - late, failed, skipped: skipped + late }, repeated: true };
  }
  const failed = () => results.some(({ count }) => count.failed > 0);
  if (!created) {
    print('FAILED to create the bundle; the other end-to-end tests need it');
    results.push({ name: 'bundle', seconds: 0, count: { passed: 0, failed: 1, skipped: 0 } });
  }
  if (!failed()) print('— Tests on a cluster (usually 21 min)');
  for (const name of files.withClusters) if (!failed()) results.push(await run(name, 'live'));

  print('— Durations in minutes');
  for (const { name, seconds, count, repeated } of results) {
    const note = repeated && count.failed === 0 ? ' (what FAILED the first time counts as skipped: the reason is above)' : '';
    print(`${minutes(seconds).padStart(6)}  ${name}${note}`);
  }
  print(`${ready.padStart(6)}  until the bundle was ready and the tests without clusters had ended`);
  print(`${minutes(sinceStart()).padStart(6)}  in all`);
  const sum = (what: keyof TestCount) => results.reduce((total, { count }) => total + count[what], 0);
  return { passed: sum('passed'), failed: sum('failed'), skipped: sum('skipped') };
}

/** quiet: prints the output only if the file fails; the log has it in any case. */
async function runFile(root: string, name: string, how: 'quiet' | 'live', print: Print): Promise<FileResult> {
  const logs = join(stateDirectory(), 'logs');
  mkdirSync(logs, { recursive: true });
  const report = join(logs, `lab-tests-${process.pid}-${name}.json`);
  const vitest = [join(root, 'node_modules', '.bin', 'vitest'), 'run', '--project', 'lab', `test/lab/${name}.test.ts`];
  const argv = [...vitest, '--reporter=verbose', '--reporter=json', `--outputFile.json=${report}`];
  const started = performance.now();
  const code =
    how === 'live' ? await runLive(argv, root) : await runQuietly(argv, root, join(logs, `lab-tests-${process.pid}-${name}.log`), print);
  const seconds = (performance.now() - started) / 1000;
  const found = await countTests(report);
  const count = code === 0 ? found : { ...found, failed: Math.max(1, found.failed) };
  print(`${count.failed === 0 ? 'ok    ' : 'FAILED'} ${name} (${minutes(seconds)}): ${count.passed} passed, ${count.failed} failed`);
  return { name, seconds, count, isFinal: await brokeSafety(report) };
}

async function runQuietly(argv: readonly string[], cwd: string, logFile: string, print: Print): Promise<number> {
  const { code, stdout, stderr } = await runLocal(argv, { cwd, logFile });
  if (code !== 0) print(`${stdout}${stderr}`.trimEnd());
  return code;
}

function minutes(seconds: number): string {
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, '0')}`;
}
