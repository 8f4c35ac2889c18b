/** Implements trivet up and trivet plan: preflight, plan, confirmation, run. */

import { phaseNames, type RunOperationResult, refuseUnknownPhases } from '../../engine/run-operation.ts';
import { type Cluster, isNodeLocal, reachableHosts } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { replace, withBackup } from '../../operations/members/stages.ts';
import type { AddonRequest } from '../../operations/up/addons.ts';
import { confirmMembers, decideUp, type UpOutcome } from '../../operations/up/decide.ts';
import { up as operation } from '../../operations/up/stages.ts';
import { changeCluster, type Presentation, type Report, type RunOptions } from '../change-cluster.ts';
import { clusterFileOf } from '../cluster-options.ts';
import { continueMove, presentMove, reportMove } from '../endpoint/run-move.ts';
import { directEndpoints, endpointLines } from '../endpoint-lines.ts';
import { keepOnThisComputer, keepOrigin } from '../kept-clusters.ts';
import { addAccess, type KubectlAccess } from '../kubeconfig/kubectl-access.ts';
import { quorumText } from '../quorum-text.ts';
import { count } from '../run-view.ts';

export interface UpOptions extends RunOptions {
  /** How long evicting the pods of a host with a new address may take, in seconds. Default: 300. */
  readonly drainTimeout?: number;
  /** Moves the endpoint if the cluster file has another one. Default: refuses such a file. */
  readonly mayMoveEndpoint?: boolean;
  /** Names of new hosts: they are not skipped if they cannot be reached. Default: none. */
  readonly joining?: readonly string[];
  /** Adds the cluster to the kubeconfig on this computer. Default false. */
  readonly kubeconfig?: boolean;
  readonly addons?: AddonRequest;
}

export async function up(options: UpOptions): Promise<void> {
  const left = await upOnce(options).catch(async (error: unknown) => {
    if (options.dryRun && error instanceof Failure && error.code === 'BUNDLE_MISSING') {
      const { withOffer } = await import('../offer-bundle.ts');
      throw withOffer(error, 'trivet up');
    }
    throw error;
  });
  if (left > 0 && !options.dryRun) await renumberOthers(options, left);
}

/** `trivet up`. For a new cluster without a bundle, whose hosts lack programs, it offers to create one; and it offers to accept cgroup v1. */
export async function upWithBundle(options: UpOptions): Promise<void> {
  // Before any host is contacted. A run in which hosts rejoin has more phases than usual.
  const possible = phaseNames(withBackup(replace, []));
  const unknown = [options.from, options.only].filter((phase) => phase !== undefined && !possible.includes(phase));
  refuseUnknownPhases(operation, unknown);
  const accepting = up(options).catch(async (error: unknown) => {
    if (!(error instanceof Failure) || error.code !== 'PREFLIGHT' || options.dryRun) throw error;
    const { offerCgroupV1 } = await import('../offer-cgroup-v1.ts');
    await offerCgroupV1(error, options);
    await up(options);
  });
  await accepting.catch(async (error: unknown) => {
    if (!(error instanceof Failure) || error.code !== 'BUNDLE_MISSING' || options.dryRun) throw error;
    const { offerBundle, wantedBundle } = await import('../offer-bundle.ts');
    await up({ ...options, pkg: await offerBundle(error, await wantedBundle(options), options) });
  });
}

/** One run for each host that is left: while one leaves and joins again, the others serve. The operator has agreed to all of them. */
export async function renumberOthers(options: UpOptions, hosts: number): Promise<void> {
  for (let left = hosts; left > 0; ) {
    const now = await upOnce({ ...options, yes: true });
    if (now >= left) {
      throw new Failure(
        'STEP_FAILED',
        `${count(left, 'host')} still ${left === 1 ? 'has its' : 'have their'} former address in the cluster`,
        {
          remedy: 'trivet status shows its nodes; then run trivet up again',
        },
      );
    }
    left = now;
  }
}

