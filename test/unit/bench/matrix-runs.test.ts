import { globSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadRuns, mergeRuns, sourceDigest, sourceFiles, storiesPage, verdictOf } from '../../../bench/parts/matrix-runs.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { pathsOf, stories } from '../../matrix/stories.ts';

const passed = { name: 'a', result: 'passed', seconds: 70, source: 'now', commit: 'abc', date: '2026-01-02' } as const;
const failed = { name: 'b', result: 'failed', why: 'lost', commit: 'def', date: '2026-01-03' } as const;
const left = { name: 'b', result: 'not run' } as const;

test('mergeRuns: a run that leaves a test out does not hide its failure', () => {
  expect(mergeRuns([failed, { ...passed, name: 'gone' }], [passed, left])).toEqual([passed, failed]);
});

test('verdictOf: green only if all tests have passed with the present source', () => {
  const files = [[passed], [passed, failed], [passed, left], [], [passed, { ...passed, source: 'before' }]];
  expect(files.map((runs) => verdictOf(runs, 'now'))).toEqual(['green', 'red', 'incomplete', 'never run', 'stale']);
});

test('loadRuns: a damaged result is red and names its file; a byte order mark is no damage', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-story-'));
  const load = (text: string) => {
    writeFileSync(join(directory, 'a.json'), text);
    return loadRuns('test/matrix/a.test.ts', directory);
  };
  for (const text of ['', '[{', '<<<<<<< HEAD\n[]', '[{"name":"a","result":"pass"}]'])
    expect(await load(text)).toMatchObject([{ result: 'failed', why: expect.stringContaining('runs/a.json is damaged') }]);
  expect(await load(`\ufeff${JSON.stringify([passed])}\r\n`)).toEqual([passed]);
});

test('sourceDigest: changes with the story and its source, and with nothing else', () => {
  const root = mkdtempSync(join(tmpdir(), 'trivet-story-'));
  mkdirSync(join(root, 'src/own/deep'), { recursive: true });
  writeFileSync(join(root, 'story.ts'), '');
  const digest = () => sourceDigest('story.ts', { source: ['own*'] }, root);
  const changes = (path: string) => {
    const before = digest();
    writeFileSync(join(root, path), 'new');
    return digest() !== before;
  };
  const own = ['story.ts', 'src/own.ts', 'src/own/deep/a.sh'];
  expect([...own, 'src/own/a.test.ts', 'src/own.ts~', 'src/own.ts.orig', 'src/other.ts'].filter(changes)).toEqual(own);
});

test('every long test belongs to one story, whose source exists', () => {
  expect(stories.flatMap(pathsOf).toSorted()).toEqual(globSync('test/matrix/**/*.test.ts', { cwd: packageRoot() }).toSorted());
  const alternatives = (pattern: string) => (/\{(.*)\}/.exec(pattern)?.[1] ?? '').split(',').map((one) => pattern.replace(/\{.*\}/, one));
  const patterns = new Set(stories.flatMap(({ source }) => source.flatMap(alternatives)));
  expect([...patterns].filter((pattern) => sourceFiles([pattern]).length === 0)).toEqual([]);
});

test('docs/matrix.md shows every story with its stored result (npm run matrix:docs)', async () => {
  expect(readFileSync(join(packageRoot(), 'docs/matrix.md'), 'utf8')).toBe(await storiesPage());
});
