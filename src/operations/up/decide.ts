/** Decides what `trivet up` does: apply the cluster file, let hosts join again, or move the endpoint. */

import { batchingFactReader } from '../../engine/fact-reader.ts';
import { combineFailures } from '../../engine/failures.ts';
import { requestSurvey } from '../../health/preflight/gather-survey.ts';
import { dormantPolicies } from '../../health/security/network-policies.ts';
import { hasAddon } from '../../model/addon.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure, isUnreachable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { MembershipChange } from '../../model/membership.ts';
import type { Site } from '../decision.ts';
import { type MoveOutcome, proposeMove } from '../endpoint-move/decide.ts';
import { needsMove } from '../endpoint-move/needs-move.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { type ReturningHost, returningHosts } from '../members/returning-hosts.ts';
import { membershipAfterUp } from '../members/safe-membership.ts';
import { replace, withBackup } from '../members/stages.ts';
import { exists, refuse, runPreflight } from '../preflight/run-preflight.ts';
import { renumberedHosts } from '../renumber/renumbered-hosts.ts';
import { type AddonRequest, withAddons } from './addons.ts';
import { refuseEmptyCluster } from './refuse-empty-cluster.ts';
import { up } from './stages.ts';

export interface UpRequest {
  /** How long evicting the pods of a host with a new address may take. */
  readonly drainSeconds: number;
  /** Moves the endpoint if the cluster file has another one. Default: refuses such a file. */
  readonly mayMoveEndpoint?: boolean | undefined;
  /** Names of new hosts: they are not skipped if they cannot be reached. Default: none. */
  readonly joining?: readonly string[] | undefined;
  /** Absent: the add-ons of a running cluster stay as they are, so that none of them can hold up a repair. */
  readonly addons?: AddonRequest | undefined;
}

export interface UpOutcome {
  readonly kind: 'up';
  /** Hosts that etcd and Kubernetes know, but that cannot go on as they are: they leave the cluster and join again. */
  readonly rejoining: readonly ReturningHost[];
  /** undefined: the members of etcd stay. */
  readonly quorum: MembershipChange | undefined;
  /** As in Renumbering. */
  readonly later: readonly string[];
  readonly twofold: readonly string[];
  /** The cluster exists, but has not named its members: only after the run can it tell whether a host must join again. */
  readonly unasked: boolean;
}

export const decideUp = guarded(
  async (site, request: UpRequest, read) => {
    const { cluster } = site;
    const [proposal, dormant] = await Promise.all([
      proposeUp(site, request, read),
      hasAddon(cluster, 'network-policy') ? [] : dormantPolicies.run({ cluster, hosts: cluster.hosts, read }),
    ]);
    for (const { message, remedy } of dormant) site.emit({ kind: 'warning', message: `${message}: ${remedy}` });
    return proposal.outcome.kind === 'up' && proposal.outcome.later.length === 0
      ? withAddons(site, proposal, request.addons, read)
      : proposal;
  },
  { preflight: true },
);

export async function proposeUp(given: Site, request: UpRequest, read: ReadFact): Promise<Guarded<UpOutcome | MoveOutcome>> {
  await refuseUnreachable(given, given.cluster.hosts, request.joining);
  requestSurvey({ hosts: given.cluster.hosts, read });
  const { cluster, later, twofold, destroys = [], ...renumbered } = await renumberedHosts(given.cluster, request.drainSeconds, read);
  refuse(renumbered.problems);
  const returning = await returningHosts(cluster, read);
  const others = returning.hosts.filter(({ host }) => !renumbered.hosts.some((one) => one.host.name === host.name));
  const rejoining = [...renumbered.hosts, ...others];
  const unasked = rejoining.length === 0 && returning.members.length === 0 && (await exists(cluster, read));
  const outcome = { kind: 'up', rejoining, later, twofold, unasked } as const;
  if (rejoining.length > 0) {
    const checked = await runPreflight({ ...given, cluster: { ...cluster, leaving: rejoining } }, up, read);
    const leaving = rejoining.map(({ host }) => host);
    const quorum = membershipAfterUp(checked.cluster, returning.members, rejoining);
    return { ...checked, destroys, operation: withBackup(replace, leaving), outcome: { ...outcome, quorum } };
  }
  await refuseEmptyCluster(cluster, read);
  try {
    const checked = await runPreflight({ ...given, cluster }, up, read);
    // Preflight has skipped it: the host has gone since the first check.
    await refuseUnreachable(given, checked.cluster.skipped ?? [], request.joining);
    const quorum = membershipAfterUp(checked.cluster, returning.members, []);
    const exempt = { alarms: 'preflight has found room, and the run clears the alarm before it writes' };
    return { ...checked, exempt, operation: up, ahead: checked.complete, outcome: { ...outcome, quorum } };
  } catch (error) {
    if (!request.mayMoveEndpoint || !(error instanceof Failure) || error.code !== 'PREFLIGHT') throw error;
    // If the hosts cannot be read, preflight has named the reason.
    if (!(await needsMove(cluster, read).catch(() => false))) throw error;
    // A move does all that `up` does, in another order.
    return proposeMove(given, {}, read);
  }
}

/** After a run on a cluster that was stopped, or electing a leader, when the run was decided. Throws STEP_FAILED if a host is left out. */
export async function confirmMembers(site: Site, { unasked }: UpOutcome): Promise<void> {
  const { hosts } = unasked ? await returningHosts(site.cluster, batchingFactReader(site)) : { hosts: [] };
  if (hosts.length === 0) return;
  const reasons = hosts.map(({ host, reason }) => `${host.name} ${reason}`).join('; ');
  throw new Failure('STEP_FAILED', `the cluster answers again, but ${reasons}`, {
    remedy: `run trivet up again: ${hosts.map(({ host }) => host.name).join(' and ')} will leave the cluster, and join again`,
  });
}

/** Throws the reason, such as a refused connection, for a host among `names`. Preflight reports logins that fail. */
async function refuseUnreachable({ connect, signal }: Site, hosts: readonly Host[], names: readonly string[] = []): Promise<void> {
  const attempts = await Promise.allSettled(hosts.filter(({ name }) => names.includes(name)).map((host) => connect(host, signal)));
  const failure = combineFailures(attempts.flatMap((one) => (one.status === 'rejected' && isUnreachable(one.reason) ? [one.reason] : [])));
  if (failure !== undefined) throw failure;
}
