/** `npm run check`: the checks and tests that need no lab. If a few files have changed since it passed, only those nearest to them. */

import { mkdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from '../src/local/package-root.ts';
import { runLocal } from '../src/local/run-local.ts';
import { runChecks } from './checks.ts';
import { nearestTests } from './nearest-tests.ts';
import { taskWords } from './task-words.ts';
import { countText } from './test-count.ts';
import { storedSeconds } from './test-times.ts';

const mostChanged = 20;

const words = taskWords(
  ['--all', '--store-times'],
  `npm run check -- [--all] [--store-times]
  --all          check everything, not only what is near the changed files
  --store-times  the same, and rewrite test/unit/seconds.json
one file: npx vitest run --project unit FILE`,
);
const storesTimes = words.includes('--store-times');
const root = packageRoot();
const stamp = join(root, 'node_modules/.cache/checked');
const started = new Date();
const stateOf = (path: string) => statSync(path, { throwIfNoEntry: false });

const listed = await runLocal(['git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard'], { cwd: root }).catch(
  () => undefined,
);
const files = (listed?.stdout ?? '').split('\0').filter((path) => stateOf(join(root, path))?.isFile());
const passedMs = stateOf(stamp)?.mtimeMs ?? 0;
const changed = files.filter((path) => (stateOf(join(root, path))?.ctimeMs ?? 0) >= passedMs);
// The files at the top configure the checks.
const isWhole =
  words.includes('--all') ||
  storesTimes ||
  changed.length === 0 ||
  changed.length > mostChanged ||
  changed.some((path) => /^[^/]*\.(json|ts|mjs)$/.test(path));
const texts = new Map(files.filter((path) => /\.(ts|sh)$/.test(path)).map((path) => [path, readFileSync(join(root, path), 'utf8')]));
const nearest = isWhole ? undefined : nearestTests(changed, texts, storedSeconds);

const count = await runChecks({ thorough: false, storesTimes, only: nearest && { changed, tests: nearest.chosen } });
if (count.failed === 0) {
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, '');
  utimesSync(stamp, started, started);
}
if (nearest !== undefined)
  console.log(
    `Only for ${changed.join(', ')}. Left out: dead code, and ${nearest.left} test files that depend on it. All: npm run check -- --all`,
  );
console.log(countText(count));
process.exitCode = count.failed === 0 ? 0 : 1;
