/** Runs api-list.sh with a fake curl. */

import { expect, test } from 'vitest';
import { curlAnswer, runProgram } from '../../../test/fake-host/run-program.ts';
import { apiList, itemsOf, parseList } from './api-list.ts';

const page = (token: string | undefined, ...items: readonly unknown[]) =>
  curlAnswer(200, { kind: 'NodeList', apiVersion: 'v1', metadata: { resourceVersion: '7', continue: token }, items });
const throttled = curlAnswer(429, 'Too many requests', 'retry-after: 7');
const timedOut = "echo; echo '==status 000 0.012'; exit 28";

/** `answers`: to one request after the other; the last one repeats. */
function list(answers: readonly string[], ready = true) {
  const turns = answers.map((answer, index) => `${index === answers.length - 1 ? '*' : index + 1}) ${answer} ;;`);
  const curl = `case $* in */readyz) exit ${ready ? 0 : 22} ;; esac; echo >> $state; case $(wc -l < $state) in ${turns.join(' ')} esac`;
  const fact = apiList('/api/v1/nodes?labelSelector=a', '192.0.2.11');
  const { calls, stdout } = runProgram(fact.argv[2] ?? '', fact.argv.slice(4), { curl, sleep: '' });
  return { result: parseList(stdout), calls: calls.flatMap((call) => /^sleep.*|\/api\/v1.*/.exec(call) ?? []) };
}

test('api_list follows the continue token of the list, not one inside an item', () => {
  const item = { metadata: { continue: 'no' } };
  const custom = curlAnswer(200, { apiVersion: 'a/v1', items: [2], kind: 'AList', metadata: { continue: 'c2', resourceVersion: '7' } });
  const { result, calls } = list([page('c1', 1), custom, page(undefined, item)]);
  expect(result).toEqual({ kind: 'listed', items: [1, 2, item] });
  expect(calls).toEqual(['', '&continue=c1', '&continue=c2'].map((rest) => `/api/v1/nodes?labelSelector=a&limit=500${rest}`));
});

test('api_list waits as long as Retry-After says, and reports an apiserver that keeps throttling as busy', () => {
  const { result, calls } = list([throttled, page(undefined, 1)]);
  expect([result, calls[1]]).toEqual([{ kind: 'listed', items: [1] }, 'sleep 7']);
  const busy = list([page('c1', 1), throttled]).result;
  expect(() => itemsOf(busy, 'the nodes')).toThrow(expect.objectContaining({ code: 'KUBERNETES_BUSY' }));
});

test('api_list gives more time to an apiserver that is ready, and none to one that is not', () => {
  expect(list([timedOut, page(undefined, 1)]).result.kind).toBe('listed');
  expect(list([timedOut]).result.kind).toBe('busy');
  expect(list([timedOut, page(undefined, 1)], false).result.kind).toBe('silent');
});

test('api_list reports why there is no list', () => {
  const closed = list(["echo 'curl: (7) Failed to connect' >&2; echo '==status 000 0.000'; exit 7"]);
  expect([closed.result, closed.calls.length]).toEqual([{ kind: 'silent', reason: 'Failed to connect' }, 1]);
  const forbidden = curlAnswer(403, { kind: 'Status', message: 'nodes is forbidden', reason: 'Forbidden' });
  expect(list([forbidden]).result).toEqual({ kind: 'refused', reason: '403 nodes is forbidden' });
});

test('parseList tells the lists of one script apart, and takes one that was cut off for no answer', () => {
  const stdout = '{"items":[1]}\n==list busy why\n{"items":[2]}\n==list listed\n{"items":[3]}\n';
  expect([0, 1, 2].map((index) => parseList(stdout, index).kind)).toEqual(['busy', 'listed', 'silent']);
});
