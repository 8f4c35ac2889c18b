/** Implements trivet restore: choose a backup, show what is lost, ask, rebuild etcd on all control-plane nodes. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { backupSuffix, snapshotDirectory } from '../../components/backup/backup-paths.ts';
import { type LostObjects, noObjects } from '../../components/backup/lost-objects.ts';
import { type LocalBackup, readBackup } from '../../components/backup/read-backup.ts';
import { dataDirectory } from '../../components/backup/restore-program.ts';
import type { Restore } from '../../components/backup/restore-steps.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { refuseUnreachableCluster } from '../../operations/refuse-unreachable-cluster.ts';
import { refuseOtherHosts } from '../../operations/refuse-wrong-file.ts';
import { judgeRestore, type RestoreDecision, restoreId, stateOfSurvey, unfinishedRestore } from '../../operations/restore/judge-restore.ts';
import { lossSince } from '../../operations/restore/loss-since.ts';
import { type RestoreSurvey, surveyRestore } from '../../operations/restore/survey-restore.ts';
import { unreadableSecrets } from '../../operations/restore/unreadable-secrets.ts';
import { deleteOldData, restoreMembers, restoreOntoNewHosts } from '../../operations/restore.ts';
import { stateOf } from '../../operations/skipped-hosts.ts';
import { up } from '../actions/up.ts';
import { bindCluster } from '../bind-cluster.ts';
import { changeCluster, type Prepared, type RunOptions } from '../change-cluster.ts';
import { readClusterSpec } from '../cluster-options.ts';
import { readControlPlaneFiles } from '../control-plane-files.ts';
import { runPreflight } from '../run-preflight.ts';
import type { Session } from '../with-cluster.ts';
import { refuseUserEtcd } from './backup-now.ts';
import { chooseBackup, knownBackups, localBackupDirectory } from './known-backups.ts';
import { keptData, lossText, restoreText } from './restore-text.ts';

export interface RestoreOptions extends RunOptions {
  readonly lost?: readonly string[];
  readonly discardChanges?: boolean;
  readonly deleteOldData?: boolean;
}

/** `name`: of a backup, or the path of its file; undefined: the newest one. New hosts join by `up` afterwards. */
export async function restore(name: string | undefined, options: RestoreOptions): Promise<void> {
  if (options.deleteOldData) return forgetData(options);
  let chosen: Choice | undefined;
  await changeCluster(options, {
    command: 'restore',
    bundle: false,
    prepare: async (session) => {
      chosen = await choose(name, options, session);
      return prepare(chosen, options, session);
    },
    report: ({ cluster }, { seconds }, { logFile }) => report(cluster, chosen, seconds, logFile),
  });
  const { onto, joining = [] } = chosen?.decision ?? {};
  if (!options.dryRun && onto === 'existing' && joining.length > 0) await up(options);
}

interface Choice {
  readonly restoring: Restore;
  readonly decision: RestoreDecision;
  readonly unfinished: ReturnType<typeof unfinishedRestore>;
  readonly agreedState: string;
  readonly objects: LostObjects;
}

async function choose(name: string | undefined, options: RestoreOptions, session: Session): Promise<Choice> {
  const { connect, emit, signal } = session;
  refuseUserEtcd(session.cluster.etcd.name);
  const file = name !== undefined && existsSync(name) ? await readBackup(name) : undefined;
  const wanted = file?.manifest.name ?? name;
  emit({ kind: 'progress', task: 'survey', message: 'reading the state of all hosts', usualSeconds: 2 });
  const read = factReader({ connect, signal, mode: 'apply' });
  const survey = await surveyRestore(session.cluster, read);
  if ([...survey.hosts.values()].every((facts) => facts === undefined)) await refuseUnreachableCluster(session.cluster, read);
  const unfinished = unfinishedRestore(survey, wanted);
  const { backup, stored } =
    file === undefined ? await findBackup(session, survey, wanted ?? unfinished?.backup) : { backup: file, stored: [] };
  const decision = judgeRestore({
    survey,
    backup: backup.manifest,
    content: backup,
    named: name !== undefined,
    lost: options.lost ?? [],
    discardChanges: options.discardChanges ?? false,
    unfinished,
  });
  const found = await lossSince(backup.manifest, unfinished, survey, read);
  const loss = decision.keepsData ? { ...found, objects: noObjects } : found;
  return {
    restoring: { ...decision, id: unfinished?.id ?? restoreId(survey, backup.manifest, Date.now()), backup, stored, ...loss },
    decision,
    unfinished,
    agreedState: stateOfSurvey(survey, unfinished),
    objects: loss.objects,
  };
}

