/** What `up` does with hosts that have `state: absent`: they leave as by `trivet remove`, after the new ones have joined. */

import { keptSpecs } from '../../components/cluster-file/former-file.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { livingCluster } from '../../components/nodes/living-cluster.ts';
import { type Cluster, cleanedHosts, masters, nodes, reachableHosts, withAbsentHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';
import type { MoveOutcome } from '../endpoint-move/decide.ts';
import type { Guarded } from '../guard/guard.ts';
import { keepingHosts } from '../members/decide-remove.ts';
import { works } from '../members/decide-replace.ts';
import { onlyCopies } from '../members/only-copies.ts';
import { planRemoval } from '../members/plan-removal.ts';
import { replace, withBackup } from '../members/stages.ts';
import { exists, runPreflight } from '../preflight/run-preflight.ts';
import { reportKept } from '../reset/phases.ts';
import { stateOf } from '../skipped-hosts.ts';
import type { UpOutcome } from './outcome.ts';

/** The names of those that the cluster still has. A host that has left is not contacted: it may be gone, or somebody else's. */
export async function absentMembers(cluster: Cluster, read: ReadFact): Promise<readonly string[]> {
  const names = cluster.absent?.hosts.map(({ host }) => host.name) ?? [];
  if (names.length === 0) return [];
  // If all other control-plane nodes are new, only the absent ones have the cluster.
  const asked = (await exists(cluster, read)) ? cluster : withAbsentHosts(cluster, names);
  const states = await Promise.all(masters(asked).map((host) => stateOf(host, read)));
  const reachable = { ...asked, skipped: masters(asked).filter((_, index) => typeof states[index] !== 'object') };
  const [kept, living] = await Promise.all([keptSpecs(reachable, read), unlessUnreadable(livingCluster(reachable, read))]);
  const has = (hosts: readonly Pick<Host, 'name'>[] = [], name: string) => hosts.some((one) => one.name === name);
  const isKept = (name: string) => kept.length > 0 && kept.every(({ hosts }) => has(hosts, name));
  return names.filter((name) => isKept(name) || has(living?.nodes, name) || has(living?.members, name));
}

/** The hosts that can be reached, and are not in the cluster yet. */
export async function newHosts(cluster: Cluster, read: ReadFact): Promise<readonly Host[]> {
  const hosts = reachableHosts(cluster, cluster.hosts);
  const found = await Promise.all(
    hosts.map(async (host) => {
      const state = await stateOf(host, read);
      if (typeof state !== 'object' || host.adopted) return false;
      return nodes(cluster).includes(host) ? !state.completed : !(await read(host, clusterTraces)).hasReceipt;
    }),
  );
  return hosts.filter((_, index) => found[index]);
}

interface Removing {
  /** From absentMembers(). */
  readonly absent: readonly string[];
  readonly drainSeconds: number;
  /** Decides a run in which no host is absent. */
  readonly plain: (site: Site) => Promise<Guarded<UpOutcome | MoveOutcome>>;
}

/** Throws as planRemoval() does. */
export async function proposeWithout(
  site: Site,
  { absent: names, drainSeconds, plain }: Removing,
  read: ReadFact,
): Promise<Guarded<UpOutcome | MoveOutcome>> {
  const { cluster } = site;
  const whole = withAbsentHosts(cluster, names);
  const joining = await newHosts(cluster, read);
  // etcd accepts no new member while one is down.
  const joinsFirst = joining.length > 0 && (await Promise.all(names.map((name) => works(whole, name, read)))).every(Boolean);
  const { leaving, quorum } = await planRemoval(whole, { names, drainSeconds, joining, joinsFirst }, read);
  const absent = { leaving, leaveNext: joinsFirst, volumes: await onlyCopies(whole, leaving, read) };
  if (joinsFirst) {
    const first = await plain({ ...site, cluster: keepingHosts(whole, whole.hosts) });
    return first.outcome.kind === 'move' ? first : { ...first, leavingNext: leaving, outcome: { ...first.outcome, quorum, absent } };
  }
  const operation = { ...replace, name: 'up' };
  const checked = await runPreflight({ ...site, cluster: { ...cluster, leaving } }, operation, read);
  await reportKept(site, cleanedHosts(leaving), read);
  return {
    ...checked,
    operation: withBackup(
      operation,
      leaving.map(({ host }) => host),
      joining,
    ),
    outcome: { kind: 'up', rejoining: [], later: [], twofold: [], unasked: false, quorum, absent },
  };
}
