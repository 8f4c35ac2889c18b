/** The record of an operation that keeps no state of its own: it names the command that finishes it. */

import * as z from 'zod';
import { type Cluster, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { receiptDirectory } from '../../model/receipt.ts';
import type { Step } from '../../model/step.ts';
import { type RecordDefinition, recordText } from '../../model/stored-format.ts';
import { removeStep } from '../steps.ts';

const schema = z.object({
  /** restored: a restore has brought back objects from before the last change of the cluster file or of the nodes. */
  kind: z.enum(['settings', 'restored', 'rotation', 'authorities', 'removal', 'reset']),
  /** The host that is removed. */
  host: z.string().optional(),
  command: z.string(),
  /** The hosts that got this record. Once one of them lacks it, the others have only missed the end of the operation. */
  on: z.array(z.string()).readonly(),
});

export type OperationRecord = Readonly<z.infer<typeof schema>>;

export const storedOperation: RecordDefinition<OperationRecord> = {
  place: `${receiptDirectory}/unfinished-*.json`,
  purpose: 'a change of settings, a rotation of keys, a removal or a reset that is under way, with the command that finishes it',
  version: 1,
  schema,
  remedy: 'delete the file on that host; then run the interrupted command again, or trivet up',
};

export function operationPath({ kind, host }: Pick<OperationRecord, 'kind' | 'host'>): string {
  return storedOperation.place.replace('*', () => (host === undefined ? kind : `${kind}-${host}`));
}

/** `records`: each is written on the hosts that it names. */
export function recordOperation(records: readonly OperationRecord[]): Phase {
  return {
    name: 'record-operation',
    summary: 'record that the operation is under way',
    usualSeconds: 1,
    hosts: (cluster) => cluster.hosts.filter(({ name }) => records.some(({ on }) => on.includes(name))),
    adopted: true,
    plan: async ({ host }) => records.filter(({ on }) => on.includes(host.name)).map((record) => recordStep(host, record)),
  };
}

/** Not a file of the receipt, which a reset would undo first. A full disk must not stop a repair. */
export function recordStep(host: Host, record: OperationRecord): Step {
  const [path, text] = [operationPath(record), recordText(record)];
  const write = `umask 077 && mkdir -p ${receiptDirectory} && printf %s "$2" > "$1.new" && sync "$1.new" && mv -f "$1.new" "$1" && sync ${receiptDirectory}`;
  return {
    id: `record-operation/${path.slice(path.lastIndexOf('/') + 1)}`,
    host: host.name,
    title: `write ${path}`,
    bookkeeping: true,
    action: {
      kind: 'command',
      argv: ['sh', '-c', write, 'write-record', path, text],
      check: ['sh', '-c', 'printf %s "$2" | cmp -s - "$1"', 'has-record', path, text],
      timeoutSeconds: 60,
      optional: true,
    },
  };
}

export function forgetOperation(records: readonly OperationRecord[]): Phase {
  return {
    ...recordOperation(records),
    name: 'forget-operation',
    summary: 'the operation is complete',
    plan: async ({ host }) =>
      [...new Set(records.map(operationPath))].map((path, index) => removeStep(host, `forget-operation/${index}`, path)),
  };
}

/** The names of those hosts that a run visits. */
export function reachableNames(cluster: Cluster, hosts: readonly Host[]): readonly string[] {
  return reachableHosts(cluster, hosts).map(({ name }) => name);
}
