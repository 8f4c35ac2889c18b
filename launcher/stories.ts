/** `npm run stories`: lists the stories that are not proved for the present source, and runs what they lack. */

import { join } from 'node:path';
import { dueFiles, dueText } from '../bench/parts/matrix-runs.ts';
import { packageRoot } from '../src/local/package-root.ts';
import { pathsOf, stories } from '../test/matrix/stories.ts';
import { runLive } from './run-live.ts';
import { taskWords } from './task-words.ts';

const names = stories.map(({ name }) => name);
const words = taskWords(
  [...names, '--list', '--release', '--again'],
  `npm run stories -- [--list] [--release] [--again] [STORY…]
  --list     only print what is stale, red or has never run
  --release  include the set that only a release needs
  --again    also run what is proved
stories: ${names.join(', ')}`,
);
const named = stories.filter(({ name }) => words.includes(name));
const chosen = named.length > 0 ? named : stories.filter(({ release }) => !release || words.includes('--release'));
const root = packageRoot();
const selection = words.filter((word) => word !== '--list' && word !== '--again');
const command = selection.length > 0 ? `npm run stories -- ${selection.join(' ')}` : undefined;

console.log(await dueText(chosen, command));
if (selection.length === 0) console.log('  Not counted: the set for a release (npm run stories -- --list --release)');
if (words.includes('--list')) process.exit(0);
if (process.getuid?.() !== 0) {
  console.error('Stories need root, to create practice hosts. Run the same command as root.');
  process.exit(1);
}
process.env.TRIVET_MATRIX_RESULTS ??= 'bench/results/matrix';
for (const story of chosen) {
  for (const path of words.includes('--again') ? pathsOf(story) : (await dueFiles(story)).keys()) {
    const code = await runLive([join(root, 'node_modules/.bin/vitest'), 'run', '--project', 'matrix', '--reporter=verbose', path], root);
    if (code !== 0) process.exitCode = 1;
    await runLive([process.execPath, 'bench/matrix-docs.ts'], root);
  }
}
console.log(await dueText(chosen, command));
