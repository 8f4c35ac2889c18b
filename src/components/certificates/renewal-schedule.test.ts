import { describe, expect, test } from 'vitest';
import { clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { freshSeconds, renewalSchedule, validitySeconds } from './renewal-schedule.ts';

function clusterOf(masters: number, certificateValidityPeriod?: string): ClusterSpec {
  const spec = specOf(clusterFile({ masters, workers: 1 }));
  const cluster = certificateValidityPeriod === undefined ? {} : { certificateValidityPeriod };
  return { ...spec, kubernetes: { ...spec.kubernetes, kubeadm: { ...spec.kubernetes.kubeadm, cluster } } };
}

const times = (cluster: ClusterSpec) => cluster.hosts.slice(0, -1).map((host) => renewalSchedule(cluster, host).onCalendar);

describe('renewalSchedule', () => {
  test('gives each host its own time: every hour, or every three minutes for short-lived certificates', () => {
    expect(times(clusterOf(3))).toEqual(['*:0:0', '*:20:0', '*:40:0']);
    expect(times(clusterOf(3, '30m0s'))).toEqual(['*:0/3:0', '*:1/3:0', '*:2/3:0']);
    expect(times(clusterOf(5, '1h'))).toEqual(['*:0/3:0', '*:0/3:36', '*:1/3:12', '*:1/3:48', '*:2/3:24']);
  });

  test.each([
    [undefined, 121 * 86_400 + 57_600, 3600],
    ['2160h', 30 * 86_400, 3600],
    ['30m0s', 600, 180],
    ['10m0s', 420, 180],
  ])('validity %s: renews with %i s left, which is enough for a second attempt', (validity, seconds, period) => {
    const cluster = clusterOf(3, validity);
    const [first] = cluster.hosts;
    const { renewBelow, urgentBelow } = renewalSchedule(cluster, first ?? expect.fail());
    expect(renewBelow).toBe(seconds);
    expect(renewBelow).toBeLessThan(validitySeconds(cluster));
    expect(urgentBelow).toBeGreaterThanOrEqual(2 * period);
    expect(urgentBelow).toBeLessThan(renewBelow);
  });
});

test('validitySeconds reads Go durations; the default is a year', () => {
  const seconds = [undefined, '8760h0m0s', '30m0s', '1h30m', '1.5h', 'soon'].map((text) => validitySeconds(clusterOf(1, text)));
  expect(seconds).toEqual([31_536_000, 31_536_000, 1800, 5400, 5400, 31_536_000]);
});

test('freshSeconds: a certificate is new for an hour, or for half of its time', () => {
  expect(freshSeconds(clusterOf(1))).toEqual({ least: 31_532_400, most: 31_536_600 });
  expect(freshSeconds(clusterOf(1, '10m'))).toEqual({ least: 300, most: 1200 });
});
