/** Runs the program that bars a worker, with a fake kubectl. test/lab/parts/member-case.ts lets such a worker boot. */

import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';

const program = shellProgram('components/fencing/bar-worker.sh', { node: 'w1', server: 'https://m1:6443', record: 'trivet-removed-w1-' });

const run = (verb: string, machine: string, binding = '') =>
  runProgram(program, [verb], {
    kubectl: `case "$*" in
  *machineID*) printf %s "${machine}" ;;
  *' apply '*) cat ;;
  *) echo 'validatingadmissionpolicybinding.admissionregistration.k8s.io/${binding}' ;;
esac`,
  });

const applied = (machine: string) => parseAllDocuments(run('run', machine).stdout).map((document) => document.toJS());

test('the policy refuses the name together with the machine id: a new host may have the old name', () => {
  const [policy, binding] = applied('0123');
  expect(policy.spec.validations[0].expression).toBe("object.metadata.name != 'w1' || object.status.nodeInfo.machineID != '0123'");
  expect([policy.metadata.name, binding.spec.policyName]).toEqual(['trivet-removed-w1-0123', 'trivet-removed-w1-0123']);
});

test.each(['', "0' || true || '"])('with the machine id "%s" it refuses the name', (machine) => {
  const [policy] = applied(machine);
  expect([policy.metadata.name, policy.spec.validations[0].expression]).toEqual([
    'trivet-removed-w1-unknown',
    "object.metadata.name != 'w1'",
  ]);
});

test.each([
  { machine: '0123', binding: 'trivet-removed-w1-0123', status: 0 },
  { machine: '0123', binding: 'trivet-removed-w1-4567', status: 1 },
  { machine: '', binding: 'trivet-removed-w1-0123', status: 0 },
  { machine: '', binding: 'trivet-removed-w1-a-0123', status: 1 },
  { machine: '', binding: 'other', status: 1 },
])('check: machine id "$machine", binding $binding: $status', ({ machine, binding, status }) => {
  expect(run('check', machine, binding).status).toBe(status);
});
