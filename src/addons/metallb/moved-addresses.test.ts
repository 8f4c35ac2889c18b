import { expect, test } from 'vitest';
import { clusterWith } from '../../../test/fake-host/addon-input.ts';
import { movedAddresses } from './moved-addresses.ts';

const pool = (range: string, name = 'trivet') => ({
  apiVersion: 'metallb.io/v1beta1',
  kind: 'IPAddressPool',
  metadata: { name },
  spec: { addresses: [range], avoidBuggyIPs: true },
});
const service = (name: string, ip: string, annotations = {}) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, annotations: { 'metallb.io/ip-allocated-from-pool': 'trivet', ...annotations } },
  spec: { type: 'LoadBalancer' },
  status: { loadBalancer: { ingress: [{ ip }] } },
});
const asks = (address: string) => ({ 'metallb.io/loadBalancerIPs': address });
const live = [pool('192.0.2.10-192.0.2.20'), service('a', '192.0.2.10'), service('b', '192.0.2.11')];

test.each([
  ['192.0.2.10-192.0.2.11', []],
  ['192.0.2.11 - 192.0.2.20', ['192.0.2.10, which becomes 192.0.2.12']],
  ['192.0.2.11/32', ['192.0.2.10; no other is free']],
  ['192.0.2.3/29', ['192.0.2.10, which becomes one of 192.0.2.1, 192.0.2.2', '192.0.2.11, which becomes one of 192.0.2.1, 192.0.2.2']],
  ['192.0.2.9/32', [10, 11].map((last) => `192.0.2.${last}, which becomes 192.0.2.9, or none: too few are free`)],
])('movedAddresses names both addresses when the pool becomes %s', async (range, moves) => {
  const { destroys } = await movedAddresses(clusterWith(live), { wanted: [pool(range)], deleted: [] });
  expect(destroys.map((line) => line.replace(/^of the Service \w: the address /, ''))).toEqual(moves);
});

test('movedAddresses counts other pools, and Services that ask for their address', async () => {
  const cluster = clusterWith([...live, pool('192.0.2.10/31', 'other'), service('c', '192.0.2.12', asks('192.0.2.12'))]);
  expect((await movedAddresses(cluster, { wanted: [], deleted: [pool('')] })).destroys).toEqual([
    'of the Service c: the address 192.0.2.12; it asks for that one, and gets no other',
  ]);
});

test('movedAddresses refuses a run in which a Service could take the new address of another', async () => {
  const wanted = [pool('192.0.2.30-192.0.2.40'), service('b', '', asks('192.0.2.30'))];
  const { problems } = await movedAddresses(clusterWith(live), { wanted, deleted: [] });
  expect(problems).toMatchObject([{ severity: 'error', message: expect.stringContaining('could take 192.0.2.30 before the Service b') }]);
});
