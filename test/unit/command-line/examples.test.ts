/** Every example in a help text is parsed by the real command tree, and those that need no host run. */

import { copyFileSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readArguments } from '../../../src/cli/read-arguments.ts';
import { commandTree } from '../../../src/cli/run-cli.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';
import { everyVariant } from '../../parts/every-point.ts';
import { helpExamples, onReadmeCluster, withoutHosts } from '../../parts/help-examples.ts';
import { type TrivetRunner, trivetRunner } from './run-trivet.ts';

let trivet: TrivetRunner;
beforeAll(async () => {
  trivet = await trivetRunner();
});
afterAll(() => trivet.remove());

test('every example has valid flags, values and arguments', async () => {
  expect(helpExamples.length).toBeGreaterThan(80);
  for (const example of helpExamples) {
    const program = commandTree();
    const words = (/trivet (.*?)(?: > .*|\))?$/.exec(example)?.[1] ?? '').split(' ');
    const { args, command, refused } = readArguments(program, words);
    expect(refused, example).toBeUndefined();
    // The first hook that commander calls, once it has parsed everything.
    program.hook('preAction', (_, reached) =>
      Promise.reject(reached === command || reached.parent === command ? 'parsed' : reached.name()),
    );
    await expect(program.parseAsync(args, { from: 'user' }), example).rejects.toBe('parsed');
  }
});

test('the examples that the lab runs are still in the help', () => {
  expect(helpExamples).toEqual(expect.arrayContaining(onReadmeCluster));
});

test.each(everyVariant(helpExamples.filter((example) => withoutHosts.test(example))))('%s succeeds', async (example) => {
  const { code, stderr } = await run(example);
  expect(code, stderr).toBe(0);
});

/** In a new directory with the files that examples name. */
function run(example: string) {
  const directory = mkdtempSync(join(trivet.directory, 'example-'));
  if (!example.startsWith('trivet init')) writeFileSync(join(directory, 'cluster.yaml'), clusterFile({ masters: 3, workers: 1 }));
  const recordings = {
    'recording.ndjson.gz': 'bench/results/power-cut.ndjson.gz',
    'before.ndjson': 'src/drill/testdata/pass.ndjson',
    'after.ndjson': 'src/drill/testdata/pass.ndjson',
  };
  for (const [name, source] of Object.entries(recordings)) copyFileSync(join(packageRoot(), source), join(directory, name));
  mkdirSync(join(trivet.home, '.config', 'fish', 'completions'), { recursive: true });
  const script = `program=("$@"); trivet() { "\${program[@]}" "$@"; }; ${example}`;
  return trivet.run([], { shell: `cd ${directory} && exec bash -c "$EXAMPLE" bash "$@"`, env: { EXAMPLE: script } });
}
