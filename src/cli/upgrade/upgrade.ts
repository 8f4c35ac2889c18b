/** Implements trivet upgrade: one run for each version on the way. The operator has agreed to all of them. */

import { findBundle } from '../../bundle/find-bundle.ts';
import { openBundle } from '../../bundle/open-bundle.ts';
import { managesEtcdVersion } from '../../components/upgrade/upgraded-files.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import { runOperation } from '../../engine/run-operation.ts';
import type { Bundle } from '../../model/bundle.ts';
import { type Cluster, type ClusterSpec, masters, workers } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { up } from '../../operations/up.ts';
import { type PlannedUpgrade, planRollback, planUpgrade } from '../../operations/upgrade/plan-upgrade.ts';
import { upgradeProblems } from '../../operations/upgrade/upgrade-problems.ts';
import {
  type UpgradeOptions as OperationOptions,
  prepareUpgrade,
  rollback as rollbackOperation,
  rollbackParts,
  type UpgradePart,
  upgrade as upgradeOperation,
  upgradeParts,
} from '../../operations/upgrade.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import { isOlderMinor, minorOf, versionsOfMinor } from '../../versions/versions.ts';
import { bindCluster } from '../bind-cluster.ts';
import { changeCluster, operator, type Prepared, type RunOptions } from '../change-cluster.ts';
import { readClusterSpec } from '../cluster-options.ts';
import { keepOnThisComputer } from '../kept-clusters.ts';
import { refuse, runPreflight } from '../run-preflight.ts';
import type { Session } from '../with-cluster.ts';
import { statesVersion, updateFile } from './update-file.ts';
import { type ClientOptions, readBudgets, removeLeftClients, withClients } from './upgrade-clients.ts';
import { type CompletedRun, type UpgradeReport, withReport } from './upgrade-report.ts';

export interface UpgradeOptions extends RunOptions, ClientOptions {
  /** Seconds for all evictions on a node; 0: pods stay. */
  readonly drainTimeout: number;
  readonly allowRemovedApis?: boolean;
  /** Ends before the first restart. */
  readonly prepare?: boolean;
  /** Takes the upgrade back that is under way. */
  readonly rollback?: boolean;
}

export async function upgrade(wanted: string | undefined, options: UpgradeOptions): Promise<void> {
  if (options.rollback && wanted !== undefined) {
    throw new Failure('USAGE', '--rollback takes no version: it goes back to the one from before', {
      remedy: 'trivet upgrade --rollback',
    });
  }
  if (options.rollback && options.prepare) {
    throw new Failure('USAGE', 'a rollback needs no --prepare: the hosts still have the former version', {
      remedy: 'trivet upgrade --rollback',
    });
  }
  // Refuses invalid ones before a host is contacted.
  readBudgets(options);
  process.exitCode = await withReport(options.output, async (report) => {
    if (options.rollback) return rollback(options, report);
    let path = await upgradeOnce(wanted, options, report);
    if (options.dryRun || options.prepare) return;
    while (path.length > 1) path = await upgradeOnce(path.at(-1), { ...options, yes: true }, report, 'later');
  });
}

