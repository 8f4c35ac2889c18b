import { mkdtemp, open, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { replaceFile } from './replace-file.ts';

test.each([
  ['a readable file is replaced', 0o644, undefined, 'new'],
  ['a private file stays as it is', 0o600, 'EPERM', 'old'],
])('where the mode cannot be set, %s', async (_, mode, code, content) => {
  const directory = await mkdtemp(join(tmpdir(), 'trivet-replace-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, 'config');
  await writeFile(file, 'old');
  const handle = await open(file);
  await handle.close();
  const chmod = vi.spyOn(Object.getPrototypeOf(handle), 'chmod').mockRejectedValue({ code: 'EPERM' });
  onTestFinished(() => chmod.mockRestore());
  expect(await replaceFile(file, 'new', mode).catch((error) => error.code)).toBe(code);
  expect([await readFile(file, 'utf8'), await readdir(directory)]).toEqual([content, ['config']]);
});
