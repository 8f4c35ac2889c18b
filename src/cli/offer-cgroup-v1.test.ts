import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { Failure } from '../model/failure.ts';
import { refuse } from '../operations/preflight/run-preflight.ts';
import { offerCgroupV1 } from './offer-cgroup-v1.ts';

const text = clusterFile({ masters: 1, workers: 0 });
const { isTTY } = process.stdin;
let directory = '';
let file = '';

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-offer-'));
  file = join(directory, 'cluster.yaml');
  writeFileSync(file, text);
  process.stdin.isTTY = true;
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
});
afterEach(() => {
  process.stdin.isTTY = isTTY;
  vi.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

function refusalOf(...checks: readonly string[]): Failure {
  try {
    refuse(checks.map((check) => ({ severity: 'error', check, host: 'm1', message: 'wrong', remedy: 'fix it' })));
  } catch (error) {
    if (error instanceof Failure) return error;
  }
  return expect.fail('it was not refused');
}

test('refuse: needs only consent unless the setting would hide another error', () => {
  expect(refusalOf('programs', 'cgroup-v1').need).toEqual({ kind: 'cgroup-v1', finding: expect.stringMatching(/^cgroup-v1: .*wrong\.?$/) });
  expect([refusalOf('cgroup-v1', 'memory-cgroup').need, refusalOf('programs').need]).toEqual([undefined, undefined]);
});

test('offerCgroupV1: writes the setting if the operator agrees', async () => {
  await offerCgroupV1(refusalOf('cgroup-v1'), '', { file }, async () => true);
  expect(specOf(readFileSync(file, 'utf8')).kubernetes.ignorePreflightErrors).toEqual(['SystemVerification']);
});

test.each([
  ['the operator declines', {}, false],
  ['with -y', { yes: true }, true],
])('offerCgroupV1: the refusal stands: %s', async (_, flags, answer) => {
  const refusal = refusalOf('cgroup-v1');
  await expect(offerCgroupV1(refusal, '', { file, ...flags }, async () => answer)).rejects.toBe(refusal);
  expect(readFileSync(file, 'utf8')).toBe(text);
});
