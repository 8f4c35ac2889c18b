import { expect, test } from 'vitest';
import { healthySurvey, testCluster } from '../healthy-survey.ts';
import { kernel } from './kernel.ts';

const complete = {
  release: '6.12.0',
  features: { overlay: 'present', br_netfilter: 'loadable', nf_tables: 'present', ip_vs: 'absent', vxlan: 'absent' },
  cgroupVersion: 2,
  memoryCgroup: true,
  sysctls: [],
} as const;

test('kernel: no problem if the modules are loaded or loadable and the memory cgroup is on', () => {
  expect(kernel(healthySurvey())).toEqual([]);
});

test('kernel: a missing module is an error', () => {
  const findings = kernel(healthySurvey({ w1: { kernel: { ...complete, features: { ...complete.features, br_netfilter: 'absent' } } } }));
  expect(findings).toMatchObject([
    { severity: 'error', host: 'w1', check: 'kernel-modules', message: expect.stringContaining('br_netfilter') },
  ]);
});

test('kernel: cgroup v1 is a warning, a missing memory cgroup an error unless ignored', () => {
  const incomplete = { m1: { kernel: { ...complete, cgroupVersion: 1 as const, memoryCgroup: false } } };
  expect(kernel(healthySurvey(incomplete))).toMatchObject([
    { severity: 'error', check: 'memory-cgroup' },
    { severity: 'warning', check: 'cgroup-v1' },
  ]);
  const ignoring = { ...testCluster, kubernetes: { ...testCluster.kubernetes, ignorePreflightErrors: ['systemverification'] } };
  expect(kernel(healthySurvey(incomplete, ignoring)).map((finding) => finding.severity)).toEqual(['warning', 'warning']);
});

test('kernel: cgroup v1 is an error from 1.35 on, unless ignored', () => {
  const old = { m1: { kernel: { ...complete, cgroupVersion: 1 as const } } };
  const severities = (ignorePreflightErrors: readonly string[]) => {
    const kubernetes = { ...testCluster.kubernetes, version: 'v1.35.12', ignorePreflightErrors };
    return kernel(healthySurvey(old, { ...testCluster, kubernetes })).map(({ severity }) => severity);
  };
  expect([severities([]), severities(['SystemVerification'])]).toEqual([['error'], ['warning']]);
});