/** Returns the number of hosts whose new addresses the next runs must apply. */
export async function upOnce(options: UpOptions): Promise<number> {
  const { drainTimeout: drainSeconds = 300, mayMoveEndpoint, joining, addons } = options;
  const done = await changeCluster(options, {
    command: options.dryRun ? 'plan' : 'up',
    bundle: true,
    everyHost: true,
    decide: (session) => decideUp(session, { drainSeconds, mayMoveEndpoint, joining, addons }),
    present: ({ outcome, ...decision }) =>
      outcome.kind === 'move' ? presentMove({ ...decision, outcome }) : present(decision.cluster, outcome),
    report: async ({ outcome, ...decision }, result, session) => {
      if (outcome.kind === 'move') return reportMove({ ...decision, outcome }, result, session);
      const { cluster, ahead } = decision;
      await confirmMembers({ ...session, cluster }, outcome);
      const kept = await keepOnThisComputer(cluster);
      if (kept !== cluster.name && ahead === false)
        process.stderr.write(`this computer knows another cluster named ${cluster.name}; select this one with --cluster ${kept}\n`);
      await keepOrigin(cluster, options.file === '-' ? undefined : clusterFileOf(options));
      const kubectl = options.kubeconfig ? await addAccess({ ...session, cluster }, { isNew: ahead === false }, process.env) : undefined;
      return report(cluster, result, session.logFile, outcome.twofold, kubectl);
    },
  });
  if (done.kind === 'up') return done.later.length;
  await continueMove(options, done);
  return 0;
}

function present(cluster: Cluster, { rejoining, later, quorum }: UpOutcome): Presentation {
  const reasons = rejoining.map(({ host, reason }) => `${host.name} ${reason}: it leaves the cluster, and joins again as a new member\n`);
  const next = later.length === 0 ? '' : `then ${later.join(', ')}, one after another, for the same reason\n`;
  return {
    explanation: `${reasons.join('')}${next}${quorum === undefined ? '' : quorumText(quorum)}`,
    question:
      rejoining.length === 0
        ? `Apply these changes to ${count(reachableHosts(cluster, cluster.hosts).length, 'host')}?`
        : `Join ${rejoining.map(({ host }) => host.name).join(' and ')} again, and apply these changes?`,
  };
}

function report(
  cluster: Cluster,
  { changed, seconds, skipped }: RunOperationResult,
  log: string,
  twofold: readonly string[],
  kubectl: KubectlAccess | undefined,
): Report {
  const endpoint = `https://${cluster.endpoint.address}:${cluster.endpoint.port}`;
  const direct = isNodeLocal(cluster) ? { direct: directEndpoints(cluster) } : {};
  const [where = '', ...how] = endpointLines(cluster, kubectl?.lines);
  const left = skipped.length === 0 ? [] : [`skipped: ${skipped.join(', ')} cannot be reached; run trivet up again when it is back`];
  const former =
    twofold.length === 0
      ? []
      : [`now remove the former address of ${twofold.join(', ')} from the host, its network configuration and your lines in /etc/hosts`];
  const idle = cluster.hosts.some(({ roles, adopted }) => adopted || roles.includes('worker'))
    ? []
    : ['no host has the role worker, so your pods cannot run yet: trivet join --worker IP, or write roles: [master, worker]'];
  const addons = cluster.addonSteps?.install?.length ? ['the changed add-ons are ready; trivet addon list shows all'] : [];
  const summary = `${cluster.name}: ${changed === 0 ? 'nothing to change' : count(changed, 'change')} in ${seconds.toFixed(1)} s; ${where}`;
  return {
    text: `${summary}\n${[...addons, ...how, ...idle, ...left, ...former].map((line) => `  ${line}\n`).join('')}`,
    json: { cluster: cluster.name, changed, seconds, skipped, endpoint, ...direct, kubeconfig: kubectl?.kubeconfig, log },
  };
}
