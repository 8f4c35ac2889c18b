/** Implements trivet restore: shows the backup and what is lost, asks, and rebuilds etcd on all control-plane nodes. */

import { existsSync } from 'node:fs';
import { Failure } from '../../model/failure.ts';
import type { Decision } from '../../operations/decision.ts';
import { decideDeleteOldData, decideRestore, type RestoreOutcome } from '../../operations/restore/decide.ts';
import { refuseWithoutStorage, type StorageWish, storageWish } from '../../operations/restore/stored-source.ts';
import { up } from '../actions/up.ts';
import { changeCluster, type Report, type RunOptions } from '../change-cluster.ts';
import { printWarning } from '../print-result.ts';
import { withRestoredAccess } from '../security/access.ts';
import { withDecrypted } from './decrypted-copy.ts';
import { recoverClusterFile } from './recover-cluster-file.ts';
import { keptData, lossText, restoreText } from './restore-text.ts';
import { momentFlag, noStorage, type StorageFlags, specWithStorage, withStorageOr } from './with-storage.ts';

export interface RestoreOptions extends RunOptions, StorageFlags {
  readonly at?: string;
  readonly withoutStorage?: boolean;
  readonly lost?: readonly string[];
  readonly discardChanges?: boolean;
  readonly deleteOldData?: boolean;
}

/** `name`: of a backup, or the path of its file; undefined: the newest one. New hosts join by `up` afterwards. */
export async function restore(name: string | undefined, options: RestoreOptions): Promise<void> {
  if (options.deleteOldData) return forgetData(options);
  if (name?.includes('://')) return restore(undefined, { ...options, storage: name });
  if (options.at !== undefined && (name !== undefined || options.withoutStorage)) {
    throw new Failure('USAGE', `--at reads the archive, and cannot be combined with ${name ?? '--without-storage'}`, {
      remedy: 'leave out one of them',
    });
  }
  if (options.withoutStorage || existsSync(name ?? '')) return withDecrypted(name, options, (file) => restoreFrom(file, options));
  if (options.storage !== undefined && (options.file ?? options.master) === undefined && !existsSync('cluster.yaml')) {
    return restore(name, { ...options, file: await recoverClusterFile(options) });
  }
  const spec = await specWithStorage(options);
  const at = momentFlag(options.at);
  if (spec === undefined && options.at !== undefined) throw noStorage();
  if (spec === undefined) return restoreFrom(name, options);
  await withStorageOr(
    { ...options, backupsSuffice: name !== undefined },
    spec,
    async (archive) => {
      await restoreFrom(name, options, storageWish(archive, name, at));
    },
    (error) => {
      refuseWithoutStorage(error, name, at);
      printWarning(error.message);
      return restoreFrom(name, options);
    },
  );
}

async function restoreFrom(name: string | undefined, options: RestoreOptions, storage?: StorageWish): Promise<void> {
  const { lost = [], discardChanges = false } = options;
  const { decision } = await changeCluster(options, {
    command: 'restore',
    bundle: false,
    decide: (session) => decideRestore(session, { name, lost, discardChanges, storage }),
    present: ({ cluster, outcome: { restoring, warning, ...outcome } }) => {
      const { manifest } = restoring.backup;
      const { fromDisk } = outcome.decision;
      return {
        explanation: `${restoreText({ ...outcome, cluster, manifest, now: Date.now() })}${warning}`,
        question: `Restore ${cluster.name} ${fromDisk === undefined ? `to its state of ${manifest.at}` : `from the disk of ${fromDisk}`}?`,
        shows: 'explanation',
      };
    },
    report: (decided, { seconds }, session) =>
      withRestoredAccess(report(decided, seconds, session.logFile), { ...session, cluster: decided.cluster }),
  });
  if (!options.dryRun && decision.onto === 'existing' && decision.joining.length > 0) await up(options);
}

function report(
  { cluster, outcome: { decision, restoring, objects, offers } }: Decision<RestoreOutcome>,
  seconds: number,
  log: string,
): Report {
  const { manifest } = restoring.backup;
  const lost = lossText(manifest, decision);
  const kept = decision.onto === 'new' ? '' : `  kept the replaced data in ${keptData(cluster, decision)}\n`;
  return {
    text: `${cluster.name}: restored from ${manifest.name} in ${seconds.toFixed(1)} s\n  lost ${lost}\n${kept}`,
    json: {
      cluster: cluster.name,
      backup: manifest.name,
      at: manifest.at,
      revision: manifest.revision,
      sources: offers,
      lost,
      ...objects,
      joining: decision.joining,
      seconds,
      log,
    },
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
