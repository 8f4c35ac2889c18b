/** `npm test`: the checks, then the end-to-end tests on the lab; its last line is `N passed, N failed`, and `, N skipped` if any were. */

import { dueText } from '../bench/parts/matrix-runs.ts';
import { packageRoot } from '../src/local/package-root.ts';
import { stories } from '../test/matrix/stories.ts';
import { runChecks } from './checks.ts';
import { runLabTests, startBundle } from './lab-tests.ts';
import { printLogs } from './logs.ts';
import { taskWords } from './task-words.ts';
import { countText } from './test-count.ts';

taskWords([], 'npm test\none file: npx vitest run --project unit FILE, or --project lab for those in test/lab');
const root = packageRoot();
const started = new Date();

if (process.getuid?.() !== 0) {
  console.log('The end-to-end tests need root, to create practice hosts with systemd-nspawn.');
  console.log('Run npm test as root. npm run check runs all other tests without root.');
  process.exit(1);
}

// Its first minutes are downloads.
console.log('— Offline bundle (15 to 30 min the first time, then seconds), and meanwhile checks and unit tests (usually 7 min)');
const bundle = startBundle(root);
const unit = await runChecks({ thorough: true });
const lab = await runLabTests(root, bundle);
if (unit.failed + lab.failed > 0) await printLogs(started);
console.log(await dueText(stories.filter(({ release }) => !release)));
console.log(countText(unit, lab));
process.exitCode = unit.failed + lab.failed === 0 ? 0 : 1;
