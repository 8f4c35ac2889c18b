import { expect, test } from 'vitest';
import { hostSettings } from '../../../components/host/host-settings.ts';
import { healthy, healthySurvey, testCluster } from '../healthy-survey.ts';
import type { SurveyedHost } from '../survey.ts';
import { operatingSystem } from './operating-system.ts';

function identity(change: Partial<SurveyedHost['identity']>): Partial<SurveyedHost> {
  const [host] = testCluster.hosts;
  return host === undefined ? {} : { identity: { ...healthy(host).identity, ...change } };
}

test('operatingSystem: no problem on Debian 13 with systemd', () => {
  expect(operatingSystem(healthySurvey())).toEqual([]);
});

test.each([
  ['rocky', '9.4', 'expected'],
  ['ubuntu', '24.04', 'expected'],
  ['openEuler', '22.03', 'expected'],
  ['kylin', 'V10', 'expected'],
  ['centos', '7', 'not supported'],
  ['arch', '', 'not supported'],
])('operatingSystem: %s %s is %s, which is a warning', (id, version, state) => {
  const found = operatingSystem(healthySurvey({ m1: identity({ os: { id, version, codename: '', pretty: '' } }) }));
  expect(found).toMatchObject([{ severity: 'warning', check: 'operating-system', message: expect.stringContaining(`is ${state}`) }]);
});

test('operatingSystem: names the choices where SELinux is enforcing', () => {
  const found = (mode: string) =>
    operatingSystem(
      healthySurvey({ m1: { settings: hostSettings('').parse({ code: 0, stdout: `\n==section selinux\n${mode}`, stderr: '' }) } }),
    );
  expect(found('1')).toMatchObject([{ severity: 'warning', check: 'selinux', message: expect.stringContaining('setenforce 0') }]);
  expect(found('0')).toEqual([]);
});

test('operatingSystem: a missing systemd and an unsupported architecture are errors', () => {
  const unsupported = identity({ init: 'init', architecture: undefined, kernelMachine: 'riscv64' });
  expect(operatingSystem(healthySurvey({ m1: unsupported }))).toMatchObject([
    { severity: 'error', check: 'systemd' },
    { severity: 'error', check: 'architecture', message: 'the architecture is riscv64' },
  ]);
});

test('operatingSystem: an architecture other than the bundle’s is an error', () => {
  const manifest = {
    formatVersion: 1 as const,
    kubernetesVersion: 'v1.34.4',
    architecture: 'arm64' as const,
    etcdVersion: '',
    pauseImage: '',
    files: [],
  };
  const cluster = { ...testCluster, openBundle: { directory: '/bundle', manifest, packageArchives: [] } };
  expect(operatingSystem(healthySurvey({}, cluster)).map((finding) => finding.host)).toEqual(['m1', 'm2', 'm3', 'w1']);
});
