/** The guard: the questions that every operation must answer before it changes a cluster, unless it names an exemption. */

import { fileChanges } from '../../components/cluster-file/former-file.ts';
import { removalEffects } from '../../components/drain/drain-effects.ts';
import { etcdAlarms } from '../../components/etcd/etcd-alarms.ts';
import { lostLabels } from '../../components/kept-labels/kept-labels.ts';
import { keysByHost } from '../../components/kubeadm/security/key-steps.ts';
import { joiningNodes } from '../../components/nodes/accepts-writes.ts';
import { endedTasks } from '../../components/pod-network/former-range.ts';
import { withEvictions } from '../../components/settings/evicting-taints.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import { joinEffects } from '../../model/change.ts';
import type { Problem } from '../../model/check.ts';
import type { LeavingHost } from '../../model/cluster.ts';
import type { Emit } from '../../model/event.ts';
import type { ReadFact } from '../../model/fact.ts';
import { isHostFailure } from '../../model/failure.ts';
import type { Decision, Proposal, Site } from '../decision.ts';
import { refuse, warn } from '../preflight/run-preflight.ts';
import { withSecurity } from '../security/change-level.ts';
import { writeProblems } from './can-finish.ts';
import { refuseLivingNodes } from './dead-hosts.ts';
import { type FileCheck, fileChecks, fileProblems, refuseOtherCluster } from './file-fits.ts';
import { refuseMissingLines } from './missing-lines.ts';
import { ownedByNodes } from './owned-by-nodes.ts';
import { readUnderWay, refuseUnfinished, withRecords } from './unfinished.ts';
import { withUnlistedAddons } from './unlisted-addons.ts';

/** For each check that is left out, the reason. `writes` includes `alarms`, and `settings` `inputs`. `upgrade`, `move`: it may run while one is unfinished. */
export type Exemptions = Readonly<Partial<Record<FileCheck | 'writes' | 'alarms' | 'upgrade' | 'move', string>>>;

export interface Guarded<Outcome, Next = Outcome> extends Proposal<Outcome, Next> {
  readonly exempt?: Exemptions;
  /** Besides what the guard finds on the hosts that leave. */
  readonly destroys?: readonly string[];
  /** Hosts that leave in the next run of the same command. The operator is asked only once. */
  readonly leavingNext?: readonly LeavingHost[];
  /** What continues the removal of these hosts, if neither `remove` nor `up` does. */
  readonly command?: string;
  /** Names. Other add-ons that the cluster file lacks stay. */
  readonly removedAddons?: readonly string[];
}

export interface GuardOptions {
  /** The operation runs preflight, which reports hosts of another cluster together with all other errors. */
  readonly preflight?: true;
  /** The operation works with any topology of etcd in the cluster file. */
  readonly anyTopology?: true;
  /** The operation deals with hosts that are in maintenance, or stopped. */
  readonly duringMaintenance?: true;
  /** The operation deals with an unfinished restore. */
  readonly duringRestore?: true;
}

/** Reads the hosts and decides what to do. Throws a Failure to refuse. `read` shares its facts with the guard. */
export type Propose<Request, Outcome, Next = Outcome> = (site: Site, request: Request, read: ReadFact) => Promise<Guarded<Outcome, Next>>;

