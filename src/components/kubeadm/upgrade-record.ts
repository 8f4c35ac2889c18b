/** The record of an upgrade on control-plane nodes: as long as it exists, the upgrade can be continued and taken back, from any computer. */

import { masters } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Phase } from '../../model/phase.ts';
import { receiptDirectory } from '../../model/receipt.ts';
import { parseRecord } from '../../model/stored-format.ts';

export const upgradeRecordPath = `${receiptDirectory}/upgrade.json`;

/** With the leading v. */
export interface UpgradeRecord {
  readonly from: string;
  readonly to: string;
}

/** undefined: no upgrade is under way. */
export const upgradeRecord: Fact<UpgradeRecord | undefined> = {
  name: 'upgrade-record',
  argv: ['cat', upgradeRecordPath],
  parse: ({ code, stdout }) => (code === 0 ? parseRecord(upgradeRecordPath, stdout) : undefined),
};

/** Last: from then on `up` and the other commands that change the cluster work again. */
export const forgetUpgrade: Phase = {
  name: 'forget-upgrade',
  summary: 'the upgrade is complete',
  usualSeconds: 1,
  hosts: masters,
  plan: async ({ host }) => [
    {
      id: 'forget-upgrade/file',
      host: host.name,
      title: `remove ${upgradeRecordPath}`,
      action: { kind: 'remove', path: upgradeRecordPath },
    },
  ],
};
