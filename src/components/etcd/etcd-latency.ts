/** How fast a member of etcd is, as a host with client certificates sees it. */

import type { EtcdAccess } from '../../model/etcd-topology.ts';
import type { Fact } from '../../model/fact.ts';
import { quote } from '../../model/quote.ts';

/** In milliseconds; undefined: no answer. */
export interface EtcdLatency {
  /** The median of five linearizable reads on an open connection, now. */
  readonly readMs: number | undefined;
  /** Bounds of 99 % of the writes to its log, and of the round trips to its peers, since it started. */
  readonly fsyncMs: number | undefined;
  readonly peerMs: number | undefined;
}

export function etcdLatency({ caFile, certFile, keyFile }: EtcdAccess, url: string): Fact<EtcdLatency> {
  const curl = quote([
    'curl',
    '-s',
    '--noproxy',
    '*',
    '--fail-early',
    '--max-time',
    '3',
    '--cacert',
    caFile,
    '--cert',
    certFile,
    '--key',
    keyFile,
  ]);
  const script = `${curl} -d '{"key":"AA=="}' -w '\\nread %{http_code} %{time_total}\\n' "$1/v3/kv/range?[1-6]"
${curl} "$1/metrics" | grep -E '(wal_fsync_duration|peer_round_trip_time)_seconds_bucket'`;
  return {
    name: `etcd-latency ${url}`,
    argv: ['sh', '-c', script, 'etcd-latency', url],
    parse: ({ stdout }) => {
      const reads = [...stdout.matchAll(/^read 200 (\S+)/gm)].slice(1).map(([, seconds]) => 1000 * Number(seconds));
      return {
        readMs: reads.toSorted((one, other) => one - other)[2],
        fsyncMs: percentile(stdout, 'wal_fsync'),
        peerMs: percentile(stdout, 'peer_round_trip'),
      };
    },
  };
}

/** The last finite bound stands for everything above it. */
function percentile(metrics: string, name: string): number | undefined {
  const counts = new Map<string, number>();
  for (const [, bound = '', count] of metrics.matchAll(new RegExp(`${name}.*le="([^"]+)"\\} (\\S+)`, 'g')))
    counts.set(bound, (counts.get(bound) ?? 0) + Number(count));
  const all = counts.get('+Inf') ?? 0;
  const found = [...counts].find(([, count], index) => count >= 0.99 * all || index === counts.size - 2);
  return all === 0 ? undefined : 1000 * Number(found?.[0]);
}
