/** Implements trivet upgrade: one run for each version on the way. */

import { type ClientOptions, readBudgets } from '../../drill/monitor/client-watch.ts';
import type { Cluster } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { decideRollback, decideUpgrade } from '../../operations/upgrade/decide.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import { changeCluster, type RunOptions } from '../change-cluster.ts';
import { readClusterSpec } from '../cluster-options.ts';
import { keepOnThisComputer } from '../kept-clusters.ts';
import { statesVersion, updateFile } from './update-file.ts';
import { removeLeftClients, withClients } from './upgrade-clients.ts';
import { type CompletedRun, type UpgradeReport, withReport } from './upgrade-report.ts';
import { upgradeText } from './upgrade-text.ts';

export interface UpgradeOptions extends RunOptions, ClientOptions {
  /** Seconds for all evictions on a node; 0: pods stay. */
  readonly drainTimeout: number;
  readonly workersAtOnce?: number;
  readonly allowRemovedApis?: boolean;
  /** Ends before the first restart. */
  readonly prepare?: boolean;
  /** Takes the upgrade back that is under way. */
  readonly rollback?: boolean;
}

/** For the subcommands of kubeadm upgrade, and flags without their dashes. */
const meant: readonly (readonly [RegExp, string])[] = [
  [/^(plan|diff|check|dry-run|status)$/, 'trivet upgrade --dry-run'],
  [/^(apply|node|continue|resume)$/, 'trivet upgrade'],
  [/^(rollback|undo|abort)$/, 'trivet upgrade --rollback'],
  [/^prepare$/, 'trivet upgrade --prepare'],
];

export async function upgrade(wanted: string | undefined, options: UpgradeOptions): Promise<void> {
  if (wanted !== undefined && !/^v?\d/.test(wanted)) {
    throw new Failure('USAGE', `${wanted} is not a version, and trivet upgrade has no subcommands`, {
      remedy: meant.find(([words]) => words.test(wanted))?.[1] ?? 'trivet upgrade takes the next minor; trivet versions lists all',
    });
  }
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
  process.exitCode = await withReport(options.output, (report) =>
    options.rollback ? rollback(options, report) : forward(wanted, options, report),
  );
}

async function forward(wanted: string | undefined, options: UpgradeOptions, report: UpgradeReport): Promise<void> {
  const { drainTimeout: drainSeconds, workersAtOnce: atOnce, allowRemovedApis = false, prepare = false } = options;
  await changeCluster(options, {
    command: 'upgrade',
    // The decision opens those of the new versions.
    bundle: false,
    direct: options.clients && !options.dryRun,
    decide: async (session) =>
      decideUpgrade(session, {
        wanted,
        statesVersion: await statesVersion(options),
        drainSeconds,
        atOnce,
        allowRemovedApis,
        prepare,
        run: 'first',
      }),
    present: ({ cluster, outcome }) => {
      const goal = outcome.path.at(-1);
      if (goal === undefined) return { question: '', ...(options.clients && { watch: removeLeftClients }) };
      if (prepare) return { question: `Prepare ${cluster.name} for ${goal}?` };
      return {
        ...withClients(cluster, options, report),
        explanation: upgradeText(cluster, outcome),
        question: `Upgrade ${cluster.name} to ${goal}?`,
        shows: 'explanation',
      };
    },
    report: async ({ cluster, outcome: { from, path } }, { changed, seconds }, { logFile: log }) => {
      const run = { changed, seconds, log, next: path.slice(1) };
      if (path.length === 0) return report.completed(await complete(options, cluster, { ...run, done: 'runs' }));
      if (!prepare) return report.completed(await complete(options, cluster, { ...run, done: 'upgraded to' }));
      const notes = [`the checks have passed, and the hosts have what they need. To begin: trivet upgrade ${path.at(-1)}`];
      return report.completed({ ...run, cluster: cluster.name, version: from, done: 'still runs', next: path, notes });
    },
  });
}

async function rollback(options: UpgradeOptions, report: UpgradeReport): Promise<void> {
  await changeCluster(options, {
    command: 'upgrade',
    bundle: false,
    direct: options.clients && !options.dryRun,
    decide: (session) => decideRollback(session, { drainSeconds: options.drainTimeout, atOnce: options.workersAtOnce }),
    present: ({ cluster, outcome }) => ({
      ...withClients(cluster, options, report),
      explanation: upgradeText(cluster, outcome),
      question: `Take ${cluster.name} back to ${cluster.kubernetes.version}?`,
      shows: 'explanation',
    }),
    report: async ({ cluster }, { changed, seconds }, { logFile }) =>
      report.completed(await complete(options, cluster, { changed, seconds, log: logFile, done: 'went back to', next: [] })),
  });
}

async function complete(
  options: RunOptions,
  cluster: Cluster,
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
