/** Runs the watcher in simulated time. */

import { expect, test } from 'vitest';
import { simulate } from '../../../test/fake-host/simulate.ts';
import { etcdWatch } from './etcd-watch.ts';

test('etcdWatch resets the connections to a member that leaves three retransmissions unacknowledged, and no others', () => {
  const reports = simulate({
    program: () => etcdWatch({ members: ['192.0.2.12', '192.0.2.13'], everySeconds: 1 }),
    fakes: 'etcd-watch-fakes.sh',
    events: {
      0: { retransmitted: '2', 'timer-192.0.2.12': 'timer:(keepalive,9.8sec,0)', 'timer-192.0.2.13': 'timer:(on,200ms,2)' },
      2: { retransmitted: '3', 'timer-192.0.2.13': 'timer:(on,1.6sec,3)' },
      3: { 'timer-192.0.2.13': '' },
    },
    seconds: 5,
  });
  expect(reports.filter(({ text }) => text !== 'ss')).toEqual([
    { seconds: 2, text: '-K dst 192.0.2.13 and ( dport = :2379 or dport = :2380 or sport = :2380 )' },
  ]);
  expect([...new Set(reports.map(({ seconds }) => seconds))], 'ss runs only after a retransmission').toEqual([0, 2]);
});

test('etcdWatch follows a closed window, whose probes the kernel does not count', () => {
  const reports = simulate({
    program: () => etcdWatch({ members: ['192.0.2.12'], everySeconds: 1 }),
    fakes: 'etcd-watch-fakes.sh',
    events: {
      0: { retransmitted: '2' },
      10: { 'timer-192.0.2.12': 'timer:(persist,1sec,0)' },
      70: { 'timer-192.0.2.12': 'timer:(persist,9sec,3)' },
    },
    seconds: 70,
  });
  expect(reports.filter(({ text }) => text !== 'ss').map(({ seconds }) => seconds)).toEqual([70]);
});
