import { expect, test } from 'vitest';
import { sampleProblems, sampleResult } from './sample-file.ts';

test.each([
  ['1.5Gi', '1536Mi'],
  ['0.5Gi', '512Mi'],
  ['1.1Gi', '1127Mi'],
  ['2G', '1908Mi'],
  ['512M', '489Mi'],
  ['2Gi', '2Gi'],
])('the size %s is %s', (given, size) => {
  expect(sampleResult({ spec: `reservedMemory: ${given}\netcd: { quota: ${given} }` })).toMatchObject({
    spec: { reservedMemory: size, etcdOptions: { quota: size } },
  });
});

test.each(['0Gi', '0.0Gi', '512m', '2GB', '2'])('%s is no size', (given) => {
  expect(sampleProblems({ spec: `reservedMemory: ${given}` })).toEqual([expect.stringContaining('such as 512Mi')]);
});
