/** Preflight: checks all hosts before anything is changed, and fails with all errors at once. */

import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { hostIdentity } from '../../components/host/identity.ts';
import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import { componentChecks, preflightChecks } from '../../health/checks.ts';
import { formatFindings } from '../../health/preflight/format-findings.ts';
import { type Check, type CheckInput, type Problem, runChecks } from '../../model/check.ts';
import { type Cluster, masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Emit } from '../../model/event.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure, isHostFailure, type Need } from '../../model/failure.ts';
import type { Operation } from '../../model/operation.ts';
import { plural } from '../../model/text.ts';
import type { Site } from '../decision.ts';
import { skippedHosts, stateOf } from '../skipped-hosts.ts';
import { checkExternalEtcd } from './check-external-etcd.ts';

export interface PreflightResult {
  /** With `skipped` set to the hosts that cannot be reached. */
  readonly cluster: Cluster;
  /** Traces of clusters on the hosts. Compared again under the lock, as another operator may have changed them since. */
  readonly traces: string;
  /** kubeadm has completed on every node that can be reached: there may be nothing to change. */
  readonly complete: boolean;
}

/** Throws PREFLIGHT, FOREIGN_CLUSTER or BUNDLE_MISSING. Emits warnings and skipped hosts as events. `read`: to share facts that are known already. */
export async function runPreflight(
  site: Site,
  operation: Pick<Operation, 'name' | 'needs'>,
  read: ReadFact = batchingFactReader(site),
): Promise<PreflightResult> {
  const { emit, signal } = site;
  const count = site.cluster.hosts.length;
  emit({ kind: 'progress', task: 'preflight', message: `checking ${count} ${count === 1 ? 'host' : 'hosts'}`, usualSeconds: 3 });
  const { refusedIfNew } = site.cluster;
  if (refusedIfNew !== undefined && !(await exists(site.cluster, read))) throw refusedIfNew;
  const { skipped, problems } = await skippedHosts(site.cluster, operation, read);
  const cluster = skipped.length === 0 ? site.cluster : { ...site.cluster, skipped };
  const found = problems.length > 0 ? problems : await problemsOf({ ...site, cluster }, read);
  signal.throwIfAborted();
  warn(emit, found);
  const errors = found.filter((problem) => problem.severity === 'error');
  if (lacksOnlyBundle(cluster, errors) && !(await exists(cluster, read))) {
    throw new Failure('BUNDLE_MISSING', 'the hosts lack programs, and the cluster file names no bundle; nothing was changed', {
      findings: formatFindings(errors),
      remedy: 'create a bundle (trivet bundle create), and name it in the cluster file (spec.bundle) or with --pkg',
      need: { kind: 'bundle', hosts: await Promise.all(cluster.hosts.map((host) => read(host, hostIdentity))) },
    });
  }
  refuse(errors);
  // Now that the hosts are known, and before the first change.
  for (const host of cluster.careExecutable ? reachableHosts(cluster, nodes(cluster)) : [])
    await cluster.careExecutable?.((await read(host, hostIdentity)).architecture ?? 'amd64');
  for (const { name } of skipped) {
    emit({
      kind: 'warning',
      host: name,
      message: `cannot be reached, so it is skipped; run trivet ${operation.name} again when it is back`,
    });
  }
  const states = await Promise.all(reachableHosts(cluster, nodes(cluster)).map((host) => read(host, kubernetesState)));
  return { cluster, traces: await tracesOf(cluster, site, read), complete: states.every(({ completed }) => completed) };
}

/** Whether kubeadm has completed on a control-plane node. */
export async function exists(cluster: Cluster, read: ReadFact): Promise<boolean> {
  const states = await Promise.all(masters(cluster).map((host) => stateOf(host, read)));
  return states.some((state) => typeof state === 'object' && state.completed);
}

/** Reports whether traces of clusters on the hosts have changed since the check. */
export async function changedSince(
  { cluster, traces }: Pick<PreflightResult, 'cluster' | 'traces'>,
  site: Pick<Site, 'connect' | 'signal'>,
): Promise<boolean> {
  return (await tracesOf(cluster, site)) !== traces;
}

