/** Heartbeat and election timeout of etcd: the defaults, or shorter ones for a fast network and disk. */

import type { ClusterSpec } from '../../model/cluster-spec.ts';

/** Flags without dashes; empty for the defaults (100 ms, 1000 ms). */
export function etcdTiming(profile: ClusterSpec['profile']): Readonly<Record<string, string>> {
  return profile === 'good-lan' ? { 'heartbeat-interval': '50', 'election-timeout': '400' } : {};
}
