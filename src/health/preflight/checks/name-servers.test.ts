import { expect, test } from 'vitest';
import { healthySurvey, settled } from '../healthy-survey.ts';
import { nameServers } from './name-servers.ts';

const having = (...servers: readonly string[]) => ({ settings: { ...settled, nameServers: servers } });

test('nameServers: no problem if pods can ask the servers; workers run no DNS', () => {
  expect(nameServers(healthySurvey({ w1: having('127.0.0.1') }))).toEqual([]);
});

test('nameServers: a server on the host itself is an error: pods cannot ask it', () => {
  expect(nameServers(healthySurvey({ m1: having('127.0.0.1', '192.0.2.53') }))).toMatchObject([
    { severity: 'error', host: 'm1', message: expect.stringMatching(/^the name server 127.0.0.1 is the host itself/) },
  ]);
});

test('nameServers: an offline cluster needs none; a single host without one is an error', () => {
  expect(nameServers(healthySurvey({ m1: having(), m2: having(), m3: having() })).map(({ severity }) => severity)).toEqual([
    'warning',
    'warning',
    'warning',
  ]);
  expect(nameServers(healthySurvey({ m2: having() }))).toMatchObject([
    { severity: 'error', host: 'm2', remedy: 'echo nameserver 192.0.2.53 >> /etc/resolv.conf' },
  ]);
});

test('nameServers: a missing resolv.conf is one error, on workers too', () => {
  const missing = { settings: { ...settled, nameServers: [], missingResolvConf: '/etc/resolv.conf' } };
  expect(nameServers(healthySurvey({ m1: missing, w1: missing }))).toMatchObject([
    { severity: 'error', host: 'm1', message: expect.stringMatching(/^\/etc\/resolv.conf does not exist/) },
    { severity: 'error', host: 'w1', remedy: expect.stringContaining('echo nameserver 192.0.2.53 > /etc/resolv.conf') },
  ]);
});
