/** Decides what `trivet restore` does: which backup, onto which hosts, and what is lost. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { backupSuffix, snapshotDirectory } from '../../components/backup/backup-paths.ts';
import { type LostObjects, noObjects } from '../../components/backup/lost-objects.ts';
import { type LocalBackup, readBackup } from '../../components/backup/read-backup.ts';
import { dataDirectory } from '../../components/backup/restore-program.ts';
import type { RestoreRecord } from '../../components/backup/restore-record.ts';
import type { Restore } from '../../components/backup/restore-steps.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { refuseUserEtcd } from '../backup.ts';
import type { Site } from '../decision.ts';
import { type Exemptions, everyCheck, type Guarded, guarded } from '../guard.ts';
import { runPreflight } from '../preflight/run-preflight.ts';
import { refuseUnreachableCluster } from '../refuse-unreachable-cluster.ts';
import { deleteOldData, restoreMembers, restoreOntoNewHosts } from '../restore.ts';
import { stateOf } from '../skipped-hosts.ts';
import { judgeRestore, type RestoreDecision, restoreId, stateOfSurvey, unfinishedRestore } from './judge-restore.ts';
import { chooseBackup, knownBackups, localBackupDirectory } from './known-backups.ts';
import { lossSince } from './loss-since.ts';
import { type RestoreSurvey, surveyRestore } from './survey-restore.ts';
import { unreadableSecrets } from './unreadable-secrets.ts';

export interface RestoreWish {
  /** Of a backup, or the path of its file; undefined: the newest one. */
  readonly name: string | undefined;
  /** Names of the hosts that are gone for good. */
  readonly lost: readonly string[];
  readonly discardChanges: boolean;
}

export interface RestoreOutcome {
  readonly restoring: Restore;
  readonly decision: RestoreDecision;
  /** The earlier run that continues. */
  readonly unfinished: RestoreRecord | undefined;
  readonly objects: LostObjects;
  /** Empty, or lines about Secrets that the cluster could not read afterwards. */
  readonly warning: string;
}

export const decideRestore = guarded(async (site, wish: RestoreWish): Promise<Guarded<RestoreOutcome>> => {
  const { agreedState, ...choice } = await choose(site, wish);
  const { restoring, decision, unfinished } = choice;
  // On existing hosts a restore needs none of these files, and must work without them.
  const controlPlaneFiles = await site.files.controlPlaneFiles(site.cluster).catch(() => []);
  const outcome = { ...choice, warning: unreadableSecrets({ ...site.cluster, controlPlaneFiles }, restoring.backup, decision) };
  if (decision.onto === 'existing') {
    const { unreachable } = decision;
    const cluster: Cluster = unreachable.length === 0 ? site.cluster : { ...site.cluster, skipped: unreachable };
    const lockOn = masters(cluster).filter((host) => !wish.lost.includes(host.name));
    return { operation: restoreMembers(restoring), cluster, lockOn, agreedState, outcome, exempt: ontoExisting };
  }
  // New hosts need the bundle, which a restore onto existing ones does not wait for.
  const cluster: Cluster = { ...(await site.files.bind(await site.files.spec())), hosts: site.cluster.hosts };
  const operation = restoreOntoNewHosts(restoring);
  if (unfinished === undefined) await runPreflight({ ...site, cluster }, operation);
  return { operation, cluster, agreedState, outcome, exempt: everyCheck('the hosts are new') };
});

export const decideDeleteOldData = guarded(async (site, _: undefined, read): Promise<Guarded<undefined>> => {
  const members = site.cluster.hosts.filter((host) => dataDirectory(site.cluster, host) !== undefined);
  const states = await Promise.all(members.map((host) => stateOf(host, read)));
  // A restore with dead hosts may need the space.
  const cluster = { ...site.cluster, skipped: members.filter((_, index) => states[index] === 'unreachable') };
  return { operation: deleteOldData, cluster, outcome: undefined, exempt: everyCheck('only directories of earlier restores are deleted') };
});

const ontoExisting: Exemptions = {
  authority: 'judgeRestore() compares the CA of each host with that of the backup',
  version: 'judgeRestore() compares the version on the hosts with that of the backup',
  members: 'judgeRestore() checks them without the API, which may be down',
  settings: 'a restore applies none',
  move: 'data can be lost during a move too',
  upgrade: 'data can be lost during an upgrade too',
};

async function choose(
  site: Site,
  { name, lost, discardChanges }: RestoreWish,
): Promise<Omit<RestoreOutcome, 'warning'> & { readonly agreedState: string }> {
  const { connect, emit, signal } = site;
  refuseUserEtcd(site.cluster.etcd.name);
  const file = name !== undefined && existsSync(name) ? await readBackup(name) : undefined;
  const wanted = file?.manifest.name ?? name;
  emit({ kind: 'progress', task: 'survey', message: 'reading the state of all hosts', usualSeconds: 2 });
  const read = factReader({ connect, signal, mode: 'apply' });
  const survey = await surveyRestore(site.cluster, read);
  if ([...survey.hosts.values()].every((facts) => facts === undefined)) await refuseUnreachableCluster(site.cluster, read);
  const unfinished = unfinishedRestore(survey, wanted);
  const { backup, stored } =
    file === undefined ? await findBackup(site, survey, wanted ?? unfinished?.backup) : { backup: file, stored: [] };
  const decision = judgeRestore({
    survey,
    backup: backup.manifest,
    content: backup,
    named: name !== undefined,
    lost,
    discardChanges,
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

/** Returns the backup on this computer, after downloading it if necessary, and the hosts that have it too. */
async function findBackup(
  { cluster, connect, signal, emit }: Site,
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
