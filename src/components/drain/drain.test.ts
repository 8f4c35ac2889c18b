/** Runs drain.sh with a fake kubectl and a fake curl. */

import { expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';

const program = shellProgram('components/drain/drain.sh', {
  node: 'w1',
  address: '192.0.2.12',
  mark: 'upgrade',
  lock: import.meta.dirname,
});
const refusal =
  '{"kind":"Status","message":"Cannot evict pod.","details":{"causes":[{"message":"The disruption budget web needs 2"}]},"code":429}';

/** `node`: kubelet, Ready, cordoned, mark; empty: the API does not answer. `pods`: UID, grace period of its deletion, phase. */
function run(words: string, { node = 'v2,True,true,cordoned', pods = '', attached = '', siblings = '' } = {}) {
  const { status, calls, stdout } = runProgram(program, words.split(' '), {
    kubectl: `case "$*" in
  *kubeletVersion*) [ -n '${node}' ] && printf %s '${node}' ;;
  *ownerReferences*) printf '%s\\n' ${siblings} ;;
  *'get pods'*) [ -n '${node}' ] && printf '%s\\n' ${pods} ;;
  *volumesAttached*) printf '%s\\n' ${attached} ;;
esac`,
    curl: `echo '${refusal}'`,
  });
  return { status, stdout, changes: calls.flatMap((call) => /patch node.*|namespaces\/.*/.exec(call) ?? []) };
}

test('cordon marks the node in the same request, unless its owner has cordoned it', () => {
  expect(run('cordon', { node: 'v1,True,,' }).changes).toEqual([
    'patch node w1 --type=merge -p {"spec":{"unschedulable":true},"metadata":{"annotations":{"trivet.dev/upgrade":"cordoned"}}}',
  ]);
  expect(run('cordon', { node: 'v1,True,true,' })).toMatchObject({ status: 0, changes: [] });
  expect(run('cordoned', { node: 'v1,True,,' })).toMatchObject({ status: 1, changes: [] });
});

test('evict asks for each pod that is not terminating yet, and names the budget that refuses', () => {
  const pods = 'a,,Running b,30,Running';
  expect(run('evict shop/web-1/a shop/web-2/b', { pods })).toEqual({
    status: 1,
    stdout: '2 left; shop/web-1: The disruption budget web needs 2; shop/web-2: terminating\n',
    changes: ['namespaces/shop/pods/web-1/eviction'],
  });
  expect(run('evicted shop/web-1/a', { pods })).toMatchObject({ status: 1, changes: [] });
});

test('evict is done although a successor has returned to the node, or a finalizer keeps a pod that has stopped', () => {
  const pods = 'successor,,Running b,0,Failed c,,Succeeded';
  expect(run('evict shop/any-1/a shop/held/b shop/job/c', { pods })).toMatchObject({ status: 0, changes: [] });
});

test('uncordon opens only what trivet has cordoned, and only with the new kubelet', () => {
  expect(run('uncordon v2').changes).toEqual([
    'patch node w1 --type=merge -p {"spec":{"unschedulable":null},"metadata":{"annotations":{"trivet.dev/upgrade":null}}}',
  ]);
  expect(run('uncordon v2', { node: 'v2,True,true,' })).toMatchObject({ status: 0, changes: [] });
  for (const words of ['uncordon v3', 'uncordoned v2']) expect(run(words)).toMatchObject({ status: 1, changes: [] });
});

test('detached waits only for the given volumes', () => {
  expect(['a', 'b'].map((volume) => run(`detached csi/x^${volume}`, { attached: "'csi/x^a' 'csi/x^bb'" }).status)).toEqual([1, 0]);
});

test.each(['cordon', 'evict shop/a/a', 'evicted shop/a/a', 'uncordon v2'])(
  '%s: an apiserver that does not answer is no answer',
  (words) => {
    expect(run(words, { node: '' })).toMatchObject({ status: 1, changes: [] });
  },
);

test.each([
  ['both are ready', 'a,,Running b,,Running', 'rs,a,,True,,web-1', 'web-1'],
  ['the successor starts', 'b,,Running', 'rs,c,,False,,web-3 rs,d,,,Unschedulable,web-4', ''],
  ['there is no successor yet', 'b,,Running', 'other,c,,True,,db-0', ''],
  ['another drain has evicted the other', 'b,,Running', 'rs,c,2027,True,,web-3', ''],
  ['the successor is ready', 'b,,Running', 'rs,c,,True,,web-3', 'web-2'],
  ['a new revision serves', 'b,,Running', 'new,c,,True,,web-3', 'web-2'],
  ['only a broken one has a node', 'b,,Running', 'rs,c,,,Unschedulable,web-3 rs,broken,,False,,web-4', 'web-2'],
  ['no node can run the successor', 'b,,Running', 'rs,c,,,Unschedulable,web-3', 'web-2'],
])('evict keeps the last replica while another may start: %s', (_, pods, others, evicted) => {
  const { changes } = run('evict shop/web-1/a@rs shop/web-2/b@rs+new+broken', { pods, siblings: `${others} rs,b,,True,,web-2` });
  expect(changes.map((path) => path.split('/')[3]).join()).toBe(evicted);
});
