/** Nothing is removed because a line is missing: an older cluster file, or a recovered one, must not end what the cluster has. */

import { offSite } from '../../archive/recorder/phase.ts';
import { backups } from '../../components/backup/backups.ts';
import { keptSpec } from '../../components/cluster-file/former-file.ts';
import { replacedRuntime, runtime } from '../../components/containerd/containerd.ts';
import { pullSettings } from '../../components/containerd/pull-settings.ts';
import type { Problem } from '../../model/check.ts';
import { type Cluster, masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Operation } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import { refuse } from '../preflight/run-preflight.ts';

/** Throws PREFLIGHT if the operation would remove a setting that the file does not end by name. Returns what it destroys. */
export async function refuseMissingLines(cluster: Cluster, operation: Operation | undefined, read: ReadFact): Promise<readonly string[]> {
  const runs = (...wanted: readonly Phase[]) =>
    operation?.stages.some(({ phases }) => phases.some((phase) => wanted.some(({ name }) => name === phase.name)));
  const control = runs(backups, offSite) ? reachableHosts(cluster, masters(cluster)) : [];
  // All nodes get the same settings.
  const some = runs(runtime, replacedRuntime) ? reachableHosts(cluster, nodes(cluster)).filter(({ adopted }) => !adopted) : [];
  const [kept, pulls] = await Promise.all([
    Promise.all(control.map((host) => unlessUnreadable(read(host, keptSpec)))),
    Promise.all(some.slice(0, 7).map((host) => unlessUnreadable(read(host, pullSettings)))),
  ]);
  const former = kept.flatMap((spec) => spec?.backup ?? []);
  const { backup, proxy, registryOptions = [], ended = [] } = cluster;
  const missing = (key: string, what: string, end: string): readonly Problem[] => {
    const remedy = `add its lines again; to end it on purpose, set ${end}`;
    return ended.includes(key) ? [] : [{ severity: 'error', check: 'missing-lines', message: `the cluster file lacks ${what}`, remedy }];
  };
  const copies = (key: 'url' | 'directory', isSet: boolean) => {
    const place = former.find((one) => one.copies?.[key])?.copies?.[key];
    const what = `spec.backup.copies.${key}, and backups are copied to ${place}`;
    return place === undefined || isSet ? [] : missing('copies', what, 'spec.backup.copies: none');
  };
  const used = pulls.flatMap((one) => one?.registries ?? []);
  const registries = [...Map.groupBy(used, ({ host }) => host)].flatMap(([host, seen]) => {
    const entry = registryOptions.find((one) => one.host === host);
    // Without an entry, its files stay as they are; but config.toml is written again.
    const lacks = {
      login: !entry?.login && seen.some(({ login }) => login) && (entry !== undefined || pulls.some((one) => one?.configHasLogins)),
      caFile: entry !== undefined && !entry.caFile && seen.some(({ ca }) => ca),
    };
    return Object.entries(lacks).flatMap(([key, isLacking]) =>
      isLacking
        ? missing(`${host} ${key}`, `the ${key} with which the nodes pull from ${host}`, `${key}: none in its entry of spec.registries`)
        : [],
    );
  });
  const endsArchive = backup.storage && !backup.archive && former.some(({ archive }) => archive);
  const endsProxy = proxy === undefined && pulls.some((one) => one?.hasProxy);
  refuse(
    [
      ...copies('url', backup.storage !== undefined),
      ...copies('directory', backup.copies !== undefined || backup.everyHours === undefined),
      ...(endsArchive ? missing('archive', 'spec.backup.archive, and every change is archived', 'spec.backup.archive: false') : []),
      ...registries,
      ...(!cluster.fencing && kept.some((spec) => spec?.fencing)
        ? missing('fencing', 'spec.fencing, and dead nodes are fenced', 'spec.fencing: none')
        : []),
      ...(endsProxy ? missing('proxy', 'spec.proxy, through which the nodes pull images', 'spec.proxy: none') : []),
    ],
    'the cluster file lacks settings of the running cluster',
  );
  return (['keep', 'keepDays'] as const).flatMap((key) => {
    const had = Math.max(...former.map((one) => one[key] ?? 0));
    return had > backup[key] ? [`older backups and their copies: spec.backup.${key} goes from ${had} to ${backup[key]}`] : [];
  });
}
