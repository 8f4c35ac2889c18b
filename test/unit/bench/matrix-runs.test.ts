import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadMatrixRuns, matrixRunsTable, mergeRuns } from '../../../bench/parts/matrix-runs.ts';
import { packageRoot } from '../../../src/local/package-root.ts';

const passed = { name: 'a', result: 'passed', seconds: 70, commit: 'abc', date: '2026-01-02' } as const;
const failed = { name: 'b', result: 'failed', why: 'lost', commit: 'def', date: '2026-01-03' } as const;
const left = { name: 'b', result: 'not run' } as const;

test('mergeRuns: a run that leaves a test out does not hide its failure', () => {
  expect(mergeRuns([failed, { ...passed, name: 'gone' }], [passed, left])).toEqual([passed, failed]);
});

test('matrixRunsTable: only a file whose tests have all passed is green', () => {
  const table = matrixRunsTable(new Map(Object.entries({ all: [passed], red: [passed, failed], some: [passed, left], none: [] })));
  expect(table.split('\n').slice(2)).toEqual([
    '| `all` | green | 1 passed | 2 | abc | 2026-01-02 |',
    '| `red` | **red** | 1 passed, 1 failed | 2 | abc, def | 2026-01-02, 2026-01-03 |',
    '| `some` | incomplete | 1 passed, 1 not run | 2 | abc | 2026-01-02 |',
    '| `none` | no stored run | – | – | – | – |',
    '',
    '- `red`, "b": failed: `lost`',
  ]);
});

test('docs/matrix.md shows every file of the matrix with its stored result (npm run matrix:docs)', async () => {
  expect(readFileSync(join(packageRoot(), 'docs/matrix.md'), 'utf8')).toContain(matrixRunsTable(await loadMatrixRuns()));
});
