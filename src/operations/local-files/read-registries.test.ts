import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { RegistryOptions } from '../../model/cluster-spec.ts';
import { readRegistries } from './read-registries.ts';

const directory = mkdtempSync(join(tmpdir(), 'trivet-registries-'));
afterAll(() => rmSync(directory, { recursive: true }));

const read = (registry: Partial<RegistryOptions>) => {
  const plain = { host: 'r.example.org', mirror: undefined, login: undefined, caFile: undefined };
  return readRegistries({
    ...bind(specOf(clusterFile({ masters: 1, workers: 0 })), undefined),
    registryOptions: [{ ...plain, ...registry }],
  });
};

test('readRegistries: takes the first line of the password file', async () => {
  const path = join(directory, 'password');
  writeFileSync(path, 'two words\n');
  const [found] = await read({ login: { username: 'me', password: { kind: 'file', path } }, caFile: path });
  expect(found?.credentials?.reveal()).toBe('me:two words');
  expect(JSON.stringify(found)).toContain('«secret»');
  expect(found?.ca).toBe('two words\n');
});

test('readRegistries: an empty variable or a missing file is an error', async () => {
  vi.stubEnv('TRIVET_TEST_REGISTRY', '');
  const login = { username: 'me', password: { kind: 'environment', variable: 'TRIVET_TEST_REGISTRY' } } as const;
  await expect(read({ login })).rejects.toMatchObject({ code: 'PASSWORD_MISSING', message: expect.stringContaining('r.example.org') });
  await expect(read({ caFile: join(directory, 'missing') })).rejects.toMatchObject({ code: 'CLUSTER_FILE' });
  vi.unstubAllEnvs();
});
