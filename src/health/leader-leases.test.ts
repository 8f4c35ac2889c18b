import { expect, test } from 'vitest';
import { leadersOf } from './leader-leases.ts';

/** Captured on a control-plane node with Kubernetes 1.34.4. The scheduler's lease is as left by a leader that stepped down. */
const captured = `{"apiVersion":"v1","kind":"List","items":[
{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"kube-scheduler","namespace":"kube-system","resourceVersion":"714"},
"spec":{"acquireTime":"2026-11-21T10:39:25.206359Z","holderIdentity":"","leaseDurationSeconds":1,"leaseTransitions":1,"renewTime":"2026-11-21T10:40:01.490000Z"}},
{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"kube-controller-manager","namespace":"kube-system"},
"spec":{"acquireTime":"2026-11-21T10:39:25.206359Z","holderIdentity":"m1_808acccd-a943-41ca-9a7c-99635be7a398","leaseDurationSeconds":15,"leaseTransitions":0,"renewTime":"2026-11-21T10:40:20.490000Z"}}]}
`;

test('leadersOf: the holder, since when, and the age of the last renewal', () => {
  expect(leadersOf(JSON.parse(captured).items, 1795257621.49 * 1000)).toEqual([
    {
      of: 'kube-controller-manager',
      holder: 'm1',
      since: '2026-11-21T10:39:25.206359Z',
      renewedSecondsAgo: 1,
      current: true,
      transitions: 0,
    },
    {
      of: 'kube-scheduler',
      holder: undefined,
      since: '2026-11-21T10:39:25.206359Z',
      renewedSecondsAgo: 20,
      current: false,
      transitions: 1,
    },
  ]);
});

test('leadersOf: missing leases have no holder', () => {
  expect(leadersOf([], 1795257621.5 * 1000).map(({ of, holder, current }) => [of, holder, current])).toEqual([
    ['kube-controller-manager', undefined, false],
    ['kube-scheduler', undefined, false],
  ]);
});
