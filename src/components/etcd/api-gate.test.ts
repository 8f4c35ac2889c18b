/** Runs the gate in simulated time. */

import { describe, expect, test } from 'vitest';
import { type Events, simulate } from '../../../test/fake-host/simulate.ts';
import { apiGate } from './api-gate.ts';

const hosts = ['192.0.2.11', '192.0.2.12', '192.0.2.13'] as const;
const [own, peer] = hosts;
const all = (value: string) => Object.fromEntries(hosts.map((host) => [`ready-${host}`, value]));

/** The gate's actions with their times, without renewals of a `shut`. */
function gate(events: Events, seconds: number, address: string = own) {
  const peers = hosts.filter((host) => host !== address);
  const program = () => apiGate({ address, port: 6443, peers });
  const reports = simulate({ program, fakes: 'api-gate-fakes.sh', events, seconds });
  return reports.filter(
    ({ text }, index) => text !== 'shut' || reports.slice(0, index).findLast((one) => !one.text.startsWith('ss'))?.text !== 'shut',
  );
}

const actions = (reports: ReturnType<typeof gate>) => reports.flatMap(({ text }) => (text.startsWith('ss') ? [] : [text]));

describe('apiGate', () => {
  test('shuts after 6 s without etcd while a peer has it, resets the connections once, and opens when etcd is back', () => {
    const [shut, reset, open, ...more] = gate({ 0: all('200'), 5: { [`ready-${own}`]: 'no-etcd' }, 12: all('401') }, 20);
    expect(shut).toMatchObject({ text: 'shut' });
    expect(shut?.seconds).toBeGreaterThan(10);
    expect(shut?.seconds).toBeLessThan(11.6);
    expect(reset?.text).toBe('ss -K state established ( sport = :6443 )');
    expect(open?.text).toBe('open');
    expect(more).toEqual([]);
  });

  test.each([
    ['the quorum is lost and returns', 'no-etcd'],
    ['all apiservers are killed and return', 'refused'],
    ['all apiservers are frozen and go on', 'silent'],
  ])('never shuts while %s', (_, value) => {
    for (const host of hosts) expect(gate({ 0: all('200'), 3: all(value), 9: all('200') }, 13, host)).toEqual([]);
  });

  test('an apiserver that is slow, or not ready for another reason, keeps its clients; a shut gate stays shut for it', () => {
    const slow = { 0: all('200'), 3: { [`ready-${own}`]: 'silent' }, 10: { [`ready-${own}`]: 'not-synced' } };
    expect(gate(slow, 20)).toEqual([]);
    expect(actions(gate({ 0: all('200'), 1: { [`ready-${own}`]: 'no-etcd' }, 8: { [`ready-${own}`]: 'silent' } }, 20))).toEqual(['shut']);
  });

  test('after shutting for less than 15 s it waits twice as long, unless the apiserver was not running', () => {
    const twice = (value: string) => {
      const [first, , , second] = gate(
        { 0: all('200'), 2: { [`ready-${own}`]: value }, 8: all('200'), 12: { [`ready-${own}`]: value } },
        24,
      );
      return [first, second].map((report) => Math.floor(report?.seconds ?? 0));
    };
    const [first, second] = twice('no-etcd');
    expect([first, second]).toEqual([7, 23]);
    expect(twice('refused')[1]).toBeLessThan(17);
  });

  test('at boot it shuts without waiting for 6 s, and opens when no peer has etcd any more; a starting apiserver answers 403', () => {
    const events = {
      0: { ...all('403'), [`ready-${own}`]: 'refused' },
      5: { [`ready-${peer}`]: '200' },
      10: { [`ready-${peer}`]: 'no-etcd' },
    };
    const reports = gate(events, 15);
    expect(actions(reports)).toEqual(['shut', 'open']);
    expect(reports[0]?.seconds).toBeLessThan(6);
  });

  test.each([
    ['joins', 'refused'],
    ['restarts', '200'],
  ])(
    'an apiserver that %s: the gate is open before the apiserver is ready, because the Service kubernetes lists it from then on',
    (_, before) => {
      for (const ready of [14, 14.3, 14.6, 14.9]) {
        const own = (value: string) => ({ [`ready-${hosts[0]}`]: value });
        // In 1.34, comparing the default roles begins a second after the apiserver listens.
        const start = { [ready - 1.2]: own('403'), [ready - 1.1]: own('not-synced'), [ready - 0.8]: own('synced'), [ready]: all('200') };
        const reports = gate({ 0: { ...all('200'), ...own(before) }, 2: own('refused'), ...start }, 20);
        expect(actions(reports)).toEqual(['shut', 'open']);
        expect(reports.at(-1)?.seconds).toBeLessThan(ready);
        // Until then, it would refuse clients that it does not know yet.
        expect(reports.at(-1)?.seconds).toBeGreaterThan(ready - 0.8);
      }
    },
  );

  test.each([0.6, 0.9, 1.2, 1.5, 3])('after %s s of 403, it opens within 0.3 s of informer-sync, and not before', (seconds) => {
    const answer = (value: string) => ({ [`ready-${own}`]: value });
    const synced = 12 + seconds;
    const reports = gate({ 0: all('200'), 2: answer('refused'), 12: answer('403'), [synced]: answer('synced') }, 20);
    expect(actions(reports)).toEqual(['shut', 'open']);
    expect(reports.at(-1)?.seconds).toBeGreaterThanOrEqual(synced);
    expect(reports.at(-1)?.seconds).toBeLessThan(synced + 0.3);
  });

  test('an apiserver that always forbids anonymous clients does not stay behind the gate', () => {
    const events = { 0: all('200'), 2: { [`ready-${own}`]: 'refused' }, 8: { [`ready-${own}`]: '403' } };
    expect(actions(gate(events, 20))).toEqual(['shut', 'open']);
  });

  test('an apiserver that never gets ready stays behind the gate only as long as another one has etcd', () => {
    const stuck = { 0: all('200'), 2: { [`ready-${own}`]: 'refused' }, 8: { [`ready-${own}`]: 'not-synced' } };
    const reports = gate({ ...stuck, 14: { ...all('no-etcd'), [`ready-${own}`]: 'not-synced' } }, 20);
    expect(actions(reports)).toEqual(['shut', 'open']);
    expect(reports.at(-1)?.seconds).toBeLessThan(17);
  });

  test('one failed check is not enough, and neither is an election', () => {
    expect(
      gate({ 0: { ...all('200'), [`ready-${own}`]: 'no-etcd' }, 0.3: all('200'), 5: { [`ready-${own}`]: 'no-etcd' }, 7: all('200') }, 12),
    ).toEqual([]);
  });
});
