import { expect, test } from 'vitest';
import { encryptionProblems } from './encryption.ts';

const identity = '{identity: {}}';
const key = (name: string, secret = `secret-of-${name}`) => `{secretbox: {keys: [{name: ${name}, secret: ${secret}}]}}`;
const config = (providers: readonly string[], resources = 'secrets') =>
  `{kind: EncryptionConfiguration, resources: [{resources: [${resources}], providers: [${providers.join(', ')}]}]}`;
const found = (before: string, after: string, apiservers = 3) =>
  encryptionProblems(before, after, apiservers).map(({ severity, message }) => `${severity}: ${message}`);

test('encryptionProblems: the documented steps only remind of rewriting', () => {
  const steps = [
    '',
    config([identity, key('a')]),
    config([key('a'), identity]),
    config([key('a'), identity, key('b')]),
    config([key('b'), key('a'), identity]),
  ];
  for (const [index, after] of steps.slice(1).entries()) expect(found(steps[index] ?? '', after)).toEqual([]);
  expect(found(config([key('b'), key('a')]), config([key('b')]))).toEqual([expect.stringMatching(/^warning: .*the key a \(secretbox\)/)]);
});

test.each([
  ['a first configuration without identity', '', config([key('a')])],
  ['another key', config([key('a')]), config([key('b')])],
  ['another secret with the same name', config([key('a')]), config([key('a', 'other')])],
  ['no configuration any more', config([key('a'), identity]), ''],
  ['a new resource without identity', config([key('a')]), config([key('a')], 'secrets, configmaps')],
  ['a wildcard without identity', config([key('a')]), config([key('a')], '"*.*"')],
  ['a resource that is left out', config([key('a')], 'secrets, configmaps'), config([key('a')])],
])('encryptionProblems: refuses %s, and prints no secret', (_, before, after) => {
  expect(found(before, after)).toEqual([expect.stringMatching(/^error: .* could not be read any more$/)]);
  expect(JSON.stringify(encryptionProblems(before, after, 3))).not.toContain('secret-of');
});

test('encryptionProblems: a key that encrypts at once is unknown to the other apiservers', () => {
  expect(found('', config([key('a'), identity]))).toEqual([expect.stringMatching(/^warning: until all apiservers have restarted/)]);
  expect(found('', config([key('a'), identity]), 1)).toEqual([]);
});

test('encryptionProblems: nothing for the same configuration, or one that cannot be read', () => {
  expect(found(config([key('a')]), config([key('a')]))).toEqual([]);
  expect(found(config([key('a')]), 'a: [')).toEqual([]);
});
