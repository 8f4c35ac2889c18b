/** Runs the programs that list the nodes, with a fake curl. */

import { expect, test } from 'vitest';
import { curlAnswer, runProgram } from '../../../test/fake-host/run-program.ts';
import { clusterNodes, nodesReady } from './cluster-nodes.ts';

const node = (name: string, podCIDR: string | undefined, ready = true) => ({
  metadata: { name, managedFields: [{ fieldsV1: { 'f:spec': { 'f:podCIDR': {} } } }] },
  spec: { podCIDR },
  status: { conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
});
const list = (...items: readonly ReturnType<typeof node>[]) => curlAnswer(200, { kind: 'NodeList', items });
const both = list(node('m1', '10.244.0.0/24'), node('w1', '10.244.1.0/24'));

function nodes(expected: readonly string[], curl: string) {
  const fact = clusterNodes(expected);
  const { status, calls, stdout, stderr } = runProgram(`echo ${expected.join(' ')} | { ${fact.argv[2]}\n}`, [], {
    curl,
    sleep: '',
    sed: fakeSed,
  });
  return {
    calls: calls.filter((call) => call.startsWith('curl')).length,
    url: calls
      .find((call) => call.includes('https://'))
      ?.split(' ')
      .at(-1),
    read: () => fact.parse({ code: status ?? 1, stdout, stderr }),
  };
}

/** admin.conf is not on this computer. */
const fakeSed = `case $* in *admin.conf) echo https://api.example:6443 ;; *) exec /usr/bin/sed "$@" ;; esac`;

test('clusterNodes asks the endpoint once if every expected node has a pod range', () => {
  const { calls, url, read } = nodes(['m1', 'w1'], both);
  expect([calls, url]).toEqual([1, 'https://api.example:6443/api/v1/nodes?limit=500']);
  expect(read().map(({ name, podCidr }) => `${name} ${podCidr}`)).toEqual(['m1 10.244.0.0/24', 'w1 10.244.1.0/24']);
});

test('clusterNodes waits for a node that has no pod range yet', () => {
  const late = `echo >> $state; [ $(wc -l < $state) -lt 3 ] && ${list(node('m1', '10.244.0.0/24'), node('w1', undefined))} || ${both}`;
  expect(nodes(['m1', 'w1'], late).calls).toBe(3);
  expect(nodes(['m1'], late).calls).toBe(1);
});

test('clusterNodes fails with the reason that curl gives', () => {
  const { read } = nodes([], 'echo "curl: (7) connection refused" >&2; exit 7');
  expect(read).toThrow('the nodes cannot be listed: connection refused');
});

test('nodesReady names the nodes that are missing or not Ready', () => {
  const run = (...names: readonly string[]) => {
    const curl = list(node('m1', undefined), node('w1', undefined, false), node('w10', undefined));
    const { status, stdout } = runProgram(nodesReady(names)[2] ?? '', names, { curl, sed: fakeSed });
    return `${status} ${stdout}`;
  };
  expect(run('m1', 'w10')).toBe('0 ');
  expect(run('m1', 'w1', 'w2')).toBe('1 not Ready: w1 w2\n');
});
