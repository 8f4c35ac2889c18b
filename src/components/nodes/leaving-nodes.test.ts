/** Runs the programs that take a node out of Kubernetes, with a fake kubectl. */

import { describe, expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';

const server = 'https://192.0.2.12:6443';

describe('drain.sh', () => {
  const run = (verb: string, { ready = 'True', cordoned = 'true', pods = '', code = 0 } = {}) =>
    runProgram(shellProgram('components/nodes/drain.sh', { node: 'm3', server, seconds: 60 }), [verb], {
      kubectl: `case "$*" in
  *conditions*) printf %s '${ready}' ;;
  *unschedulable*) printf %s '${cordoned}' ;;
  *' drain '*) printf '%s' '${pods}'; exit ${code} ;;
  *) exit 64 ;;
esac`,
    });

  test('evicts all pods but those of DaemonSets, through an apiserver that stays, and fails if some cannot be evicted', () => {
    const { status, calls } = run('evict');
    expect(status).toBe(0);
    expect(calls.at(-1)).toBe(
      `kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=20s --server=${server} drain m3 --ignore-daemonsets --delete-emptydir-data --force --timeout=60s`,
    );
    expect(run('evict', { code: 1 }).status).toBe(1);
  });

  test('check: passes once the node is cordoned and empty, or if nobody could confirm that a pod has ended', () => {
    expect(run('check').status).toBe(0);
    expect(run('check', { cordoned: '' }).status).toBe(1);
    expect(run('check', { pods: 'evicting pod default/web-1 (dry run)\n' }).status).toBe(1);
    for (const ready of ['Unknown', 'False', '']) expect(run('check', { ready, cordoned: '' }).status).toBe(0);
  });
});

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
      'delete node m3 --ignore-not-found',
    ]);
    expect(commands(run('delete', '').calls).slice(1)).toEqual(['delete node m3 --ignore-not-found']);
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
});
