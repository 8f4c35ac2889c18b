/** Reads the status of a cluster over connections. */

import { batchingFactReader } from '../../engine/fact-reader.ts';
import { addonStatus } from '../../health/addon-status.ts';
import { podChecks } from '../../health/checks.ts';
import { clusterFacts } from '../../health/cluster-facts.ts';
import { type ClusterStatus, clusterStatus } from '../../health/cluster-status.ts';
import { crashProblems } from '../../health/crashes.ts';
import { pressureProblems } from '../../health/doctor/node-state.ts';
import { fencingWorks } from '../../health/fencing-works.ts';
import { notCreated } from '../../health/not-created.ts';
import { outOfSupport } from '../../health/out-of-support.ts';
import { ownRights } from '../../health/own-rights.ts';
import { backedUp } from '../../health/recent-backup.ts';
import { recentRepairs } from '../../health/repairs.ts';
import { dormantPolicies } from '../../health/security/network-policies.ts';
import { plainSecrets } from '../../health/security/stored-secrets.ts';
import { starved } from '../../health/starved.ts';
import { unfinished } from '../../health/unfinished.ts';
import { userData } from '../../health/user-data.ts';
import { webhooks } from '../../health/webhooks.ts';
import { type Check, runChecks } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Connect } from '../../model/connection.ts';
import { accessFromHere } from '../kubeconfig/access-check.ts';

const tryPods: Check['run'] = (input) => runChecks(podChecks, input);

/** For those who poll: once a minute, as each try leaves lines in the logs of every node. */
export function tryPodsSeldom(): Check['run'] {
  let last: { readonly until: number; readonly found: ReturnType<Check['run']> } | undefined;
  return (input) => {
    if (last === undefined || last.until < performance.now()) last = { until: performance.now() + 60_000, found: tryPods(input) };
    return last.found;
  };
}

/** `pods` runs only in a cluster that seems healthy: elsewhere it would wait for timeouts, and find consequences. */
export async function readStatus(
  cluster: Cluster,
  connect: Connect,
  signal = new AbortController().signal,
  pods = tryPods,
): Promise<ClusterStatus> {
  const read = batchingFactReader({ connect, signal });
  const input = { cluster, hosts: cluster.hosts, read };
  const reading = clusterFacts(input);
  const [facts, tried, data, fencing, repaired, begun, refusing, busy, dormant, backups, secrets, { problems, ...addons }] =
    await Promise.all([
      reading,
      reading.then((seen) => (clusterStatus(cluster, seen).healthy ? pods(input) : [])),
      userData.run(input),
      fencingWorks.run(input),
      recentRepairs.run(input),
      unfinished.run(input),
      webhooks.run(input),
      starved.run(input),
      dormantPolicies.run(input),
      backedUp.run(input),
      plainSecrets.run(input),
      addonStatus(input),
    ]);
  const more = [
    ...begun,
    ...tried,
    ...data,
    ...fencing,
    ...repaired,
    ...refusing,
    ...busy,
    ...dormant,
    ...backups,
    ...secrets,
    ...problems,
  ];
  const pressed = pressureProblems(facts.nodes).map((problem) => ({ ...problem, check: 'node-state' }));
  const symptoms = clusterStatus(cluster, facts, [...more, ...pressed]);
  // A further round trip, which a sound cluster is spared.
  const isCrashing = symptoms.findings?.some(({ check }) =>
    ['apiservers', 'controllers', 'etcd', 'kernel-state', 'pod-names'].includes(check),
  );
  const answering = cluster.hosts.filter(({ name }) => typeof facts.hosts.get(name) === 'object');
  const causes = [
    ...(isCrashing ? await crashProblems({ ...input, hosts: answering }, facts.members) : []),
    ...(facts.nodes.length === 0 ? await ownRights.run({ ...input, hosts: answering }) : []),
  ];
  const status = { ...clusterStatus(cluster, facts, [...more, ...pressed, ...causes]), ...addons };
  const missing = begun.length > 0 ? undefined : await notCreated(cluster, facts, read);
  if (missing !== undefined) return { ...status, problems: [missing.message], findings: [missing] };
  return {
    ...status,
    findings: [...(status.findings ?? []), ...(await accessFromHere.run(input)), ...outOfSupport(cluster.kubernetes.version, Date.now())],
  };
}