async function prepare(
  { restoring, decision, unfinished, agreedState, objects }: Choice,
  options: RestoreOptions,
  session: Session,
): Promise<Prepared> {
  const { manifest } = restoring.backup;
  // On existing hosts a restore needs none of these files, and must work without them.
  const controlPlaneFiles = await readControlPlaneFiles(session.cluster).catch(() => []);
  const warning = unreadableSecrets({ ...session.cluster, controlPlaneFiles }, restoring.backup, decision);
  const shown = {
    explanation: `${restoreText({ cluster: session.cluster, manifest, decision, unfinished, now: Date.now(), objects })}${warning}`,
    question: `Restore ${session.cluster.name} to its state of ${manifest.at}?`,
    shows: 'explanation',
    agreedState,
  } as const;
  if (decision.onto === 'existing') {
    const { unreachable } = decision;
    const cluster: Cluster = unreachable.length === 0 ? session.cluster : { ...session.cluster, skipped: unreachable };
    const lockOn = masters(cluster).filter((host) => options.lost?.includes(host.name) !== true);
    return { ...shown, operation: restoreMembers(restoring), cluster, lockOn };
  }
  // New hosts need the bundle, which a restore onto existing ones does not wait for.
  const bound = await bindCluster(await readClusterSpec(options, () => undefined), session.emit, { plans: true });
  const cluster: Cluster = { ...bound, hosts: session.cluster.hosts };
  const operation = restoreOntoNewHosts(restoring);
  if (unfinished === undefined) await runPreflight({ ...session, cluster }, operation);
  return { ...shown, operation, cluster };
}

/** Returns the backup on this computer, after downloading it if necessary, and the hosts that have it too. */
async function findBackup(
  { cluster, connect, signal, emit }: Session,
  { hosts }: RestoreSurvey,
  name: string | undefined,
): Promise<{ readonly backup: LocalBackup; readonly stored: readonly Host[] }> {
  const directory = localBackupDirectory(cluster.name);
  const onHosts = new Map([...hosts].flatMap(([host, facts]) => (facts === undefined ? [] : [[host, facts.backups] as const])));
  const authorities = new Set([...hosts.values()].flatMap((facts) => facts?.traces.caSha256 ?? []));
  const chosen = chooseBackup(await knownBackups(onHosts, directory), name, authorities);
  const [from] = chosen.hosts;
  const path = chosen.path ?? join(directory, `${chosen.name}${backupSuffix}`);
  if (chosen.path === undefined && from !== undefined) {
    emit({ kind: 'progress', task: 'download', message: `downloading ${chosen.name} from ${from.name}`, usualSeconds: 2 });
    await (await connect(from, signal)).download(`${snapshotDirectory}/${chosen.name}${backupSuffix}`, path, { signal });
  }
  return { backup: await readBackup(path), stored: chosen.hosts };
}

function report(cluster: Cluster, choice: Choice | undefined, seconds: number, log: string) {
  if (choice === undefined) return { text: '', json: {} };
  const { decision, restoring, objects } = choice;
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
    prepare: async (session) => {
      const read = factReader({ ...session, mode: 'apply' });
      const members = session.cluster.hosts.filter((host) => dataDirectory(session.cluster, host) !== undefined);
      const states = await Promise.all(members.map((host) => stateOf(host, read)));
      // A restore with dead hosts may need the space.
      const cluster = { ...session.cluster, skipped: members.filter((_, index) => states[index] === 'unreachable') };
      await refuseOtherHosts(cluster, reachableHosts(cluster, members), read);
      const question = `Delete the data that earlier restores of ${cluster.name} have replaced?`;
      return { operation: deleteOldData, cluster, question, whyEmpty: 'there are no old data' };
    },
    report: ({ cluster }, { changed }) => ({
      text: `${cluster.name}: ${changed === 0 ? 'there were no old data' : `deleted the old data on ${changed} hosts`}\n`,
      json: { cluster: cluster.name, changed },
    }),
  });
}
