import { expect, test } from 'vitest';
import { wantedDrills } from './wanted-drills.ts';

test('wantedDrills: the suite has the loads only on request', () => {
  const groupsOf = (...groups: string[]) => [...new Set(wantedDrills({ kind: 'suite', groups }).map(({ group }) => group))];
  expect(groupsOf()).toContain('network');
  expect(groupsOf()).not.toContain('load');
  expect(groupsOf('load')).toEqual(['load']);
});
