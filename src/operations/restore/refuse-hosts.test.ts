import { expect, test } from 'vitest';
import { changesSince } from './refuse-hosts.ts';

const [first, second] = [1.8e12, 1.8e12 + 1_278_000];

test.each([
  ['without a restore', 1000, 1654, [], '654 changes'],
  ['after a restore of the same backup', first + 100, second + 48, [{ from: first + 100, to: second }], '48 changes'],
  ['after a restore of a later backup', first + 100, second + 48, [{ from: first + 130, to: second }], '78 changes'],
  [
    'after two restores',
    1000,
    second + 5,
    [
      { from: first + 20, to: second },
      { from: 1300, to: first },
    ],
    '325 changes',
  ],
  ['for a backup since the last restore', second + 10, second + 11, [{ from: 1000, to: second }], '1 change'],
  ['after a restore that an earlier release has made', first + 100, second + 48, [{ from: undefined, to: second }], 'all changes'],
])('changesSince: %s', (_, revision, newest, history, expected) => {
  expect(changesSince({ revision }, newest, history)).toBe(expected);
});
