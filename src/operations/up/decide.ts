/** Decides what `trivet up` does: apply the cluster file, remove hosts or let them join again, or move the endpoint. */

import { type LabelChanges, labelChanges } from '../../components/nodes/label-changes.ts';
import { kubeletEdits, revertKubelets } from '../../components/settings/kubelet-edits.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import { combineFailures } from '../../engine/failures.ts';
import { phaseNames, refuseUnknownPhases } from '../../engine/run-operation.ts';
import { joinedServe } from '../../health/checks.ts';
import { requestSurvey } from '../../health/preflight/gather-survey.ts';
import { dormantPolicies } from '../../health/security/network-policies.ts';
import { hasAddon } from '../../model/addon.ts';
import { type Change, joinEffects } from '../../model/change.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure, isUnreachable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { rolling } from '../../model/operation.ts';
import { plural } from '../../model/text.ts';
import type { Decision, Proposal, Site } from '../decision.ts';
import { type MoveOutcome, proposeMove } from '../endpoint-move/decide.ts';
import { needsMove } from '../endpoint-move/needs-move.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { returningHosts } from '../members/returning-hosts.ts';
import { membershipAfterUp } from '../members/safe-membership.ts';
import { replace, withBackup } from '../members/stages.ts';
import { exists, refuse, runPreflight } from '../preflight/run-preflight.ts';
import { renumberedHosts } from '../renumber/renumbered-hosts.ts';
import { absentMembers, newHosts, proposeWithout } from './absent-hosts.ts';
import { withAccess } from './access.ts';
import { type AddonRequest, withAddons } from './addons.ts';
import type { UpOutcome } from './outcome.ts';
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
  /** Also applies `state: absent` and spec.access, and compares the kubelets and the labels. Default: these stay as they are. */
  readonly wholeFile?: boolean | undefined;
}

type Outcome = UpOutcome | MoveOutcome;

export const decideUp: (site: Site, request: UpRequest) => Promise<Decision<Outcome>> = guarded(
  async (site, request: UpRequest, read): Promise<Guarded<Outcome>> => {
    const { cluster } = site;
    const absent = request.wholeFile ? await absentMembers(cluster, read) : [];
    const plain = (given: Site) => proposeUp(given, request, read);
    const [proposal, dormant] = await Promise.all([
      absent.length === 0 ? plain(site) : proposeWithout(site, { absent, drainSeconds: request.drainSeconds, plain }, read),
      hasAddon(cluster, 'network-policy') ? [] : dormantPolicies.run({ cluster, hosts: cluster.hosts, read }),
    ]);
    for (const { message, remedy } of dormant) site.emit({ kind: 'warning', message: `${message}: ${remedy}` });
    const { outcome } = proposal;
    if (outcome.kind === 'move') return proposal;
    const run = { ...proposal, outcome, next: undefined, ...(await hostEffects(proposal.cluster, outcome, read)) };
    if (outcome.later.length > 0) return { ...run, next: (then) => renumberNext(then, request, outcome.later.length) };
    const [applying, edits, labels] = await Promise.all([
      withAddons(site, run, request.addons, read),
      request.wholeFile ? kubeletEdits(run.cluster, read) : [],
      request.wholeFile ? labelChanges(run.cluster, read) : { changes: [], edits: [] },
    ]);
    const reverts = request.addons?.revertEdits === true;
    const edited = withLabels(withKubeletEdits(applying, edits, reverts), labels, reverts);
    const whole = request.wholeFile ? await withAccess(site, edited, read) : edited;
    return outcome.absent?.leaveNext ? { ...whole, next: (then) => decideUp(then, request) } : whole;
  },
  { preflight: true },
);

/** One run for each host: while one leaves and joins again, the others serve. */
async function renumberNext(site: Site, request: UpRequest, left: number): Promise<Decision<Outcome>> {
  const decision = await decideUp(site, request);
  if (decision.outcome.kind === 'move' || decision.outcome.later.length < left) return decision;
  throw new Failure('STEP_FAILED', `${plural(left, 'host')} still ${left === 1 ? 'has its' : 'have their'} former address in the cluster`, {
    remedy: 'trivet status shows its nodes; then run trivet up again',
  });
}

/** The hosts that come and go, also those of the runs that follow. */
async function hostEffects(
  cluster: Cluster,
  { rejoining, later, absent }: UpOutcome,
  read: ReadFact,
): Promise<Pick<Proposal<unknown>, 'effects' | 'setsUp'>> {
  const again = [...rejoining.map(({ host }) => host.name), ...later];
  const fresh = (await newHosts(cluster, read)).filter(({ name }) => !again.includes(name));
  const hostText = ({ name, address, roles }: Host) => `the host ${name} (${address}, ${roles.join(' and ')})`;
  const changes: readonly Change[] = [
    ...fresh.map((host) => ({ verb: 'create', object: `${hostText(host)}, which is set up and joins` }) as const),
    ...again.map((name) => ({ verb: 'change', object: `the host ${name}, which leaves and joins again` }) as const),
    ...(absent?.leaving ?? []).map(({ host }) => ({ verb: 'remove', object: hostText(host) }) as const),
  ];
  return { effects: { changes }, setsUp: [...fresh.map(({ name }) => name), ...again] };
}

function withKubeletEdits(proposal: Guarded<UpOutcome>, found: readonly Change[], reverts: boolean): Guarded<UpOutcome> {
  const { operation, cluster, edits = [] } = proposal;
  if (!reverts || operation === undefined || found.length === 0) return { ...proposal, edits: [...edits, ...found] };
  const hosts = cluster.hosts.filter(({ name }) => found.some((one) => one.hosts?.includes(name)));
  return { ...proposal, operation: { ...operation, stages: [...operation.stages, rolling([revertKubelets(hosts)], joinedServe)] } };
}

function withLabels(proposal: Guarded<UpOutcome>, found: LabelChanges, reverts: boolean): Guarded<UpOutcome> {
  const { cluster, effects, edits = [], destroys = [] } = proposal;
  const reverted = reverts ? found.edits : [];
  const lost = reverted.flatMap(({ fields = [], hosts }) =>
    fields.flatMap(({ path, from }) => (from === undefined ? [] : `what was set by hand for ${path} on ${hosts}: ${from}`)),
  );
  return {
    ...proposal,
    destroys: [...destroys, ...lost],
    cluster: { ...cluster, revertsLabels: reverted.length > 0 },
    effects: joinEffects(effects, { changes: [...found.changes, ...reverted] }),
    edits: [...edits, ...(reverts ? [] : found.edits)],
  };
}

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

/** Before any host is contacted. A run in which hosts rejoin has more phases than usual. Throws USAGE. */
export function refuseUnknownPhase(...names: readonly (string | undefined)[]): void {
  const possible = phaseNames(withBackup(replace, []));
  refuseUnknownPhases(
    up,
    names.filter((name) => name !== undefined && !possible.includes(name)),
  );
}
