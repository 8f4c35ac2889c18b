/** Implements trivet restore: shows the backup and what is lost, asks, and rebuilds etcd on all control-plane nodes. */

import type { Decision } from '../../operations/decision.ts';
import { decideDeleteOldData, decideRestore, type RestoreOutcome } from '../../operations/restore/decide.ts';
import { up } from '../actions/up.ts';
import { changeCluster, type Report, type RunOptions } from '../change-cluster.ts';
import { keptData, lossText, restoreText } from './restore-text.ts';

export interface RestoreOptions extends RunOptions {
  readonly lost?: readonly string[];
  readonly discardChanges?: boolean;
  readonly deleteOldData?: boolean;
}

/** `name`: of a backup, or the path of its file; undefined: the newest one. New hosts join by `up` afterwards. */
export async function restore(name: string | undefined, options: RestoreOptions): Promise<void> {
  if (options.deleteOldData) return forgetData(options);
  const { lost = [], discardChanges = false } = options;
  const { decision } = await changeCluster(options, {
    command: 'restore',
    bundle: false,
    decide: (session) => decideRestore(session, { name, lost, discardChanges }),
    present: ({ cluster, outcome: { restoring, warning, ...outcome } }) => {
      const { manifest } = restoring.backup;
      const { fromDisk } = outcome.decision;
      return {
        explanation: `${restoreText({ ...outcome, cluster, manifest, now: Date.now() })}${warning}`,
        question: `Restore ${cluster.name} ${fromDisk === undefined ? `to its state of ${manifest.at}` : `from the disk of ${fromDisk}`}?`,
        shows: 'explanation',
      };
    },
    report: (decided, { seconds }, { logFile }) => report(decided, seconds, logFile),
  });
  if (!options.dryRun && decision.onto === 'existing' && decision.joining.length > 0) await up(options);
}

function report({ cluster, outcome: { decision, restoring, objects } }: Decision<RestoreOutcome>, seconds: number, log: string): Report {
  const { manifest } = restoring.backup;
  const lost = lossText(manifest, decision);
  const kept = decision.onto === 'new' ? '' : `  kept the replaced data in ${keptData(cluster, decision)}\n`;
  return {
    text: `${cluster.name}: restored from ${manifest.name} in ${seconds.toFixed(1)} s\n  lost ${lost}\n${kept}`,
    json: { cluster: cluster.name, backup: manifest.name, at: manifest.at, lost, ...objects, joining: decision.joining, seconds, log },
  };
}

async function forgetData(options: RestoreOptions): Promise<void> {
  await changeCluster(options, {
    command: 'restore',
    bundle: false,
    decide: (session) => decideDeleteOldData(session, undefined),
    present: ({ cluster }) => ({
      question: `Delete the data that earlier restores of ${cluster.name} have replaced?`,
      whyEmpty: 'there are no old data',
    }),
    report: ({ cluster }, { changed }) => ({
      text: `${cluster.name}: ${changed === 0 ? 'there were no old data' : `deleted the old data on ${changed} hosts`}\n`,
      json: { cluster: cluster.name, changed },
    }),
  });
}
