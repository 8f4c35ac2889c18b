/** The phases of reset: undo the changes in the receipt, check that nothing is left, and delete the receipt. */

import { backupDirectory, recoveredSnapshot, restoreDirectory, restoredMarker } from '../../components/backup/backup-paths.ts';
import { firstMaster } from '../../components/kubeadm/first-master.ts';
import { joinMasters } from '../../components/kubeadm/join-masters.ts';
import { joinWorkers } from '../../components/kubeadm/join-workers.ts';
import { hostReceipt } from '../../engine/receipt.ts';
import { forgetHostSteps, undoSteps } from '../../engine/undo.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure, unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { ReceiptEntry } from '../../model/receipt.ts';
import type { Step } from '../../model/step.ts';
import { listed } from '../../model/text.ts';
import type { Site } from '../decision.ts';
import { removeDrillLeftovers } from './drill-leftovers.ts';
import { withOldUndo } from './old-receipts.ts';
import { notOwned, ownEntries } from './own-entries.ts';

/** Returns the phases for all hosts (reset), or for hosts that leave the cluster. */
export function undoEverything(hosts: Phase['hosts']): { readonly undo: Phase; readonly proveGone: Phase } {
  return {
    undo: {
      name: 'undo',
      summary: 'undo the changes in the receipt, and restore original files',
      usualSeconds: 35,
      hosts,
      adopted: true,
      // First, as a fault can only be undone while what it broke is still installed.
      plan: async (input) =>
        (await recorded(input)) === undefined
          ? []
          : [removeDrillLeftovers(input.host.name), ...(await undoAll(input, 'undo')), ...forgetRestores(input.host)],
    },
    // Repeats the undo, because pods that were starting may have left something behind.
    proveGone: {
      name: 'prove-gone',
      summary: 'check that nothing is left or still running, then delete the receipt',
      usualSeconds: 3,
      hosts,
      adopted: true,
      plan: async (input) => {
        const entries = await recorded(input);
        if (entries === undefined) return [];
        const again = (await undoAll(input, 'prove-gone')).map((step) => ({ ...step, title: `if it is back: ${step.title}` }));
        return [...again, ...forgetHostSteps({ host: input.host.name, phase: 'prove-gone', entries })];
      },
    },
  };
}

/** These are beside the backups, which stay. The next cluster on the host would take them for its own. */
function forgetRestores({ name: host }: Host): readonly Step[] {
  return [restoredMarker, `${backupDirectory}/restores`, restoreDirectory, recoveredSnapshot].map((path) => ({
    id: `undo/${path}`,
    host,
    title: `remove ${path}`,
    action: { kind: 'remove', path },
  }));
}

async function undoAll(input: PlanInput, phase: string): Promise<readonly Step[]> {
  return undoSteps({ host: input.host.name, phase, entries: (await recorded(input)) ?? [] });
}

/** Warns for each host where files of others are among trivet's, or others use what it has installed. */
export async function reportKept({ cluster, emit }: Pick<Site, 'cluster' | 'emit'>, hosts: readonly Host[], read: ReadFact): Promise<void> {
  const keptOn = async (host: Host) => notOwned(withOldUndo((await read(host, hostReceipt)).entries, cluster), host, read);
  const all = await Promise.all(hosts.map((host) => unlessUnreadable(keptOn(host))));
  for (const [index, kept = []] of all.entries()) {
    const message = `${hosts[index]?.name} keeps what is not trivet’s: ${listed(kept, 10)}`;
    if (kept.length > 0) emit({ kind: 'warning', message });
  }
}

/** Returns undefined for a host without a receipt: trivet removes only what it installed. */
async function recorded({ cluster, host, read }: PlanInput): Promise<readonly ReceiptEntry[] | undefined> {
  const receipt = await read(host, hostReceipt);
  if (receipt.cluster !== undefined && receipt.cluster !== cluster.name) {
    throw new Failure('FOREIGN_CLUSTER', `${host.name} belongs to the cluster ${receipt.cluster}, not to ${cluster.name}`, {
      host: host.name,
      remedy: `remove ${host.name} from this cluster file, or reset it with the file of ${receipt.cluster}`,
    });
  }
  if (receipt.cluster === undefined && receipt.entries.length === 0) return undefined;
  // An adopted host stays in its cluster after a reset, and its kubelet may find the endpoint by trivet's lines in /etc/hosts.
  const stays = host.adopted === true && !(cluster.leaving ?? []).some((one) => one.host === host);
  const entries = withOldUndo(receipt.entries, cluster);
  // After `trivet replace` was interrupted, or with an older cluster file.
  if (stays && entries.some(({ component = '' }) => joins.has(component))) {
    throw new Failure(
      'UNSAFE_REMOVAL',
      `trivet set up ${host.name}, so a reset would delete its node, and the cluster file says adopted: true`,
      {
        host: host.name,
        remedy: `complete it: trivet replace ${host.name}; or take it out of the cluster: trivet remove ${host.name}`,
      },
    );
  }
  return ownEntries(stays ? entries.filter(({ kind }) => kind !== 'block') : entries, host, read);
}

/** The components that make a host a node. */
const joins: ReadonlySet<string> = new Set([firstMaster, joinMasters, joinWorkers].map(({ name }) => name));
