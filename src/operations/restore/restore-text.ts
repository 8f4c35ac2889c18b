/** What a restore means, shown before the question: the backup, what is lost, and what happens to the hosts. */

import type { BackupManifest } from '../../components/backup/backup-manifest.ts';
import { timeOf } from '../../components/backup/backup-paths.ts';
import type { LostObjects } from '../../components/backup/lost-objects.ts';
import { dataDirectory } from '../../components/backup/restore-program.ts';
import type { RestoreRecord } from '../../components/backup/restore-record.ts';
import type { Cluster } from '../../model/cluster.ts';
import { age, alignColumns, listed } from '../../model/text.ts';
import type { RestoreDecision } from './judge-restore.ts';
import { changesSince } from './refuse-hosts.ts';
import { list, type Offer } from './restore-request.ts';

export interface RestoreTextInput {
  readonly cluster: Cluster;
  readonly manifest: BackupManifest;
  readonly decision: RestoreDecision;
  /** The earlier run that continues. */
  readonly unfinished: RestoreRecord | undefined;
  readonly now: number;
  readonly offers?: readonly Offer[];
  /** What was created or changed since the backup, as far as a member of etcd still knows it. */
  readonly objects: LostObjects;
}

/** Ends with a newline. */
export function restoreText({ cluster, manifest, decision, unfinished, now, objects, offers = [] }: RestoreTextInput): string {
  const { onto, members, hosts, unreachable, joining, keepsData, fromDisk } = decision;
  const began = unfinished === undefined ? undefined : timeOf(unfinished.id);
  const title =
    began === undefined ? `Restore ${cluster.name}` : `Continue the restore of ${cluster.name} that began ${age(now - began)} ago`;
  const lines: readonly (readonly [what: string, text: string])[] = [
    ...alignColumns(
      offers.map(({ source, revision, at }) => [
        source,
        `revision ${revision}`,
        at ? `${age(now - Date.parse(at))} old` : 'as etcd left it',
      ]),
    ).map((line, index) => [index === 0 ? 'found' : '', line] as const),
    fromDisk === undefined
      ? ['backup', `${manifest.name}, ${age(now - Date.parse(manifest.at))} old, ${manifest.keys} objects`]
      : ['source', `the disk of ${fromDisk}, ${manifest.keys} objects; kept as a backup`],
    ['lost', lossText(manifest, decision)],
    ['', some('created since then: ', objects.created)],
    ['', some('changed since then: ', objects.changed)],
    [
      '',
      objects.nodes === undefined ? '' : `${some('joined since then: ', objects.nodes)}; afterwards, on each: systemctl restart kubelet`,
    ],
    ['', objects.incomplete === undefined ? '' : `the list is incomplete: ${objects.incomplete}`],
    onto === 'new'
      ? ['new', `${list(hosts)} starts with the ${keepsData ? 'keys' : 'data and keys'} of the backup; the other hosts join it`]
      : [
          'rebuilt',
          `etcd on ${list(members)}; apiservers and controllers restart; no API for about 20 s, or minutes with gigabytes of data`,
        ],
    ['kept', onto === 'new' ? '' : `the present data, in ${keptData(cluster, decision)}; to delete them: trivet restore --delete-old-data`],
    ['left out', unreachable.length === 0 ? '' : `${list(unreachable)}: cannot be reached`],
    ['next', onto === 'new' || joining.length === 0 ? '' : `${joining.join(', ')} ${joining.length === 1 ? 'joins' : 'join'} (trivet up)`],
  ];
  return `${title}\n${lines.map(([what, text]) => (text === '' ? '' : `  ${what.padEnd(8)} ${text}\n`)).join('')}`;
}

/** `654 changes made after 2026-12-18T16:50:03Z` */
export function lossText(
  manifest: BackupManifest,
  { newestRevision = 0, keepsData, fromDisk, history }: Pick<RestoreDecision, 'newestRevision' | 'history' | 'keepsData' | 'fromDisk'>,
): string {
  if (keepsData) return 'nothing: the external etcd keeps its data';
  if (fromDisk !== undefined) return `only writes that never reached the disk of ${fromDisk}`;
  const changes = newestRevision <= manifest.revision ? 'all changes' : changesSince(manifest, newestRevision, history);
  return `${changes} made after ${manifest.at}`;
}

/** Empty for none. `-o json` has all of them. */
function some(what: string, objects: readonly string[]): string {
  return objects.length === 0 ? '' : `${what}${listed(objects, 6)}`;
}

export function keptData(cluster: Cluster, { members, staticMembers }: RestoreDecision): string {
  const byDirectory = Map.groupBy(members, (host) => dataDirectory(cluster, host, staticMembers));
  return [...byDirectory].map(([directory, hosts]) => `${directory}/before-* on ${list(hosts)}`).join(' and ');
}