/** Returns the versions that were still to pass, this one first. `run`: the later ones find the cluster as the first one has left it. */
async function upgradeOnce(
  wanted: string | undefined,
  options: UpgradeOptions,
  report: UpgradeReport,
  run: 'first' | 'later' = 'first',
): Promise<readonly string[]> {
  let path: readonly string[] = [];
  await changeCluster(options, {
    command: 'upgrade',
    // Those of the new versions are opened below.
    bundle: false,
    direct: options.clients && !options.dryRun,
    prepare: async (session) => {
      const read = batchingFactReader(session);
      const given = await readClusterSpec(options, () => undefined);
      const planned = await planUpgrade({ ...session.cluster, kubernetes: given.kubernetes }, wanted, read, {
        statesVersion: await statesVersion(options),
      });
      const { from, continues } = planned;
      ({ path } = planned);
      if (run === 'later' && path[0] === from) {
        throw new Failure('PREFLIGHT', `etcd is still too old for ${path[1]}, although ${from} was installed again`, {
          remedy: `its bundle may be an old one: trivet bundle create --kubernetes ${from}`,
        });
      }
      if (options.prepare && continues) {
        throw new Failure('USAGE', `the upgrade to ${path[0]} has begun already`, { remedy: 'continue it: trivet upgrade' });
      }
      if (path.length === 0) {
        // An interrupted run may have left the former version and its bundle in the cluster file.
        const bundle = given.bundle === undefined ? undefined : await findBundle(from, given.bundle).catch(() => undefined);
        const cluster = await clusterAt(session, given, { version: from, bundle }, from);
        return { cluster, operation: nothing, question: '', ...(options.clients && { guard: removeLeftClients }) };
      }
      const found = await openAll(session, path, given);
      const bundles = found.map(({ bundle }) => bundle);
      const cluster = await clusterAt(session, given, { version: path[0] ?? from, bundle: found[0]?.path }, from);
      const how = { bundles, drainSeconds: options.drainTimeout, backup: continues ? undefined : backupBefore('upgrading to', path[0]) };
      const checked = await runPreflight({ ...session, cluster }, nothing, read);
      if (!continues) {
        const start = { cluster, bundles, drainSeconds: options.drainTimeout, allowRemovedApis: options.allowRemovedApis ?? false };
        const problems = await upgradeProblems(start, read);
        for (const { severity, message, host } of problems) {
          if (severity === 'warning') session.emit({ kind: 'warning', message, ...(host === undefined ? {} : { host }) });
        }
        refuse(problems.filter(({ severity }) => severity === 'error'));
        if (run === 'first') await refusePendingChanges(session, given, from);
      }
      if (options.prepare)
        return { ...checked, operation: prepareUpgrade(bundles), question: `Prepare ${cluster.name} for ${path.at(-1)}?` };
      return {
        ...checked,
        ...withClients(cluster, options, report),
        operation: upgradeOperation(checked.cluster, how),
        explanation: explain(cluster, planned, upgradeParts(cluster, how)),
        question: `Upgrade ${cluster.name} to ${path.at(-1)}?`,
        shows: 'explanation',
      };
    },
    report: async (prepared, { changed, seconds }, { logFile: log }) => {
      const run = { changed, seconds, log, next: path.slice(1) };
      if (path.length === 0) return report.completed(await complete(options, prepared, { ...run, done: 'runs' }));
      if (!options.prepare) return report.completed(await complete(options, prepared, { ...run, done: 'upgraded to' }));
      const { name: cluster, upgradesFrom: version = '' } = prepared.cluster;
      const notes = [`the checks have passed, and the hosts have what they need. To begin: trivet upgrade ${path.at(-1)}`];
      return report.completed({ ...run, cluster, version, done: 'still runs', next: path, notes });
    },
  });
  return path;
}

async function rollback(options: UpgradeOptions, report: UpgradeReport): Promise<void> {
  await changeCluster(options, {
    command: 'upgrade',
    bundle: false,
    direct: options.clients && !options.dryRun,
    prepare: async (session) => {
      const read = batchingFactReader(session);
      const spec = await readClusterSpec(options, () => undefined);
      const { from, to } = await planRollback(session.cluster, read);
      // A digest is that of the bundle in the cluster file. A signature holds for the former one, too.
      const { publicKey } = spec.bundleTrust ?? {};
      const isOther = (await findBundle(from, spec.bundle)) !== spec.bundle;
      const given = isOther && publicKey !== undefined ? { ...spec, bundleTrust: { publicKey } } : spec;
      const found = await openAll(session, [from], given);
      const cluster = await clusterAt(session, given, { version: from, bundle: found[0]?.path }, to);
      const how = {
        bundles: found.map(({ bundle }) => bundle),
        drainSeconds: options.drainTimeout,
        backup: backupBefore('going back to', from),
      };
      const checked = await runPreflight({ ...session, cluster }, nothing, read);
      return {
        ...checked,
        ...withClients(cluster, options, report),
        operation: rollbackOperation(checked.cluster, how),
        explanation: explain(cluster, { from: to, path: [from], continues: false }, rollbackParts(cluster, how)),
        question: `Take ${cluster.name} back to ${from}?`,
        shows: 'explanation',
      };
    },
    report: async (prepared, { changed, seconds }, { logFile }) =>
      report.completed(await complete(options, prepared, { changed, seconds, log: logFile, done: 'went back to', next: [] })),
  });
}

/** For preflight, which needs every host; and where only the cluster file may have to change. */
const nothing: Prepared['operation'] = { name: 'upgrade', summary: '', needs: 'every-host', stages: [] };

interface FoundBundle {
  /** For the cluster file: a directory or a tar. */
  readonly path: string;
  readonly bundle: Bundle;
}

