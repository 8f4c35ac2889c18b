/** Reads the members of etcd, with their latencies and alarms. */

import { alarmed } from '../../components/etcd/etcd-alarms.ts';
import { etcdLatency } from '../../components/etcd/etcd-latency.ts';
import { clusterFacts } from '../../health/cluster-facts.ts';
import { healthOf } from '../../health/cluster-judges.ts';
import { clusterStatus } from '../../health/cluster-status.ts';
import { type Cluster, etcdHosts, masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';

export async function readEtcd(cluster: Cluster, read: ReadFact) {
  const hosts = [...new Set([...masters(cluster), ...etcdHosts(cluster)])];
  const facts = await clusterFacts({ cluster, hosts, read });
  const from = healthOf(hosts, facts.hosts)[0]?.host;
  const members = await Promise.all(
    facts.members
      .toSorted((one, other) => one.name.localeCompare(other.name))
      .map(async ({ errors: _, ...member }) => ({
        ...member,
        ...(from &&
          member.healthy &&
          (await unlessUnreadable(read(from, etcdLatency(cluster.etcd.access(cluster, from), member.clientUrl))))),
      })),
  );
  const status = clusterStatus(cluster, facts);
  const findings = (status.findings ?? []).filter(({ check }) => /^(etcd|maintenance|reachable)/.test(check));
  const alarms = (['NOSPACE', 'CORRUPT'] as const).filter((alarm) => alarmed(facts.members, alarm).length > 0);
  return { etcd: status.etcd, members, alarms, findings };
}
