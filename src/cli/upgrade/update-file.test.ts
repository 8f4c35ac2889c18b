import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { statesVersion } from './update-file.ts';
import { upgrade } from './upgrade.ts';

test.each([
  ['spec: { kubernetes: { version: v1.36.1 } }', true],
  ['---\n# ours\n---\nspec: { kubernetes: { version: v1.36.1 } }\n---\n', true],
  ['---\n---\nspec: { kubernetes: {} }', false],
])('statesVersion: %j', async (text, expected) => {
  const file = join(mkdtempSync(join(tmpdir(), 'trivet-version-')), 'cluster.yaml');
  writeFileSync(file, text);
  expect(await statesVersion({ file })).toBe(expected);
});

test.each([
  ['plan', 'trivet upgrade --dry-run'],
  ['rollback', 'trivet upgrade --rollback'],
  ['latest', expect.stringContaining('trivet versions')],
])('upgrade %s is refused before a file is read', async (word, remedy) => {
  await expect(upgrade(word, { file: 'missing.yaml', drainTimeout: 0, clients: false })).rejects.toMatchObject({ code: 'USAGE', remedy });
});
