import { expect, test } from 'vitest';
import { partsIn } from '../../../bench/parts/demo-result.ts';

test('partsIn: the times that the demo prints last, without the total; none if it did not finish', () => {
  const progress = '▸ Lab (usually 15 s)\n  done in 12.5 s\n';
  expect(partsIn(`${progress}\nTimes\n  Lab           12.5 s\n  A cluster    100.0 s\n  total        112.5 s\n`)).toEqual([
    { title: 'Lab', seconds: 12.5 },
    { title: 'A cluster', seconds: 100 },
  ]);
  expect(partsIn(progress)).toEqual([]);
});
