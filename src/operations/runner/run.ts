/** The one runner: decide, confirm, lock, check again, run; then the same for each run that follows, under the same lock. */

import { hostname, userInfo } from 'node:os';
import { type Lock, lockHosts } from '../../engine/lock.ts';
import { patiently } from '../../engine/patience.ts';
import { type RunOperationInput, type RunOperationResult, runOperation } from '../../engine/run-operation.ts';
import { hasHostedMember, masters } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure, type Need } from '../../model/failure.ts';
import type { Operation, RunWatch } from '../../model/operation.ts';
import type { Decision, Site } from '../decision.ts';
import { changedSince } from '../preflight/run-preflight.ts';
import { type Plan, planOf } from './plan.ts';

/** Contains no process id, so that a run can take over the lock of an earlier one that was killed. */
export const operator = `${userInfo().username}@${hostname()}`;

export type RunResult = RunOperationResult;

export interface Asking<Outcome> {
  readonly decision: Decision<Outcome>;
  /** Checks every step, which takes time. */
  readonly plan: () => Promise<Plan>;
  /** It follows another run of this command. */
  readonly follows: boolean;
  /** It follows, and destroys nothing but what the operator has agreed to. */
  readonly agreed: boolean;
}

export interface RunOptions<Outcome> extends Pick<RunOperationInput, 'from' | 'only' | 'workloadSeconds'> {
  /** Returns false to end without a change, as a dry run does. Throws to refuse. */
  readonly confirm: (asking: Asking<Outcome>) => Promise<boolean>;
  /** Nobody is asked, so the lock is taken before the first decision: what `confirm` sees is what runs. */
  readonly locksFirst?: boolean;
  /** Returns the cluster file once it has what is needed. Otherwise throws the refusal. */
  readonly provide?: ((need: Need, refusal: Failure) => Promise<ClusterSpec>) | undefined;
  /** What the operator was asked. If a decision with `agreedState` asks something else under the lock, it is refused. */
  readonly question?: (decision: Decision<Outcome>) => string;
  /** Called before the first change of a host: the operator has agreed, and the cluster is locked. */
  readonly starts?: (() => void) | undefined;
  /** Takes the place of the decision's own watch. */
  readonly watch?: (decision: Decision<Outcome>) => (() => Promise<RunWatch | undefined>) | undefined;
  /** After each run, also one whose result is unsettled: the cluster file must follow it. */
  readonly finished: (decision: Decision<Outcome>, result: RunResult, warnings: readonly string[]) => Promise<void>;
}

type Decide<Outcome> = (site: Site) => Promise<Decision<Outcome> | undefined>;

/** How long a refusal waits for an etcd or an apiserver that does not answer. */
const decidingSeconds = 25;

