/** Decides what `trivet restore` does: which backup, onto which hosts, and what is lost. */

import { existsSync } from 'node:fs';
import { type LostObjects, noObjects } from '../../components/backup/lost-objects.ts';
import { readBackup } from '../../components/backup/read-backup.ts';
import { dataDirectory } from '../../components/backup/restore-program.ts';
import type { RestoreRecord } from '../../components/backup/restore-record.ts';
import type { Restore } from '../../components/backup/restore-steps.ts';
import { keeping, securityIn } from '../../components/kubeadm/security/level.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import { refuseUserEtcd } from '../backup.ts';
import type { Site } from '../decision.ts';
import { type Exemptions, everyCheck, type Guarded, guarded } from '../guard/guard.ts';
import { twoEtcds } from '../guard/other-authorities.ts';
import { refuse, runPreflight } from '../preflight/run-preflight.ts';
import { refuseUnreachableCluster } from '../refuse-unreachable-cluster.ts';
import { withoutSilent } from '../security/secrets.ts';
import { type AfterRestore, decideAfterRestore } from './after-restore.ts';
import { chooseSource } from './choose-source.ts';
import { judgeRestore, type RestoreDecision, restoreId, stateOfSurvey, unfinishedRestore } from './judge-restore.ts';
import { compareDisks } from './late-writes.ts';
import { keptAuthority } from './latest-authority.ts';
import { lossSince } from './loss-since.ts';
import { type Offer, refused, type Source } from './restore-request.ts';
import { deleteOldData, restoreMembers, restoreOntoNewHosts } from './stages.ts';
import { momentName, refuseLivingCluster, type StorageWish } from './stored-source.ts';
import { surveyRestore } from './survey-restore.ts';
import { survivingDisks } from './surviving-disks.ts';
import { refuseFormerKeys, refuseKeylessApiservers, unreadableSecrets } from './unreadable-secrets.ts';

export interface RestoreWish {
  /** Of a backup, or the path of its file; undefined: the newest state, in a backup or on a disk. */
  readonly name: string | undefined;
  /** The file that the operator has named, of which `name` may be a decrypted copy. */
  readonly source?: string | undefined;
  /** Names of the hosts that are gone for good. */
  readonly lost: readonly string[];
  readonly discardChanges: boolean;
  readonly storage?: StorageWish | undefined;
}

export interface RestoreOutcome {
  readonly kind: 'restore';
  readonly restoring: Restore;
  readonly decision: RestoreDecision;
  /** The earlier run that continues. */
  readonly unfinished: RestoreRecord | undefined;
  readonly objects: LostObjects;
  readonly offers: readonly Offer[];
  /** Empty, or lines about Secrets that the cluster could not read afterwards, and about disks that get too full. */
  readonly warning: string;
}

export const decideRestore = guarded(
  async (site, wish: RestoreWish, read): Promise<Guarded<RestoreOutcome, AfterRestore>> => {
    const { agreedState, ...choice } = await choose(site, wish);
    const { decision, unfinished } = choice;
    const restoring = { ...choice.restoring, source: wish.source };
    // On existing hosts a restore needs none of these files, and must work without them.
    const controlPlaneFiles = await site.files.controlPlaneFiles(site.cluster).catch(() => []);
    // A disk is restored with the present encryption configuration.
    const secrets =
      restoring.backup.path === '' ? '' : unreadableSecrets({ ...site.cluster, controlPlaneFiles }, restoring.backup, decision);
    const outcome: RestoreOutcome = {
      ...choice,
      kind: 'restore',
      warning: secrets + (decision.diskWarnings ?? []).map((line) => `warning: ${line}\n`).join(''),
    };
    if (decision.onto === 'existing') {
      await refuseKeylessApiservers(restoring.hosts, restoring.backup, read);
      const { unreachable } = decision;
      const cluster: Cluster = unreachable.length === 0 ? site.cluster : { ...site.cluster, skipped: unreachable };
      const lockOn = masters(cluster).filter((host) => !wish.lost.includes(host.name));
      const lastCheck = site.agreed && restoring.lossless && unfinished === undefined ? compareDisks(restoring, site.emit) : undefined;
      const next = (then: Site) => decideAfterRestore(then, cluster, decision.joining.length > 0);
      return { operation: restoreMembers(restoring, lastCheck), cluster, lockOn, agreedState, outcome, next, exempt: ontoExisting };
    }
    // New hosts need the bundle, which a restore onto existing ones does not wait for.
    const bound = { ...(await site.files.bind(await site.files.spec())), hosts: site.cluster.hosts };
    const cluster = keeping(bound, securityIn(restoring.backup.files.join()));
    if (decision.keepsData) await refuseFormerKeys(cluster, restoring.backup, read);
    const operation = restoreOntoNewHosts(restoring);
    if (unfinished === undefined) await runPreflight({ ...site, cluster }, operation);
    const next = (then: Site) => decideAfterRestore(then, cluster, false);
    return { operation, cluster, agreedState, outcome, next, exempt: { ...everyCheck('the hosts are new'), authority } };
  },
  { duringRestore: true },
);

