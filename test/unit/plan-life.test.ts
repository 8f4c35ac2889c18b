import { expect, test } from 'vitest';
import { planLife, stepOfText, stepText } from '../lab/parts/life/plan-life.ts';
import { lifeSteps } from '../lab/parts/life/steps.ts';

test('planLife: a seed gives the same life, and lives have every step that there is', () => {
  expect(planLife(7, 40)).toEqual(planLife(7, 40));
  expect(planLife(7, 40)).not.toEqual(planLife(8, 40));
  const names = Array.from({ length: 100 }, (_, seed) => planLife(seed, 100))
    .flat()
    .flatMap(({ name, interruption }) => [name, ...(interruption ? [interruption.other] : [])]);
  expect(new Set(names)).toEqual(new Set(Object.keys(lifeSteps('none'))));
});

test('a life can be replayed from the steps that it prints', () => {
  expect(planLife(1, 500).map(stepText).map(stepOfText)).toEqual(planLife(1, 500));
});