/** `first`: reads the hosts and decides, or throws a Failure to refuse. Called again under the lock if the hosts have changed. */
export async function run<Outcome>(given: Site, first: Decide<Outcome>, options: RunOptions<Outcome>): Promise<void> {
  const warnings = new Set<string>();
  const agreedTo = new Set<string>();
  let site: Site = {
    ...given,
    emit: (event) => {
      if (event.kind === 'warning') warnings.add(event.host === undefined ? event.message : `${event.host}: ${event.message}`);
      given.emit(event);
    },
  };
  let lock: Lock | undefined;
  let members: Lock | undefined;

  const lockFor = async ({ cluster, lockOn = masters(cluster), reboots }: Pick<Decision<Outcome>, 'cluster' | 'lockOn' | 'reboots'>) => {
    if (lockOn.length === 0) return;
    lock = await lockHosts({ ...site, hosts: lockOn, skipped: cluster.skipped, reboots, operator, after: lock });
    void lock.lost.then(site.abort);
    // These too, as far as they answer, so that they begin no repair.
    const hosts = cluster.hosts.filter((host) => hasHostedMember(cluster, host) && !lockOn.includes(host));
    members = await lockHosts({ ...site, hosts, needed: 0, skipped: cluster.skipped, reboots, operator, after: members });
    site = { ...site, locked: true };
  };
  const decided = async (decide: Decide<Outcome>, more: Pick<Site, 'agreed'> = {}): Promise<Decision<Outcome> | undefined> => {
    try {
      // A refusal must not be due to a pause of etcd or of an apiserver.
      return await patiently({ ...site, task: 'preflight', limitSeconds: decidingSeconds }, () => decide({ ...site, ...more }));
    } catch (error) {
      if (!(error instanceof Failure) || error.need === undefined || options.provide === undefined) throw error;
      site = { ...site, cluster: await site.files.bind(await options.provide(error.need, error)) };
      return decided(decide, more);
    }
  };
  const execute = async ({ operation, cluster, ahead }: Decision<Outcome>, how: Pick<RunOperationInput, 'mode' | 'verify'>) => {
    if (operation === undefined) return { changed: 0, planned: [], seconds: 0, skipped: [] };
    const { from, only, workloadSeconds } = options;
    return runOperation({ ...site, operation, cluster, ahead, operator, from, only, workloadSeconds, ...how });
  };
  /** undefined: nothing is to run. */
  const confirmed = async (decide: Decide<Outcome>, follows: boolean): Promise<Decision<Outcome> | undefined> => {
    const decision = await decided(decide);
    if (decision === undefined) return undefined;
    const plan = async () => planOf(decision, await execute(decision, { mode: 'plan' }), [...warnings]);
    const agreed = follows && !decision.unannounced && decision.destroys.every((what) => agreedTo.has(what));
    if (!(await options.confirm({ decision, plan, follows, agreed }))) return undefined;
    for (const what of decision.destroys) agreedTo.add(what);
    return decision;
  };
  const changed = new Failure('CONFIRMATION', 'the hosts have changed since the first check; checking them again');
  const verify = async ({ cluster, traces }: Decision<Outcome>) => {
    if (traces !== undefined && (await changedSince({ cluster, traces }, site))) throw changed;
  };
  /** Returns the decision that has run. `isStale`: it was made before the lock. */
  const apply = async (decide: Decide<Outcome>, decision: Decision<Outcome>, isStale: boolean): Promise<Decision<Outcome> | undefined> => {
    let current = decision;
    if (decision.agreedState !== undefined) {
      const again = await decided(decide, { agreed: true });
      if (again?.agreedState !== decision.agreedState || options.question?.(again) !== options.question?.(decision)) {
        throw new Failure('CONFIRMATION', 'the cluster has changed since the first check; nothing was changed', {
          remedy: 'run the same command again',
        });
      }
      current = again;
    }
    const startWatch = options.watch?.(current) ?? (current.watch && (async () => current.watch?.(site)));
    const verifies = isStale && current === decision;
    // Saves a round trip: planning only reads.
    const beside = verifies && current.ahead && startWatch === undefined && options.starts === undefined;
    let result: RunResult;
    try {
      if (verifies && !beside) await verify(current);
      options.starts?.();
      const watch = await startWatch?.();
      void watch?.lost.then(site.abort);
      result = await execute(current, { mode: 'apply', verify: beside ? () => verify(current) : undefined }).finally(() =>
        watch?.release(),
      );
    } catch (error) {
      if (error !== changed) throw error;
      site.emit({ kind: 'warning', message: changed.message });
      const again = await confirmed(decide, false);
      return again && apply(decide, again, false);
    }
    await options.finished(current, result, [...warnings]);
    if (result.unsettled) throw result.unsettled;
    warnings.clear();
    return current;
  };

  try {
    if (options.locksFirst) await lockFor(site);
    for (let decide: Decide<Outcome> | undefined = first; decide !== undefined; ) {
      const isStale = lock === undefined;
      const decision: Decision<Outcome> | undefined = await confirmed(decide, decide !== first);
      if (decision === undefined) return;
      await lockFor(decision);
      decide = (await apply(decide, decision, isStale))?.next;
    }
  } finally {
    await Promise.all([lock?.release(), members?.release()]);
  }
}

/** Without the lock, for a change that no other command can be in the way of. */
export async function runUnlocked(site: Site, operation: Operation): Promise<void> {
  await runOperation({ ...site, operation, mode: 'apply', operator });
}
