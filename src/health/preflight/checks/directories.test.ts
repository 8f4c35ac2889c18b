import { expect, test } from 'vitest';
import { healthySurvey, settled } from '../healthy-survey.ts';
import { directories } from './directories.ts';

test('directories: read-only ones, and those whose programs may not run, are errors', () => {
  expect(directories(healthySurvey())).toEqual([]);
  const unusable = [
    { path: '/etc', reason: 'read-only' as const },
    { path: '/opt', reason: 'noexec' as const },
    { path: '/dev/kmsg', reason: 'missing' as const },
  ];
  expect(directories(healthySurvey({ m2: { settings: { ...settled, unusable } } }))).toMatchObject([
    { host: 'm2', check: 'read-only', message: '/etc is read-only' },
    { host: 'm2', check: 'noexec', remedy: expect.stringContaining('remount,exec') },
    { host: 'm2', check: 'missing', message: expect.stringContaining('the kubelet does not start') },
  ]);
});