/** Finds all of them before it opens one: a missing one must not cost the time that verifying the others takes. */
async function openAll(
  { emit, signal }: Session,
  versions: readonly string[],
  { bundle: current, bundleTrust: trust }: ClusterSpec,
): Promise<readonly FoundBundle[]> {
  const paths: { readonly path: string; readonly version: string }[] = [];
  for (const version of versions) paths.push({ version, path: await findBundle(version, current) });
  if (trust?.digest !== undefined && new Set(paths.map(({ path }) => path)).size > 1) {
    throw new Failure('BUNDLE', 'spec.bundle.digest pins one bundle, and this upgrade needs several; nothing was changed', {
      remedy: `pin one with all versions (trivet bundle create --kubernetes ${versions.join(',')}), or upgrade one minor at a time`,
    });
  }
  const found: FoundBundle[] = [];
  for (const { path, version } of paths) found.push({ path, bundle: await openBundle(path, { emit, signal, version, trust }) });
  return found;
}

interface Software {
  readonly version: string;
  /** undefined: nothing has to be installed. */
  readonly bundle: string | undefined;
}

/** The cluster as it will be after this run. */
async function clusterAt({ emit }: Session, given: ClusterSpec, { version, bundle }: Software, upgradesFrom: string): Promise<Cluster> {
  const spec = { ...given, kubernetes: { ...given.kubernetes, version }, bundle };
  return { ...(await bindCluster(spec, emit, { plans: true })), upgradesFrom };
}

function backupBefore(what: string, version: string | undefined): OperationOptions['backup'] {
  return { at: new Date(), reason: `before ${what} ${version?.slice(1).replaceAll('.', '-')}` };
}

/** An upgrade would apply a part of them, and it would not be clear which change a component does not start with. */
async function refusePendingChanges(session: Session, given: ClusterSpec, version: string): Promise<void> {
  const bundle = await findBundle(version, given.bundle).catch(() => undefined);
  // Without it, up cannot run either.
  if (bundle === undefined) return;
  const { connect, emit, signal } = session;
  // Its content is only compared with the hosts.
  const spec = { ...given, kubernetes: { ...given.kubernetes, version }, bundle, bundleTrust: undefined };
  const cluster = await bindCluster(spec, emit, { plans: true });
  const { planned } = await runOperation({
    operation: up,
    cluster,
    connect,
    emit: () => undefined,
    signal,
    mode: 'plan',
    ahead: true,
    operator,
  });
  if (planned.length === 0) return;
  throw new Failure('PREFLIGHT', 'the hosts do not match the cluster file yet; nothing was changed', {
    findings: planned.slice(0, 10).map(({ host, title }) => `${host}: ${title}`),
    remedy: `run trivet up first${given.kubernetes.version === version ? '' : `, with spec.kubernetes.version: ${version}`}`,
  });
}

function explain(cluster: Cluster, { from, path, continues }: PlannedUpgrade, parts: readonly UpgradePart[]): string {
  const duration = `about ${minutes(cluster) * path.length} minutes`;
  const lines = [
    `Kubernetes ${[from, ...path].join(' → ')}${continues ? ' was interrupted, and continues' : ''}: ${duration}${path.length > 1 ? ' in all. For each version:' : ''}`,
    ...parts.map(({ title }, index) => `  ${index + 1} ${title}`),
    ...(masters(cluster).length === 1
      ? ['The only apiserver restarts twice: each time, the API is unavailable for about 10 s. Pods keep running.']
      : []),
    'Interrupted? Run the same command to continue; trivet upgrade --rollback goes back to the former version.',
    ...(managesEtcdVersion(cluster) ? pointsOfNoReturn(from, path) : []),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

function pointsOfNoReturn(from: string, path: readonly string[]): readonly string[] {
  return path.flatMap((version, index) => {
    const [former, next] = [path[index - 1] ?? from, version].map((one) => versionsOfMinor(one)?.etcd);
    if (former === undefined || next === undefined || !isOlderMinor(former, next)) return [];
    return [`${version} brings etcd ${minorOf(next)}: once all its members have that, in step 2, there is no way back.`];
  });
}

/** An estimate: a control-plane node restarts twice, and workers go by tenths. */
function minutes(cluster: Cluster): number {
  return Math.ceil((60 + masters(cluster).length * 90 + Math.min(10, workers(cluster).length) * 40) / 60);
}

async function complete(
  options: RunOptions,
  { cluster }: Prepared,
  run: Omit<CompletedRun, 'cluster' | 'version' | 'notes'>,
): Promise<CompletedRun> {
  const { version } = cluster.kubernetes;
  // After an interruption, the same command must still find its goal in the file.
  const namesGoal =
    run.next.length > 0 &&
    (await statesVersion(options)) &&
    isOlder(version, (await readClusterSpec(options, () => undefined)).kubernetes.version);
  const notes = namesGoal ? [] : await updateFile(options, version, cluster.bundle);
  await keepOnThisComputer(cluster);
  return { ...run, cluster: cluster.name, version, notes };
}
