/** Decides what `trivet remove` does. */

import { type Cluster, cleanedHosts, withAbsentHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { MembershipChange } from '../../model/membership.ts';
import { portableClusterFile } from '../../spec/portable-cluster-file.ts';
import type { Site } from '../decision.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { tracesOf } from '../preflight/run-preflight.ts';
import { reportKept } from '../reset/phases.ts';
import { onlyCopies } from './only-copies.ts';
import { planRemoval } from './plan-removal.ts';
import { remove, removeWhileMoving, withBackup } from './stages.ts';

export interface RemoveRequest {
  readonly names: readonly string[];
  /** 0: pods are not evicted. */
  readonly drainSeconds: number;
}

export interface RemoveOutcome {
  readonly kind: 'remove';
  /** undefined: no member of etcd leaves. */
  readonly quorum: MembershipChange | undefined;
  /** The endpoint is being moved. */
  readonly moving: boolean;
  /** The hosts of the cluster file afterwards, also those that have not joined yet. */
  readonly remaining: readonly Host[];
  /** For refuseOnlyCopies(). */
  readonly volumes: readonly string[];
}

export const decideRemove = guarded(proposeRemove);

/** Throws as planRemoval() does. */
export async function proposeRemove(site: Site, request: RemoveRequest, read: ReadFact): Promise<Guarded<RemoveOutcome>> {
  const { cluster, leaving, quorum, moving } = await planRemoval(withAbsentHosts(site.cluster, request.names), request, read);
  const remaining = site.cluster.hosts.filter(({ name }) => !request.names.includes(name));
  const hosts = leaving.map(({ host }) => host);
  await reportKept(site, cleanedHosts(leaving), read);
  const needed = 'it needs every host, so a dead one must be able to leave';
  return {
    operation: withBackup(moving ? removeWhileMoving : remove, hosts),
    cluster: keepingHosts(cluster, remaining),
    traces: await tracesOf(cluster, site, read),
    outcome: { kind: 'remove', quorum, moving, remaining, volumes: await onlyCopies(cluster, leaving, read) },
    exempt: {
      upgrade: needed,
      move: needed,
      ...(remaining.length > cluster.hosts.length && {
        members: 'planRemoval() has checked them, with the hosts that have not joined yet',
      }),
      ...(moving && { settings: 'the move applies them' }),
    },
  };
}

/** The run keeps a cluster file with `hosts` in the cluster: `status --master` would otherwise look for hosts that have left. */
export function keepingHosts(cluster: Cluster, hosts: readonly Host[]): Cluster {
  return { ...cluster, keptFile: portableClusterFile({ ...cluster, hosts }) };
}
