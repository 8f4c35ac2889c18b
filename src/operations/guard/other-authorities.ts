/** Finds hosts of another cluster by their CAs: two clusters may have one name. */

import { type ClusterTraces, clusterTraces, hashesOf, isSameCluster } from '../../components/host/cluster-traces.ts';
import { damagedAuthority, sameCluster } from '../../health/preflight/checks/same-cluster.ts';
import type { CheckInput, Problem } from '../../model/check.ts';
import { cleanedHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

interface Traced {
  readonly host: Host;
  /** undefined: the host cannot be read. */
  readonly traces: ClusterTraces | undefined;
}

export async function otherAuthorities({ cluster, hosts, read }: CheckInput): Promise<readonly Problem[]> {
  const cleaned = cleanedHosts(cluster.leaving);
  const others = hosts.filter(({ address }) => !cleaned.some((host) => host.address === address));
  const [staying, leaving] = await Promise.all([withTraces(others, read), withTraces(cleaned, read)]);
  return [...sameCluster({ cluster, hosts: staying }), ...reusedHosts(staying, leaving), ...twoEtcds([...staying, ...leaving])];
}

export function withTraces(hosts: readonly Host[], read: ReadFact): Promise<readonly Traced[]> {
  return Promise.all(hosts.map(async (host) => ({ host, traces: await unlessUnreadable(read(host, clusterTraces)) })));
}

const foreign = { severity: 'error', check: 'foreign-cluster', code: 'FOREIGN_CLUSTER' } as const;

/** A leaving host is cleaned whoever has set it up, so it must have the CA of a host that stays. */
function reusedHosts(staying: readonly Traced[], leaving: readonly Traced[]): readonly Problem[] {
  const authorities = new Set(staying.flatMap(({ traces }) => hashesOf(traces)));
  return leaving
    .filter(
      ({ traces }) =>
        authorities.size > 0 && traces?.caSha256 !== undefined && !staying.some((other) => isSameCluster(traces, other.traces)),
    )
    .map(({ host: { name, address } }) => ({
      ...foreign,
      host: name,
      message: `the host at ${address} has the CA of another cluster, whose data would be deleted there`,
      remedy: `switch it off while you run trivet remove ${name}; ${damagedAuthority}`,
    }));
}

/** Members of an external etcd have a CA of their own. */
export function twoEtcds(hosts: readonly Traced[]): readonly Problem[] {
  const members = hosts.filter(({ traces }) => traces?.etcdCaSha256 !== undefined);
  const groups = [...Map.groupBy(members, ({ traces }) => traces?.etcdCaSha256).values()];
  if (groups.length < 2) return [];
  const names = groups.map((same) => same.map(({ host }) => host.name).join(', '));
  const remedy = 'list the hosts of only one of them in the cluster file; or switch the other host off while you run trivet remove HOST';
  return [{ ...foreign, message: `etcd has one CA on ${names.join(' and another on ')}: they belong to different clusters`, remedy }];
}
