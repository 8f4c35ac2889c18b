/** Stores and loads bench/results/NAME.json: the raw figures of the last run, from which the tables are generated. */

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packageRoot } from '../../src/local/package-root.ts';

export const resultsDirectory = join(packageRoot(), 'bench', 'results');

/** Returns the path of the file. */
export async function saveResult(name: string, result: unknown, directory: string = resultsDirectory): Promise<string> {
  await mkdir(directory, { recursive: true });
  const path = join(directory, `${name}.json`);
  await writeFile(path, `${JSON.stringify(result, null, 2)}\n`);
  return path;
}

/** Returns undefined if there is no result. */
export async function loadResult(name: string, directory: string = resultsDirectory): Promise<unknown> {
  const path = join(directory, `${name}.json`);
  const text = await readFile(path, 'utf8').catch(() => undefined);
  try {
    return text === undefined ? undefined : JSON.parse(text.trim());
  } catch (cause) {
    throw new Error(`${path} is no JSON. Take it from a commit (git checkout HEAD -- FILE), or measure again.`, { cause });
  }
}