/** Returns the one call of an operation: its own decision, and the guard around it. Changes nothing. */
export function guarded<Request, Outcome, Next = Outcome>(
  propose: Propose<Request, Outcome, Next>,
  { preflight, anyTopology, duringMaintenance, duringRestore }: GuardOptions = {},
): (site: Site, request: Request) => Promise<Decision<Outcome, Next>> {
  return async (given, request) => {
    const site = { ...given, emit: warningOnce(given.emit) };
    const read = batchingFactReader(site);
    const during = [...(duringMaintenance ? (['maintenance'] as const) : []), ...(duringRestore ? (['restore'] as const) : [])];
    // In the first round trip. Only the hosts that the decision has reached are awaited.
    void readUnderWay(site.cluster, read).catch(() => undefined);
    // Where a wrong file looks for etcd, a healthy cluster has no members and no data.
    if (!preflight) await refuseOtherCluster(site.cluster, read, { anyTopology });
    const {
      exempt = {},
      leavingNext = [],
      destroys = [],
      removedAddons,
      command,
      ...proposal
    } = await propose(site, request, read).catch(async (error: unknown) => {
      // These refusals may only follow from an unfinished operation: a stopped cluster needs no restore.
      if (isHostFailure(error) && /^(PREFLIGHT|QUORUM|KUBERNETES|UNSAFE)/.test(error.code)) {
        // The operation is unknown, and may be the one that finishes these.
        const own = [...during, 'upgrade', 'move', 'operation', ...(duringMaintenance ? (['restore'] as const) : [])] as const;
        refuseUnfinished(site, await readUnderWay(site.cluster, read), { name: undefined, cluster: site.cluster, during: own });
      }
      throw error;
    });
    const { cluster } = proposal;
    const leaving = [...(cluster.leaving ?? []), ...leavingNext];
    const underWay = await readUnderWay({ ...cluster, leaving }, read);
    const tolerated = [...during, ...(['upgrade', 'move'] as const).filter((kind) => kind in exempt)];
    refuseUnfinished(site, underWay, { name: proposal.operation?.name, cluster, during: tolerated });
    const needsWrites = !('writes' in exempt) && proposal.operation !== undefined;
    // These take longest, so they begin now, unless a dead node must be given up first. Their errors count in their turn.
    if (leaving.length > 0 && leaving.every(({ state }) => state === 'serving'))
      void Promise.allSettled([ownedByNodes(cluster, leaving, read), needsWrites && writeProblems(cluster, leaving, read)]);
    // 1. Does the file fit this cluster?
    if (preflight) await refuseOtherCluster(cluster, read, { anyTopology });
    report(site, await fileProblems(cluster, exempt, read), 'the cluster file does not fit the running cluster');
    // 2. Is what we believe true?
    await refuseLivingNodes(site, cluster, leaving, read);
    // 3. Will the cluster let us finish? 4. What is destroyed?
    const joinedBefore = leavingNext.length === 0 ? [] : await joiningNodes(cluster, read);
    const [alarms, writes, drain, labels, owned, taints, whole, pruned, tasks] = await Promise.all([
      // A dry run never reaches etcd.
      needsWrites && !('alarms' in exempt) ? etcdAlarms.run({ cluster, hosts: [], read }) : [],
      needsWrites ? writeProblems(cluster, leaving, read) : [],
      removalEffects(cluster, leaving, read, joinedBefore),
      lostLabels(cluster, leaving, read),
      ownedByNodes(cluster, leaving, read),
      withEvictions(cluster, proposal.operation, read),
      withUnlistedAddons(cluster, read, site.emit, removedAddons),
      refuseMissingLines(cluster, proposal.operation, read),
      endedTasks(cluster, proposal.operation, read),
      // For withSecurity(), in the same round trip.
      cluster.controlPlaneFiles && keysByHost(cluster, read),
    ]);
    report(site, [...alarms, ...writes, ...drain.problems], 'the cluster would not let this operation finish');
    const secured = await withSecurity(whole, taints.operation, read);
    const { operation } = secured;
    return {
      ...proposal,
      ...secured,
      ...(proposal.effects && { effects: joinEffects(proposal.effects, { interrupts: drain.evicts }) }),
      file: await fileChanges(secured.cluster, read),
      operation: operation && (await withRecords({ cluster: secured.cluster, operation, leavingNext, command }, underWay, read)),
      destroys: [...destroys, ...drain.destroys, ...labels, ...owned, ...pruned, ...tasks, ...taints.destroys, ...secured.destroys],
    };
  };
}

/** Exempts an operation from all checks but those of the cluster's name and CA. */
export function everyCheck(reason: string): Exemptions {
  return Object.fromEntries(
    [...fileChecks.filter((name) => name !== 'authority'), 'writes', 'upgrade', 'move'].map((name) => [name, reason]),
  );
}

function report({ emit }: Site, problems: readonly Problem[], summary: string): void {
  warn(emit, problems);
  refuse(problems, summary);
}

/** Preflight and the guard share checks. */
function warningOnce(emit: Emit): Emit {
  const seen = new Set<string>();
  return (event) => {
    const key = event.kind === 'warning' ? `${event.host} ${event.message}` : undefined;
    if (key === undefined || !seen.has(key)) emit(event);
    if (key !== undefined) seen.add(key);
  };
}
