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

test('directories: a missing program is named with its package', () => {
  const settings = { ...settled, unusable: [{ path: 'find', reason: 'no-program' as const }] };
  expect(directories(healthySurvey({ m2: { settings } }))).toMatchObject([{ host: 'm2', remedy: 'apt-get install findutils' }]);
});

test('directories: without the private root, tar matters where backups are made, and an old nginx where the scheme runs it', () => {
  const unusable = [{ path: 'tar', reason: 'no-program' } as const, { path: 'nginx', reason: 'old-program' } as const];
  const survey = healthySurvey({ m1: { settings: { ...settled, unusable } }, w1: { settings: { ...settled, unusable } } });
  expect(directories(survey)).toMatchObject([{ host: 'm1', message: 'tar is not installed' }]);
  const cluster = { ...survey.cluster, scheme: { ...survey.cluster.scheme, packages: () => ['nginx'] } };
  expect(directories({ ...survey, cluster }).at(-1)).toMatchObject({ host: 'w1', message: expect.stringContaining('older than 1.19.5') });
});
