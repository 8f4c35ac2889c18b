/** The records of removed hosts in the cluster, which a host must lose before it joins again. */

import type { Fact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { lastLine } from '../../model/text.ts';
import { recordsOf, removalRecord } from '../host/removal-record.ts';
import { lines } from '../host/sections.ts';
import { kubectlArgv } from './kubectl.ts';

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
      throw new Failure('KUBERNETES', `the record that ${node} was removed could not be deleted: ${lastLine(stderr)}`, {
        remedy: 'run the same command again: with the record, the host would stay out of service',
      });
    },
  };
}
