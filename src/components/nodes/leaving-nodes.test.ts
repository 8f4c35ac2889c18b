/** Runs the programs that take a node out of Kubernetes, with a fake kubectl. */

import { describe, expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';

const server = 'https://192.0.2.12:6443';

describe('delete-node.sh', () => {
  const run = (verb: string, record: string, { node = 'node/m3', machine = '0123', records = '' } = {}) =>
    runProgram(shellProgram('components/nodes/delete-node.sh', { node: 'm3', server, record }), [verb], {
      kubectl: `case "$*" in
  *machineID*) printf '%s' '${machine}' ;;
  *'get configmap '*) exit 1 ;;
  *'get configmaps -o name'*) printf '%s' '${records}' ;;
  *'-o name'*) printf %s '${node}' ;;
esac`,
    });
  const commands = (calls: readonly string[]) => calls.map((call) => call.replace(/.*--server=\S+ /, ''));

  test('records the removal of a host that is off before it deletes the node', () => {
    expect(commands(run('delete', 'trivet-removed-m3-').calls).slice(2)).toEqual([
      '-n kube-system create configmap trivet-removed-m3-0123 --from-literal=host=m3',
      'delete node m3 --ignore-not-found --timeout=60s',
    ]);
    expect(commands(run('delete', '').calls).slice(1)).toEqual(['delete node m3 --ignore-not-found --timeout=60s']);
  });

  test('records it too if somebody has deleted the node before: nobody knows the machine id then', () => {
    expect(run('check', 'trivet-removed-m3-', { node: '' }).status).toBe(1);
    const { calls } = run('delete', 'trivet-removed-m3-', { node: '', machine: '' });
    expect(commands(calls)).toContain('-n kube-system create configmap trivet-removed-m3-unknown --from-literal=host=m3');
  });

  test('check: passes once the node is gone, and its removal is recorded', () => {
    expect([run('check', '').status, run('check', '', { node: '' }).status]).toEqual([1, 0]);
    const check = (records: string) => run('check', 'trivet-removed-m3-', { node: '', records }).status;
    expect([check('configmap/trivet-removed-m3-0123\n'), check('configmap/trivet-removed-m30-0123\n')]).toEqual([0, 1]);
  });

  /** `states`: Ready and the attached volumes, at one reading after another. */
  const dead = (verb: string, states: readonly string[], deletes = 0) => {
    const { status, calls } = runProgram(shellProgram('components/nodes/delete-node.sh', { node: 'w1', server, record: '' }), [verb], {
      kubectl: `case "$*" in
  *machineID*) printf 0123 ;;
  *volumesAttached*) echo >> $state; printf '%s\\n' ${states.join(' ')} | sed -n "$(wc -l < $state)p" ;;
  *' delete '*) exit ${deletes} ;;
esac`,
      sleep: '',
    });
    return [status, ...calls.flatMap((call) => /^sleep|taint node.*|delete node/.exec(call) ?? [])];
  };
  const taint = 'taint node w1 node.kubernetes.io/out-of-service';

  test('taints a dead node as out of service, and deletes it once its volumes are detached', () => {
    const states = ['Unknown,disk', 'Unknown,disk', 'Unknown,'];
    expect(dead('delete-dead', states)).toEqual([0, `${taint}=nodeshutdown:NoExecute --overwrite`, 'sleep', 'delete node']);
  });

  test('never taints a node whose kubelet reports, and leaves no taint on a node that stays', () => {
    for (const state of ['True,disk', 'False,disk']) expect(dead('delete-dead', [state])).toEqual([0, 'delete node']);
    expect(dead('delete', ['Unknown,disk'])).toEqual([0, 'delete node']);
    expect(dead('delete-dead', ['Unknown,', 'Unknown,'], 1)).toEqual([1, expect.stringContaining('NoExecute'), 'delete node', `${taint}-`]);
  });
});
