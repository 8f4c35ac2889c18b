import { expect, test } from 'vitest';
import { healthySurvey, settled, testCluster } from '../healthy-survey.ts';
import { swap } from './swap.ts';

const swapping = { m1: { capacity: { processors: 2, memoryBytes: 4e9, swaps: ['/dev/sda2'], disks: [] } } };

test('swap: no problem if it is off', () => {
  expect(swap(healthySurvey())).toEqual([]);
});

test('swap: an error if it is on', () => {
  expect(swap(healthySurvey(swapping))).toMatchObject([{ severity: 'error', host: 'm1', remedy: expect.stringContaining('swapoff -a') }]);
});

test('swap: the remedy fits what turns it on at boot', () => {
  const settings = { ...settled, swapAtBoot: ['/usr/lib/systemd/zram-generator.conf'] };
  expect(swap(healthySurvey({ m1: { ...swapping.m1, settings } }))).toMatchObject([
    { remedy: expect.stringMatching(/^: > \/etc\/systemd\/zram-generator\.conf; swapoff -a; or /) },
  ]);
});

test('swap: no problem if the kubelet’s failSwapOn is false', () => {
  const kubeadm = { ...testCluster.kubernetes.kubeadm, kubelet: { failSwapOn: false } };
  expect(swap(healthySurvey(swapping, { ...testCluster, kubernetes: { ...testCluster.kubernetes, kubeadm } }))).toEqual([]);
});

test('swap: a warning if only swapoff has turned it off', () => {
  expect(swap(healthySurvey({ m1: { settings: { ...settled, swapAtBoot: ['/etc/fstab'] } } }))).toMatchObject([
    { severity: 'warning', message: expect.stringContaining('returns at the next boot (/etc/fstab)') },
  ]);
});
