/** The record of an upgrade on control-plane nodes: as long as it exists, the upgrade can be continued and taken back, from any computer. */

import * as z from 'zod';
import { masters } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import { receiptDirectory } from '../../model/receipt.ts';
import { type RecordDefinition, recordFact } from '../../model/stored-format.ts';
import { removeStep } from '../steps.ts';

export const upgradeRecordPath = `${receiptDirectory}/upgrade.json`;

const version = z.string().regex(/^v\d+\.\d+\.\d+/);
const schema = z.object({ from: version, to: version });

export type UpgradeRecord = Readonly<z.infer<typeof schema>>;

export const storedUpgrade: RecordDefinition<UpgradeRecord> = {
  place: upgradeRecordPath,
  purpose: 'both versions of an upgrade that is under way',
  version: 1,
  schema,
  remedy: 'copy the file from another control-plane node, or write {"from":"vX.Y.Z","to":"vX.Y.Z"} into it; then: trivet upgrade',
};

/** undefined: no upgrade is under way. */
export const upgradeRecord = recordFact('upgrade-record', storedUpgrade);

/** Last: from then on `up` and the other commands that change the cluster work again. */
export const forgetUpgrade: Phase = {
  name: 'forget-upgrade',
  summary: 'the upgrade is complete',
  usualSeconds: 1,
  hosts: masters,
  plan: async ({ host }) => [removeStep(host, 'forget-upgrade/file', upgradeRecordPath)],
};
