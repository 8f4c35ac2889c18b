import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { formatFindings } from '../health/preflight/format-findings.ts';
import { Failure } from '../model/failure.ts';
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
  const findings = formatFindings(checks.map((check) => ({ severity: 'error', check, host: 'm1', message: 'wrong', remedy: 'fix it' })));
  return new Failure('PREFLIGHT', 'preflight found errors', { findings });
}

test('offerCgroupV1: writes the setting if the operator agrees', async () => {
  await offerCgroupV1(refusalOf('programs', 'cgroup-v1'), { file }, async () => true);
  expect(specOf(readFileSync(file, 'utf8')).kubernetes.ignorePreflightErrors).toEqual(['SystemVerification']);
});

test.each([
  ['the operator declines', ['cgroup-v1'], {}, false],
  ['with -y', ['cgroup-v1'], { yes: true }, true],
  ['the setting would hide another error', ['cgroup-v1', 'memory-cgroup'], {}, true],
  ['of other errors', ['programs'], {}, true],
])('offerCgroupV1: the refusal stands: %s', async (_, checks, flags, answer) => {
  const refusal = refusalOf(...checks);
  await expect(offerCgroupV1(refusal, { file, ...flags }, async () => answer)).rejects.toBe(refusal);
  expect(readFileSync(file, 'utf8')).toBe(text);
});
