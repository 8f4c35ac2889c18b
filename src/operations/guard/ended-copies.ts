/** An outdated cluster file must not end the copies off the site unnoticed. */

import { offSite } from '../../archive/recorder/phase.ts';
import { keptSpec } from '../../components/cluster-file/former-file.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { Emit } from '../../model/event.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Operation } from '../../model/operation.ts';

export async function warnOfEndedCopies(cluster: Cluster, operation: Operation | undefined, read: ReadFact, emit: Emit): Promise<void> {
  const { storage, archive } = cluster.backup;
  if (archive || !operation?.stages.some(({ phases }) => phases.includes(offSite))) return;
  const former = await Promise.all(reachableHosts(cluster, masters(cluster)).map((host) => unlessUnreadable(read(host, keptSpec))));
  const endsCopies = storage === undefined && former.some((spec) => spec?.backup?.copies?.url);
  if (!endsCopies && !former.some((spec) => spec?.backup?.archive)) return;
  const [key, effect] = endsCopies ? ['copies.url', 'nothing is copied to the storage'] : ['archive', 'no change is archived'];
  emit({
    kind: 'warning',
    message: `the cluster file no longer sets spec.backup.${key}: after this run, ${effect}. If that is a mistake, set it again and run trivet up`,
  });
}
