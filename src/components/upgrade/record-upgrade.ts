/** Phase: from here on, the versions of components change, and only `trivet upgrade` changes the cluster. */

import { masters } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { recordText } from '../../model/stored-format.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import { apiserverVersion } from '../kubeadm/running-version.ts';
import { type UpgradeRecord, upgradeRecord, upgradeRecordPath } from '../kubeadm/upgrade-record.ts';
import { fileStep } from '../steps.ts';

export const recordUpgrade: Phase = {
  name: 'record-upgrade',
  summary: 'record both versions',
  usualSeconds: 1,
  hosts: masters,
  plan: async (input) => {
    const { cluster, host } = input;
    if (cluster.transition?.kind !== 'upgrade') return [];
    const record = await currentRecord(input, { from: cluster.transition.from, to: cluster.kubernetes.version });
    return [fileStep(host, 'record-upgrade/file', upgradeRecordPath, recordText(record), { mode: 0o600 })];
  },
};

/**
 * On the way back, the record stays as it is: the upgrade may continue. Some hosts may have removed theirs already, so any of them decides.
 *
 * The versions were chosen before the operator was asked, and before the cluster was locked. If another operator has completed that upgrade
 * meanwhile, or gone further, this run would take a complete cluster back: throws PREFLIGHT.
 */
async function currentRecord({ cluster, read }: PlanInput, planned: UpgradeRecord): Promise<UpgradeRecord> {
  const control = masters(cluster);
  const [records, running] = await Promise.all([
    Promise.all(control.map((host) => read(host, upgradeRecord))),
    Promise.all(control.map((host) => read(host, apiserverVersion))),
  ]);
  const versions = [planned.from, planned.to];
  const known = records.find((record) => record !== undefined);
  const fits = known === undefined ? !isOlder(planned.to, planned.from) : versions.includes(known.from) && versions.includes(known.to);
  if (fits && running.every((version) => version === undefined || versions.includes(version))) return known ?? planned;
  throw new Failure('PREFLIGHT', 'the Kubernetes version of the cluster has changed since the first check; nothing was changed', {
    remedy: 'another operator may have upgraded it: trivet status shows its version. Then run the same command again',
  });
}
