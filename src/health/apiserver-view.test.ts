import { expect, test } from 'vitest';
import { apiserverView } from './apiserver-view.ts';

test('an answer that curl cut off counts as none', () => {
  const node = {
    metadata: { name: 'm1', labels: {} },
    spec: {},
    status: { conditions: [], addresses: [], nodeInfo: { kubeletVersion: 'v1.34.4' } },
  };
  const list = JSON.stringify({ kind: 'NodeList', items: [node] });
  const parse = (answer: string) => apiserverView('192.0.2.11').parse({ code: 28, stdout: `1795257621.5\n${answer}\n`, stderr: '' }).nodes;
  expect(parse(`${list}\n==list listed`)).toMatchObject([{ name: 'm1', kubeletVersion: 'v1.34.4' }]);
  expect(parse(list.slice(0, -30))).toEqual([]);
});
