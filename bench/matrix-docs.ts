/** Generates docs/matrix.md and docs/scheme-results.md from the recorded results of the stories: `npm run matrix:docs`. */

import { readdir, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { packageRoot } from '../src/local/package-root.ts';
import { matrixResultSchema } from './parts/matrix-result.ts';
import { storiesPage } from './parts/matrix-runs.ts';
import { matrixPage } from './parts/matrix-table.ts';
import { loadResult, resultsDirectory } from './parts/results.ts';

const directory = join(resultsDirectory, 'matrix');
const output = join(packageRoot(), 'docs', 'scheme-results.md');
const names = (await readdir(directory)).filter((name) => name.endsWith('.json')).toSorted();
const results = await Promise.all(
  names.map(async (name) => matrixResultSchema.parse(await loadResult(basename(name, '.json'), directory))),
);
await writeFile(output, matrixPage(results));
await writeFile(join(packageRoot(), 'docs', 'matrix.md'), await storiesPage());
console.log(`${output}: ${results.length} cases, ${results.filter(({ failed }) => failed !== undefined).length} failed`);
