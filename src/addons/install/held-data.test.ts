import { expect, test } from 'vitest';
import type { AddonInput } from '../named-addon.ts';
import { goesWith } from './held-data.ts';

const balanced = { type: 'LoadBalancer', ports: [{ port: 80, nodePort: 30_080 }] };
const shrinks = { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } };

test.each([
  ['Service', balanced, { type: 'LoadBalancer', ports: [{ port: 80 }] }, ''],
  ['Service', balanced, { ...balanced, loadBalancerIP: '192.0.2.9' }, 'the address 192.0.2.8, which becomes 192.0.2.9'],
  ['Service', balanced, { type: 'ClusterIP', ports: [{ port: 80 }] }, 'the address 192.0.2.8, the node port 30080'],
  ['StatefulSet', { replicas: 3 }, { replicas: 1 }, ''],
  ['StatefulSet', { replicas: 3, ...shrinks }, { replicas: 1, ...shrinks }, 'the claims and data of the last 2 replicas'],
  ['StatefulSet', { replicas: 3, ...shrinks }, shrinks, 'the claims and data of the last 2 replicas'],
])('a %s with %j that becomes %j loses "%s"', async (kind, before, after, lost) => {
  const one = (spec: object) => [
    {
      apiVersion: 'v1',
      kind,
      metadata: { name: 'a', managedFields: [{ manager: 'helm', fieldsV1: { 'f:spec': { 'f:replicas': {} } } }] },
      spec,
      status: { loadBalancer: { ingress: [{ ip: '192.0.2.8' }] } },
    },
  ];
  const found = await goesWith({} as AddonInput, { deleted: [], live: one(before), wanted: one(after) });
  expect([...found.values()].join().replace(/.*: /, '')).toBe(lost);
});

test.each([
  [{ 'metallb.io/loadBalancerIPs': '192.0.2.8' }, undefined],
  [{ 'metallb.io/loadBalancerIPs': '192.0.2.9' }, '192.0.2.9'],
  [{ 'lbipam.cilium.io/ips': '192.0.2.9' }, '192.0.2.9'],
  [{ 'metallb.io/address-pool': 'inner' }, undefined],
  [{ 'metallb.io/address-pool': 'outer' }, 'one of the pool outer'],
])('a Service with the new annotations %j gets the address %s', async (annotations, instead) => {
  const service = (marks: Record<string, string>) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'a', annotations: marks },
    spec: balanced,
  });
  const live = {
    ...service({ 'metallb.io/ip-allocated-from-pool': 'inner' }),
    status: { loadBalancer: { ingress: [{ ip: '192.0.2.8' }] } },
  };
  const found = await goesWith({} as AddonInput, { deleted: [], live: [live], wanted: [service(annotations)] });
  expect([...found.values()][0]).toBe(instead && `of the Service a: the address 192.0.2.8, which becomes ${instead}`);
});
