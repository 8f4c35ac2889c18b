/** The record of a host that was removed while it could not be reached: a ConfigMap in kube-system, or for a worker an admission policy. */

import type { Fact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { kubectlArgv } from '../kubeadm/kubectl.ts';
import { lines } from './sections.ts';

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

/** The names of all records, with machine ids. Read from a control-plane node; empty if the API does not answer. */
export const removalRecords: Fact<readonly string[]> = {
  name: 'removal-records',
  argv: [...kubectlArgv, '--request-timeout=10s', '-n', 'kube-system', 'get', 'configmaps', '-o', 'name'],
  parse: ({ stdout }) => lines(stdout.replaceAll('configmap/', '')).filter((name) => name.startsWith(removalRecord('').slice(0, -1))),
};

/** Deletes the records before the host joins again, whatever its role was. Read from a control-plane node. */
export function readmitted(node: string, machine: string): Fact<true> {
  return {
    name: `readmitted ${node} ${machine}`,
    argv: [
      ...kubectlArgv,
      '-n',
      'kube-system',
      'delete',
      'configmap,validatingadmissionpolicybinding,validatingadmissionpolicy',
      ...recordsOf(node, machine),
      '--ignore-not-found',
    ],
    instead: true,
    parse: ({ code, stderr }) => {
      if (code === 0) return true;
      throw new Failure(
        'KUBERNETES',
        `the record that ${node} was removed could not be deleted: ${stderr.trim().split('\n').at(-1) ?? ''}`,
        {
          remedy: 'run the same command again: with the record, the host would stay out of service',
        },
      );
    },
  };
}
