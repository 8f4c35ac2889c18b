import { expect, test } from 'vitest';
import { healthySurvey, settled } from '../healthy-survey.ts';
import { ownPrograms } from './own-programs.ts';

test('ownPrograms: a missing program is named with its package', () => {
  const settings = { ...settled, unusable: [{ path: 'find', reason: 'no-program' as const }] };
  expect(ownPrograms(healthySurvey({ m2: { settings } }))).toMatchObject([{ host: 'm2', remedy: 'apt-get install findutils' }]);
});

test('ownPrograms: without the private root, tar matters where backups are made, and an old nginx where the scheme runs it', () => {
  const unusable = [{ path: 'tar', reason: 'no-program' } as const, { path: 'nginx', reason: 'old-program' } as const];
  const survey = healthySurvey({ m1: { settings: { ...settled, unusable } }, w1: { settings: { ...settled, unusable } } });
  expect(ownPrograms(survey)).toMatchObject([{ host: 'm1', message: 'tar is not installed' }]);
  const cluster = { ...survey.cluster, scheme: { ...survey.cluster.scheme, packages: () => ['nginx'] } };
  expect(ownPrograms({ ...survey, cluster }).at(-1)).toMatchObject({ host: 'w1', message: expect.stringContaining('older than 1.19.5') });
});

test('ownPrograms: useradd matters only where a user is created', () => {
  const survey = healthySurvey({ m1: { settings: { ...settled, unusable: [{ path: 'useradd', reason: 'no-program' }] } } });
  expect(ownPrograms(survey)).toEqual([]);
  const hosts = survey.hosts.map((one) => ({ ...one, host: { ...one.host, roles: ['etcd' as const] } }));
  expect(ownPrograms({ ...survey, hosts })).toMatchObject([{ host: 'm1', remedy: 'apt-get install passwd' }]);
});
