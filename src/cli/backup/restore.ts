/** Implements trivet restore: shows the backup and what is lost, asks, and rebuilds etcd on all control-plane nodes. */

import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Cluster } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { decideAbandon } from '../../operations/restore/abandon.ts';
import type { AfterRestore } from '../../operations/restore/after-restore.ts';
import { decideDeleteOldData, decideRestore, type RestoreOutcome, type RestoreWish } from '../../operations/restore/decide.ts';
import { fetchedDirectory } from '../../operations/restore/known-backups.ts';
import { keptData, lossText, restoreText } from '../../operations/restore/restore-text.ts';
import { refuseWithoutStorage, type StorageWish, storageWish } from '../../operations/restore/stored-source.ts';
import { upChange } from '../actions/up.ts';
import { changeCluster, type Presentation, type Report, type RunOptions, type Shown } from '../change-cluster.ts';
import { isForPrograms, printWarning } from '../print-result.ts';
import { withRestoredAccess } from '../security/access.ts';
import { withDecrypted } from './decrypted-copy.ts';
import { recoverClusterFile } from './recover-cluster-file.ts';
import { momentFlag, noStorage, type StorageFlags, specWithStorage, withStorageOr } from './with-storage.ts';

export interface RestoreOptions extends RunOptions, StorageFlags {
  readonly at?: string;
  readonly withoutStorage?: boolean;
  readonly lost?: readonly string[];
  readonly discardChanges?: boolean;
  readonly deleteOldData?: boolean;
  readonly abandon?: boolean;
}

/** `name`: of a backup, or the path of its file; undefined: the newest one. New hosts join by `up` afterwards. */
export async function restore(name: string | undefined, options: RestoreOptions): Promise<void> {
  if (options.abandon && (name ?? options.at ?? options.deleteOldData ?? options.discardChanges) !== undefined)
    throw new Failure('USAGE', '--abandon restores nothing, and deletes no old data', { remedy: 'run trivet restore --abandon alone' });
  if (options.abandon) return abandon(options);
  if (options.deleteOldData) return forgetData(options);
  if (name?.includes('://')) return restore(undefined, { ...options, storage: name });
  if (options.at !== undefined && (name !== undefined || options.withoutStorage)) {
    throw new Failure('USAGE', `--at reads the archive, and cannot be combined with ${name ?? '--without-storage'}`, {
      remedy: 'leave out one of them',
    });
  }
  const source = name !== undefined && existsSync(name) ? resolve(name) : undefined;
  if (options.withoutStorage || source !== undefined)
    return withDecrypted(name, options, (file) => restoreFrom(file, { ...options, source }));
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

async function restoreFrom(
  name: string | undefined,
  options: RestoreOptions & Pick<RestoreWish, 'source'>,
  storage?: StorageWish,
): Promise<void> {
  const { lost = [], discardChanges = false, source } = options;
  // A fetched backup has the keys of the cluster. It stays only while a restore is unfinished.
  let fetched: string | undefined;
  let isNeeded = false;
  let isRestored = false;
  const starts = () => {
    isNeeded ||= !isRestored;
  };
  const up = upChange(options);
  await changeCluster<RestoreOutcome | AfterRestore>(
    { ...options, starts },
    {
      command: 'restore',
      bundle: false,
      decide: (session) => {
        if (fetched === undefined) isNeeded = existsSync(fetchedDirectory(session.cluster.name));
        fetched = fetchedDirectory(session.cluster.name);
        return decideRestore(session, { name, source, lost, discardChanges, storage });
      },
      present: ({ outcome, ...run }) => {
        if (outcome.kind === 'restore') return present(run.cluster, outcome);
        if (outcome.kind !== 'refresh') return up.present({ ...run, outcome });
        return { explanation: 'The cluster file or the nodes have changed since the backup: applying the file again.\n', question: '' };
      },
      report: async ({ outcome, ...run }, result, session) => {
        const { cluster } = run;
        const refreshed = { text: `${cluster.name}: the objects of trivet follow the cluster file again\n`, json: {} };
        if (outcome.kind === 'refresh') return isForPrograms(options.output) ? undefined : refreshed;
        if (outcome.kind !== 'restore') return up.report({ ...run, outcome }, result, session);
        [isRestored, isNeeded] = [true, false];
        return withRestoredAccess(report({ ...run, outcome }, result.seconds, session.logFile), { ...session, cluster });
      },
    },
  ).finally(() => (fetched === undefined || isNeeded ? undefined : rm(fetched, { recursive: true, force: true })));
}

function present(cluster: Cluster, { restoring, warning, ...outcome }: RestoreOutcome): Presentation {
  const { manifest } = restoring.backup;
  const { fromDisk } = outcome.decision;
  return {
    explanation: `${restoreText({ ...outcome, cluster, manifest, now: Date.now() })}${warning}`,
    question: `Restore ${cluster.name} ${fromDisk === undefined ? `to its state of ${manifest.at}` : `from the disk of ${fromDisk}`}?`,
    shows: 'explanation',
  };
}

function report(
  { cluster, outcome: { decision, restoring, objects, offers } }: Shown<RestoreOutcome>,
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

async function abandon(options: RestoreOptions): Promise<void> {
  await changeCluster(options, {
    command: 'restore',
    bundle: false,
    decide: (session) => decideAbandon(session, undefined),
    present: ({ cluster, outcome }) => ({ question: `Give up the restore of ${outcome}, and keep the present data of ${cluster.name}?` }),
    report: async ({ cluster, outcome }) => {
      await rm(fetchedDirectory(cluster.name), { recursive: true, force: true });
      return {
        text: `${cluster.name}: gave up the restore of ${outcome}; it keeps its present data\n`,
        json: { cluster: cluster.name, abandoned: outcome },
      };
    },
  });
}
