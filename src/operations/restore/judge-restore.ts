/** Decides whether and how a backup can be restored. Pure. */

import type { BackupManifest } from '../../components/backup/backup-manifest.ts';
import { timeOf, timeStamp } from '../../components/backup/backup-paths.ts';
import type { StaticMembers } from '../../components/backup/restore-program.ts';
import { longestRestoreMs, type PastRestore, type RestoreRecord } from '../../components/backup/restore-record.ts';
import { type Cluster, masters, nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { majority } from '../../model/quorum.ts';
import { refuseLateWrites } from './late-writes.ts';
import { refuseAdopted } from './refuse-adopted.ts';
import { refuseFullDisks, refuseNewerVersion, refuseOtherCluster, refuseUnfitBackup } from './refuse-backup.ts';
import {
  refuseHalfInstalled,
  refuseLoss,
  refuseLostEtcd,
  refuseOldQuorum,
  refuseUnknownLosses,
  refuseUnlisted,
  refuseUnreachable,
  refuseWithoutMember,
} from './refuse-hosts.ts';
import type { RestoreRequest } from './restore-request.ts';
import { type HostFacts, historyOf, type RestoreSurvey } from './survey-restore.ts';
import { newestDisk, sameDisk } from './surviving-disks.ts';

export interface RestoreDecision {
  /** One for each disk that the restore would leave nearly full. */
  readonly diskWarnings?: readonly string[];
  /** existing: onto installed control-plane nodes. new: no control-plane node is installed. */
  readonly onto: 'existing' | 'new';
  readonly members: readonly Host[];
  readonly staticMembers?: StaticMembers;
  readonly hosts: readonly Host[];
  readonly unreachable: readonly Host[];
  /** All control-plane nodes of an external etcd are new: it keeps its data, and they need only the keys of the backup. */
  readonly keepsData: boolean;
  /** Names of the nodes that are new or lost, whose old Node objects are deleted. */
  readonly forgotten: readonly string[];
  /** Names of the nodes and members that `up` joins afterwards. */
  readonly joining: readonly string[];
  /** The newest revision that a host knows. */
  readonly newestRevision: number | undefined;
  /** As in RestoreState, of all hosts. */
  readonly history?: readonly PastRestore[];
  /** The host whose disk holds exactly the state that is restored, while no other one holds a newer state. */
  readonly fromDisk?: string | undefined;
}

/** Throws a Failure with the way out if the restore must not start. */
export function judgeRestore(request: RestoreRequest): RestoreDecision {
  const { survey, unfinished, lost } = request;
  const { cluster, hosts } = survey;
  refuseOtherCluster(request);
  refuseUnknownLosses(request);
  refuseUnlisted(request);
  refuseAdopted(request);
  const installed = masters(cluster).filter((host) => hosts.get(host)?.kubernetes.completed === true);
  const unreachable = cluster.hosts.filter((host) => hosts.get(host) === undefined);
  refuseOldQuorum(request, unreachable);
  refuseHalfInstalled(request);
  const onto = installed.length > 0 ? 'existing' : 'new';
  if (onto === 'new') {
    refuseUnreachable(unreachable);
    refuseUnfitBackup(request);
  } else {
    refuseWithoutMember(request);
    refuseNewerVersion(request);
  }
  const newestRevision = newest([
    ...[...hosts.values()].map((facts) => facts?.etcd.revision),
    newestDisk(request.disks, request.backup)?.state.revision,
  ]);
  const keepsData = onto === 'new' && cluster.etcd.name === 'hosted';
  if (keepsData) refuseLostEtcd(request, newestRevision);
  else if (unfinished === undefined) refuseLoss(request, newestRevision);
  else refuseLateWrites(request);
  const members =
    unfinished === undefined ? membersOf(request, installed) : cluster.hosts.filter(({ name }) => unfinished.members.includes(name));
  const founding = keepsData ? firstMaster(request) : members;
  const changed = onto === 'new' ? founding : [...new Set([...members, ...installed])];
  const diskWarnings = unfinished === undefined ? refuseFullDisks(request, changed) : [];
  const others = cluster.hosts.filter((host) => !founding.includes(host));
  const names = (wanted: (facts: HostFacts | undefined, host: Host) => boolean) =>
    others.filter((host) => wanted(hosts.get(host), host)).map(({ name }) => name);
  const isNode = (host: Host) => nodes(cluster).includes(host);
  return {
    diskWarnings,
    onto,
    members,
    staticMembers: staticMembersOf(survey),
    hosts: cluster.hosts.filter((host) => changed.includes(host) && !unreachable.includes(host)),
    unreachable,
    keepsData,
    forgotten: names((facts, host) => isNode(host) && (lost.includes(host.name) || facts?.kubernetes.begun === false)),
    joining: names((facts, host) => (isNode(host) && facts?.kubernetes.completed === false) || lacksMember(cluster, host, facts)),
    // The restored data of an interrupted run are no lost changes.
    newestRevision: unfinished && (newestRevision ?? 0) >= (timeOf(unfinished.id) ?? 0) ? undefined : newestRevision,
    history: historyOf(survey),
    fromDisk: (newestRevision ?? 0) <= request.backup.revision ? sameDisk(request.disks, request.backup) : undefined,
  };
}

/**
 * The restore to continue: it has replaced the data of some hosts, and a quorum of its members can be reached. Before that, a restore starts
 * from the beginning, which loses nothing. An older record was forgotten: someone repaired the cluster by hand. So it was if a host has
 * joined the restored etcd since: to continue would replace the data of its new member.
 */
export function unfinishedRestore(
  { cluster, hosts }: RestoreSurvey,
  backup: string | undefined,
  now = Date.now(),
): RestoreRecord | undefined {
  const facts = [...hosts].flatMap(([host, seen]) =>
    seen === undefined ? [] : [{ name: host.name, ...seen.restore, revision: seen.etcd.revision ?? 0 }],
  );
  // Restored data begin at the time of the restore. The hosts of an external etcd report the revision of any member.
  const hasJoined = (id: string, { restored, revision }: (typeof facts)[number]) =>
    cluster.etcd.name === 'stacked' && restored !== id && revision >= (timeOf(id) ?? 0);
  return facts
    .flatMap(({ record }) => record ?? [])
    .find(
      ({ id, backup: of, members }) =>
        (backup === undefined || backup === of) &&
        now - (timeOf(id) ?? 0) < longestRestoreMs &&
        facts.some(({ restored }) => restored === id) &&
        !facts.some((one) => members.includes(one.name) && hasJoined(id, one)) &&
        facts.filter(({ name }) => members.includes(name)).length >= Math.min(members.length, majority(members.length)),
    );
}

/** More than etcd writes between a backup, which may be all that is left, and the loss of the data. */
const marginMs = 24 * 3_600_000;

/**
 * The id of a new restore is also etcd's next revision, in milliseconds since 1970. Revisions must never decrease: clients would wait for one
 * that they have seen already, and backups would be refused. With fewer than 1000 writes a second on average, the time is larger than all
 * earlier ones, unless the clock of this computer or of an earlier operator was wrong.
 */
export function restoreId({ hosts }: RestoreSurvey, { revision, storedRevision = revision }: BackupManifest, now: number): string {
  const known = [...hosts.values()].flatMap((facts) =>
    facts === undefined
      ? []
      : [facts.etcd.revision, timeOf(facts.restore.restored ?? ''), ...facts.backups.map(({ manifest }) => manifest?.revision)],
  );
  const latest = Math.max(storedRevision, ...known.map((one) => one ?? 0));
  return timeStamp(new Date(latest < now - 1000 ? now : latest + marginMs));
}

/**
 * Identifies what the operator agreed to lose. Differs once another operator has repaired, restored or changed the cluster, which begins with
 * a backup. Ignores etcd's revision and the timer's backups, which change in a cluster that works. An `unfinished` restore has replaced data
 * already, and its hosts change by themselves as etcd and the apiservers start: only its id counts.
 */
export function stateOfSurvey({ hosts, hasQuorum }: RestoreSurvey, unfinished?: RestoreRecord): string {
  if (unfinished !== undefined) return `restore ${unfinished.id}`;
  const states = [...hosts].map(([{ name }, facts]) => {
    if (facts === undefined) return { name };
    const { etcd: _, disks: __, backups, ...lasting } = facts;
    return { name, ...lasting, backup: backups.findLast(({ manifest }) => manifest?.reason !== 'timer')?.name };
  });
  return JSON.stringify({ hasQuorum, states });
}

function membersOf(request: RestoreRequest, installed: readonly Host[]): readonly Host[] {
  const { cluster, hosts } = request.survey;
  if (installed.length === 0) return cluster.etcd.name === 'hosted' ? [] : firstMaster(request);
  if (cluster.etcd.name === 'hosted') return cluster.hosts.filter((host) => hosts.get(host)?.hasMemberConfig === true);
  return installed;
}

export function staticMembersOf({ hosts }: RestoreSurvey): StaticMembers {
  return new Map([...hosts].flatMap(([{ name }, facts]) => (facts?.manifest?.kind === 'member' ? [[name, facts.manifest.member]] : [])));
}

/** As `up` chooses it: an interrupted installation continues. */
function firstMaster({ survey: { cluster, hosts } }: RestoreRequest): readonly Host[] {
  const control = masters(cluster);
  return [control.find((host) => hosts.get(host)?.kubernetes.begun === true) ?? control[0]].filter((host) => host !== undefined);
}

/** A host of an external etcd that is new or was reinstalled. */
function lacksMember(cluster: Cluster, host: Host, facts: HostFacts | undefined): boolean {
  return cluster.etcd.name === 'hosted' && host.roles.includes('etcd') && facts?.hasMemberConfig === false;
}

function newest(revisions: readonly (number | undefined)[]): number | undefined {
  const known = revisions.filter((revision) => revision !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}