export const decideDeleteOldData = guarded(
  async (site, _: undefined, read): Promise<Guarded<undefined>> => {
    const members = site.cluster.hosts.filter((host) => dataDirectory(site.cluster, host) !== undefined);
    // A restore with dead hosts may need the space.
    const cluster = await withoutSilent(site.cluster, members, read);
    return {
      operation: deleteOldData,
      cluster,
      outcome: undefined,
      exempt: everyCheck('only directories of earlier restores are deleted'),
    };
  },
  { duringRestore: true },
);

const authority = 'judgeRestore() compares the CA of each host with that of the backup';

const ontoExisting: Exemptions = {
  authority,
  version: 'judgeRestore() compares the version on the hosts with that of the backup',
  members: 'judgeRestore() checks them without the API, which may be down',
  settings: 'a restore applies none',
  writes: 'it replaces all objects, also those that refuse writes',
  move: 'data can be lost during a move too',
  upgrade: 'data can be lost during an upgrade too',
};

async function choose(
  site: Site,
  { name, lost, discardChanges, storage }: RestoreWish,
): Promise<Omit<RestoreOutcome, 'kind' | 'warning'> & { readonly agreedState: string }> {
  const { connect, emit, signal } = site;
  refuseUserEtcd(site.cluster.etcd.name);
  const file = name !== undefined && existsSync(name) ? await readBackup(name) : undefined;
  const wanted = storage?.at === undefined ? (file?.manifest.name ?? name) : momentName(storage.at);
  emit({ kind: 'progress', task: 'survey', message: 'reading the state of all hosts', usualSeconds: 2 });
  const read = factReader({ connect, signal, mode: 'apply' });
  const survey = await surveyRestore(site.cluster, read);
  if ([...survey.hosts.values()].every((facts) => facts === undefined)) await refuseUnreachableCluster(site.cluster, read);
  refuse(twoEtcds([...survey.hosts].map(([host, facts]) => ({ host, traces: facts?.traces }))));
  const unfinished = unfinishedRestore(survey, wanted);
  const other = storage?.at === undefined || unfinished ? undefined : unfinishedRestore(survey, undefined)?.backup;
  // 90m is another moment each time.
  if (other?.endsWith('-archive'))
    throw refused(`the restore of ${other} is unfinished`, 'complete it first: run the same command without --at');
  const skipped = site.cluster.hosts.filter((host) => {
    const facts = survey.hosts.get(host);
    return facts === undefined || (unfinished !== undefined && facts.restore.restored === unfinished.id);
  });
  const readsDisks = unfinished === undefined || (unfinished.lossless && !discardChanges);
  const survivors = readsDisks ? await survivingDisks({ ...site.cluster, skipped }, read, emit) : undefined;
  const disks = survivors?.disks ?? [];
  const source: Source =
    file === undefined
      ? await chooseSource(
          site,
          survey,
          wanted ?? unfinished?.backup,
          discardChanges ? undefined : survivors,
          unfinished ? undefined : storage,
        )
      : { backup: file, stored: [] };
  const decision = judgeRestore({
    survey,
    backup: source.backup.manifest,
    content: source.backup,
    keptAuthority: await keptAuthority(source.backup.manifest.caSha256),
    disks,
    lost,
    discardChanges,
    unfinished,
  });
  if (storage && storage.archive.store.url === site.cluster.backup.storage?.url && decision.onto === 'new' && !unfinished)
    await refuseLivingCluster(site, storage, source.backup.manifest);
  const found = await lossSince(source.backup.manifest, unfinished, survey, disks, read);
  const { backup, stored } = site.agreed && source.save ? await source.save() : source;
  const loss = decision.keepsData ? { ...found, objects: noObjects } : found;
  const lossless = unfinished === undefined ? !discardChanges : unfinished.lossless;
  return {
    restoring: { ...decision, id: unfinished?.id ?? restoreId(survey, backup.manifest, Date.now()), backup, stored, lossless, ...loss },
    decision,
    unfinished,
    agreedState: stateOfSurvey(survey, unfinished),
    objects: loss.objects,
    offers: source.offers ?? [],
  };
}
