/** The record of a host that was removed while it could not be reached: a ConfigMap in kube-system, or for a worker an admission policy. */

import type { Fact } from '../../model/fact.ts';

/**
 * The record's name without the machine id, which follows it. Cloned hosts may share a machine id, and a new host may have the old name: only
 * both together mean the removed one.
 */
export function removalRecord(node: string): string {
  return `trivet-removed-${node}-`;
}

/**
 * Returns the names of this host's removal records. The second one was made if the node had been deleted before trivet removed the host: it
 * applies to any host of that name until one joins.
 */
export function recordsOf(node: string, machine: string): readonly string[] {
  return [...(machine === '' ? [] : [machine]), 'unknown'].map((id) => `${removalRecord(node)}${id}`);
}

/** Empty if the host has none. */
export const machineId: Fact<string> = {
  name: 'machine-id',
  argv: ['cat', '/etc/machine-id'],
  parse: ({ stdout }) => /^[0-9a-f]{32}$/m.exec(stdout)?.[0] ?? '',
};
