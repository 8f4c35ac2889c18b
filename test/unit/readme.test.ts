/** Checks the READMEs without hosts. test/lab/readme.test.ts runs their commands, and documentation.test.ts checks their links. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../src/local/package-root.ts';
import { readmeCommands } from '../parts/readme-commands.ts';

const read = (name: string) => readFileSync(join(packageRoot(), name), 'utf8');

test('README.zh-CN.md shows the same commands as README.md', () => {
  expect(readmeCommands(read('README.zh-CN.md'))).toEqual(readmeCommands(read('README.md')));
});

test('README.zh-CN.md uses full-width punctuation after Chinese characters', () => {
  const text = read('README.zh-CN.md');
  expect(text.match(/[\u4e00-\u9fff][,:;()!?]/g) ?? []).toEqual([]);
});
