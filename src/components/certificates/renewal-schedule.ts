/** When certificates are renewed: early enough for several attempts, and at another time on each host. Pure. */

import { etcdHosts, masters } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';

export interface RenewalSchedule {
  /** When the timer of this host runs, for systemd's OnCalendar. */
  readonly onCalendar: string;
  /** The timer renews certificates that are valid for fewer seconds than this. */
  readonly renewBelow: number;
  /** The same while another host is not healthy. */
  readonly urgentBelow: number;
}

const hour = 3600;

/** Every hour, and for certificates that last only hours every three minutes. Renews when a third of the validity is left. */
export function renewalSchedule(cluster: ClusterSpec, host: Host): RenewalSchedule {
  const validity = validitySeconds(cluster);
  const period = validity >= 9 * hour ? hour : 180;
  const hosts = renewingHosts(cluster);
  const offset = Math.floor((hosts.indexOf(host) * period) / hosts.length);
  const minute = Math.floor(offset / 60);
  const renewBelow = Math.max(Math.floor(validity / 3), 2 * period + 60);
  return {
    onCalendar: `*:${period === hour ? minute : `${minute}/${period / 60}`}:${offset % 60}`,
    renewBelow,
    urgentBelow: Math.max(Math.floor(renewBelow / 4), 2 * period),
  };
}

/** The hosts with certificates from kubeadm that trivet renews, in the file's order. */
export function renewingHosts(cluster: ClusterSpec): readonly Host[] {
  const hosted = cluster.etcdOptions.kind === 'hosted' ? etcdHosts(cluster) : [];
  return cluster.hosts.filter((host) => masters(cluster).includes(host) || hosted.includes(host));
}

/**
 * The seconds that are left of a new certificate. `trivet certs renew` renews all others: with less left, because more than an hour old (for
 * short-lived ones: half of their time), and with more left, because issued before the validity was shortened.
 */
export function freshSeconds(cluster: ClusterSpec): { readonly least: number; readonly most: number } {
  const validity = validitySeconds(cluster);
  return { least: validity - Math.min(hour, Math.floor(validity / 2)), most: validity + 600 };
}

/** kubeadm's certificateValidityPeriod, a Go duration such as 30m0s. Default: a year. */
export function validitySeconds({ kubernetes }: Pick<ClusterSpec, 'kubernetes'>): number {
  const year = 365 * 24 * hour;
  const period = kubernetes.kubeadm.cluster.certificateValidityPeriod;
  if (typeof period !== 'string') return year;
  const seconds: Readonly<Record<string, number>> = { h: hour, m: 60, s: 1 };
  const parts = [...period.matchAll(/(\d+(?:\.\d+)?)([hms])/g)];
  return Math.round(parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (seconds[unit] ?? 0), 0)) || year;
}
