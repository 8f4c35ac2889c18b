import { expect, test } from 'vitest';
import type { SealedFile } from './storage/sealed-files.ts';
import { chainTo, expiredFiles, openGap, periodsOf } from './timeline.ts';

/** 10: a backup; 11-20: a segment; with !: cut. One revision a second. */
function files(text: string): SealedFile[] {
  return text.split(' ').map((path) => {
    const [first = 0, last = first] = path.split('-').map((part) => Number.parseInt(part, 10));
    const same = { cluster: 'a', ca: '', keyId: '', mac: '', bytes: 1 };
    return {
      ...same,
      path,
      first,
      last,
      at: last * 1000,
      folder: path.includes('-') ? 'archive' : 'backups',
      label: `T-${path.split('@')[1]}`,
      isWhole: !path.endsWith('!'),
    };
  });
}
const paths = (found: readonly SealedFile[]) => found.map(({ path }) => path).join(' ');

test.each([
  ['10 5-20 25 21-30 31-40', undefined, '25 21-30 31-40'],
  ['10 5-20 25 21-30 31-40', 22_000, '10 5-20 21-30'],
  ['10 11-12 13-14 11-20 18-22', undefined, '10 11-20 18-22'],
  ['10 11-20 22! 21-30!', undefined, '10 11-20'],
  ['10 11-20 35 31-40', undefined, '35 31-40'],
  ['10', 10_000, '10'],
])('chainTo of %s at %s is %s', (text, at, wanted) => {
  const { base, segments } = chainTo(files(text), at);
  expect(paths([base, ...segments])).toBe(wanted);
});

test.each([
  ['10 11-20', 9000, 'outside'],
  ['10 11-20', 20_001, 'outside'],
  ['10 11-20 35 31-40', 33_000, 'outside'],
  ['10 11-20 22-30', undefined, 'lacks the revisions 21 to 21'],
  ['10 11-20! 21-30', undefined, '11-20! is cut'],
  ['11-20', undefined, 'no backup'],
])('chainTo refuses %s at %s', (text, at, message) => {
  expect(() => chainTo(files(text), at)).toThrow(message);
});

test('a backup closes a gap, and begins a period', () => {
  const all = files('10 15 11-20 35 31-40');
  expect([openGap(all), periodsOf(all).map(({ base, end }) => [base.last, end.last])]).toEqual([
    undefined,
    [
      [10, 20],
      [35, 40],
    ],
  ]);
});

test('expiredFiles keeps the backups of each host with their segments, and takes at most two for their age', () => {
  const all = files('10@a 5-15 20@b 16-25 30@a 40@a 50@a!');
  expect(paths(expiredFiles(all, { keep: 1, keepDays: 1 }, 0))).toBe('10@a 5-15 30@a');
  expect(paths(expiredFiles(all, { keep: 9, keepDays: 1 }, 1e12))).toBe('10@a 5-15 20@b 16-25');
  expect(expiredFiles(files('10 11-20'), { keep: 1, keepDays: 1 }, 1e12)).toEqual([]);
});
