import { expect, test } from 'vitest';
import { applyDifference } from './apply-difference.ts';

test.each([
  ['changes nothing if nothing differs', { a: 1 }, { b: 1 }, { b: 1 }, { a: 1 }],
  ['keeps what others changed', { a: 'theirs', b: 1 }, { a: 1, b: 1 }, { a: 1, b: 2 }, { a: 'theirs', b: 2 }],
  ['removes what is gone', { a: 1, b: { c: 1, d: 2 } }, { b: { c: 1 } }, {}, { a: 1, b: { d: 2 } }],
  [
    'compares arguments by flag',
    ['k', '--a=1', '--mine', '--b=1'],
    ['k', '--a=1', '--b=1'],
    ['k', '--a=2', '--c=3'],
    ['k', '--a=2', '--mine', '--c=3'],
  ],
  ['replaces an argument that was changed by hand', ['--a=mine'], ['--a=1'], ['--a=2'], ['--a=2']],
  ['keeps arguments that are given several times', ['--a=1', '--b', '--a=2'], ['--a=1', '--a=2'], ['--a=3'], ['--a=3', '--b']],
  [
    'compares named items by name, and their content by key',
    { containers: [{ name: 'x', image: 'mine', command: ['x'] }, { name: 'sidecar' }] },
    { containers: [{ name: 'x', image: 'old', command: ['x'] }] },
    { containers: [{ name: 'x', image: 'old', command: ['x', '--a'], env: [{ name: 'E', value: '1' }] }] },
    { containers: [{ name: 'x', image: 'mine', command: ['x', '--a'], env: [{ name: 'E', value: '1' }] }, { name: 'sidecar' }] },
  ],
  ['replaces other lists', { a: [{ k: 1 }] }, { a: [{ k: 1 }] }, { a: [{ k: 2 }] }, { a: [{ k: 2 }] }],
  ['treats null as a value', { a: { b: null } }, { a: { b: null } }, { a: { b: 0 } }, { a: { b: 0 } }],
])('applyDifference: %s', (_, live, before, after, expected) => {
  expect(applyDifference(live, before, after)).toEqual(expected);
  // A second run, for example after an interruption.
  expect(applyDifference(expected, before, after)).toEqual(expected);
});
