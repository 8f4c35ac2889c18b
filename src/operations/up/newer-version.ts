/** With a plan that somebody has approved, `up` also upgrades to the version of the cluster file. */

import { fileChanges } from '../../components/cluster-file/former-file.ts';
import { apiserverVersion } from '../../components/kubeadm/running-version.ts';
import { upgradeRecord } from '../../components/kubeadm/upgrade-record.ts';
import { fieldLines } from '../../model/change.ts';
import { masters } from '../../model/cluster.ts';
import { Failure, unlessUnreadable } from '../../model/failure.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import type { Decision, Site } from '../decision.ts';
import { withUnlistedAddons } from '../guard/unlisted-addons.ts';
import { decideUpgrade, type UpgradeOutcome } from '../upgrade/decide.ts';
import { planUpgrade } from '../upgrade/plan-upgrade.ts';
import { withAddons } from './addons.ts';

/** undefined: the cluster has the version, or a newer one. Throws PREFLIGHT if the file has other changes too. */
export async function decideNewerVersion(site: Site, drainSeconds: number): Promise<Decision<UpgradeOutcome> | undefined> {
  const { cluster, emit } = site;
  const { version: wanted } = cluster.kubernetes;
  const read = site.reader();
  const found = await Promise.all(
    masters(cluster).map((host) => unlessUnreadable(Promise.all([read(host, apiserverVersion), read(host, upgradeRecord)]))),
  );
  if (!found.some(([running, record] = [undefined, undefined]) => isOlder(record?.from ?? running ?? wanted, wanted))) return undefined;
  const request = { wanted, statesVersion: true, drainSeconds, allowRemovedApis: false, prepare: false, run: 'first' } as const;
  const { from, continues } = await planUpgrade(cluster, wanted, read);
  const others = (await fileChanges(await withUnlistedAddons(cluster, read, () => undefined), read)).filter(
    ({ path }) => path !== 'spec.kubernetes.version',
  );
  if (others.length > 0) {
    throw new Failure('PREFLIGHT', 'a new version must be the only change of the cluster file; nothing was changed', {
      findings: others.flatMap(fieldLines),
      remedy: continues
        ? 'take these changes back until the upgrade is complete'
        : `apply these first, with spec.kubernetes.version: ${from}`,
    });
  }
  const decision = await decideUpgrade(site, request);
  if (continues) return decision;
  const { addonSteps } = (await withAddons(site, { cluster, operation: undefined, outcome: undefined }, {}, read)).cluster;
  for (const { title } of [...(addonSteps?.network ?? []), ...(addonSteps?.install ?? [])])
    emit({ kind: 'warning', message: `an upgrade leaves the add-ons as they are; the next plan will ${title}` });
  return decision;
}