/** `read`: by default reads the hosts again. */
export async function tracesOf(
  cluster: Cluster,
  site: Pick<Site, 'connect' | 'signal'>,
  read: ReadFact = batchingFactReader(site),
): Promise<string> {
  return JSON.stringify(await Promise.all(reachableHosts(cluster, cluster.hosts).map((host) => read(host, clusterTraces))));
}

async function problemsOf(site: Site, read: ReadFact): Promise<readonly Problem[]> {
  const { cluster } = site;
  const input = { cluster, hosts: reachableHosts(cluster, cluster.hosts), read };
  const [first, ...others] = await Promise.all([
    runChecks(preflightChecks, input),
    checkExternalEtcd(site, read),
    ...componentChecks.map((check) => problemsOrReason(check, input)),
  ]);
  // An unreachable host is reported only once.
  const isKnown = ({ check, host }: Problem) => check === 'reachable' && first.some((problem) => problem.host === host);
  return withoutConsequences([...first, ...others.flat().filter((problem) => !isKnown(problem))]);
}

/**
 * A host of another cluster has only this problem. What runs there is in use by that cluster: the remedies of other checks would stop its
 * programs, or delete its data.
 */
export function withoutConsequences(problems: readonly Problem[]): readonly Problem[] {
  const foreign = new Set(problems.flatMap(({ check, host }) => (check === 'foreign-cluster' && host !== undefined ? [host] : [])));
  return problems.filter(({ check, host }) => check === 'foreign-cluster' || host === undefined || !foreign.has(host));
}

/** A check that cannot run has not passed. */
async function problemsOrReason(check: Check, input: CheckInput): Promise<readonly Problem[]> {
  try {
    return await check.run(input);
  } catch (error) {
    if (!isHostFailure(error)) throw error;
    const { message, host, remedy = 'trivet status shows what is wrong' } = error;
    return [{ severity: 'error', check: 'reachable', message, remedy, ...(host === undefined ? {} : { host }) }];
  }
}

/** In a running cluster without a bundle, the user installs the programs. */
export function lacksOnlyBundle({ openBundle }: Pick<Cluster, 'openBundle'>, errors: readonly Problem[]): boolean {
  return openBundle === undefined && errors.length > 0 && errors.every(({ check }) => check === 'programs');
}

/** Emits the warnings among the problems; hosts with the same one share it. */
export function warn(emit: Emit, problems: readonly Problem[]): void {
  const warnings = problems.filter((problem) => problem.severity === 'warning');
  for (const [message, same] of Map.groupBy(warnings, (problem) => problem.message)) {
    const names = same.flatMap(({ host }) => host ?? []);
    const [host] = names;
    if (names.length > 1) emit({ kind: 'warning', message: `${names.join(', ')}: ${message}` });
    else emit({ kind: 'warning', message, ...(host === undefined ? {} : { host }) });
  }
}

/** Throws if there are errors among the problems: PREFLIGHT, or FOREIGN_CLUSTER. */
export function refuse(problems: readonly Problem[], summary?: string): void {
  const errors = problems.filter(({ severity }) => severity === 'error');
  if (errors.length === 0) return;
  const foreign = errors.every((problem) => problem.check === 'foreign-cluster');
  const what = summary ?? `preflight found ${plural(new Set(errors.map(({ host, message }) => `${host} ${message}`)).size, 'error')}`;
  throw new Failure(foreign ? 'FOREIGN_CLUSTER' : 'PREFLIGHT', `${what}; nothing was changed`, {
    findings: formatFindings(errors),
    remedy: 'fix the errors above and run the command again',
    need: consentNeeded(errors),
  });
}

/** Missing programs come with the bundle, which is needed next. */
function consentNeeded(errors: readonly Problem[]): Need | undefined {
  const others = errors.filter(({ check }) => check !== 'programs');
  const [finding] = others.every(({ check }) => check === 'cgroup-v1') ? formatFindings(others) : [];
  return finding === undefined ? undefined : { kind: 'cgroup-v1', finding: finding.replace(/ Remedy: .*/s, '') };
}
