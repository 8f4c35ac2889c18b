import { expect, test } from 'vitest';
import { flowsTo } from './dead-connections.ts';

const line = (state: string, target: string, backend: string, port: number) =>
  `tcp      6 86399 ${state} src=10.244.3.5 dst=${target} sport=40000 dport=443 src=${backend} dst=10.244.3.5 sport=${port} dport=40000 [ASSURED] mark=0 use=1`;

test('flowsTo: takes the open connections to the pods and the apiserver of that node, and no others', () => {
  const table = [
    line('ESTABLISHED', '10.96.0.1', '192.0.2.13', 6443),
    line('SYN_SENT', '10.96.7.7', '10.244.2.9', 5432),
    line('TIME_WAIT', '10.244.2.9', '10.244.2.9', 443),
    line('ESTABLISHED', '10.96.0.1', '192.0.2.12', 6443),
    line('ESTABLISHED', '192.0.2.13', '192.0.2.13', 443),
    line('ESTABLISHED', '10.96.7.7', '10.244.20.9', 5432),
  ];
  const flows = flowsTo({ kind: 'fenced', node: 'm3', address: '192.0.2.13', podRange: '10.244.2.0/24' }, table.join('\n'));
  expect(flows.map(({ target, backend }) => `${target.ip} ${backend.ip}`)).toEqual(['10.96.0.1 192.0.2.13', '10.96.7.7 10.244.2.9']);
});
