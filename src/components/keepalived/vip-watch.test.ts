/** Runs the watcher in simulated time. */

import { describe, expect, test } from 'vitest';
import { type Events, type Report, simulate } from '../../../test/fake-host/simulate.ts';
import { type VipWatchInput, vipWatch } from './vip-watch.ts';

const hosts = ['192.0.2.11', '192.0.2.12', '192.0.2.13'] as const;
const [own, peer, third] = hosts;

/** The same answer from the apiserver, the etcd or the kubelet of several hosts. */
const answers = (part: 'api' | 'etcd' | 'kubelet', code: string, of: readonly string[] = hosts) =>
  Object.fromEntries(of.map((host) => [`${part}-${host}`, code]));
const healthy = { ...answers('api', '200'), ...answers('etcd', '200'), ...answers('kubelet', '401'), 'kubelet-127.0.0.1': '200' };

type Kind = Pick<VipWatchInput, 'what' | 'socket' | 'onMaster'>;
const apiserver: Kind = { what: 'apiserver', socket: undefined, onMaster: true };

/** The decisions of the watcher on a host, with their times. */
function decisions(events: Events, seconds: number, address: string = own, kind = apiserver): readonly Report[] {
  const peers = hosts.filter((host) => host !== address);
  const input = { ...kind, address, port: 6443, peers, vip: '192.0.2.100', podSubnet: '10.244.0.0/16' };
  const program = (directory: string) => vipWatch({ ...input, trackFile: `${directory}/track` });
  return simulate({ program, fakes: 'vip-watch-fakes.sh', events, seconds });
}

const values = (events: Events, seconds: number) => decisions(events, seconds).map(({ text }) => text);

/** Seconds from `since` to the next decision. */
function delay(events: Events, since: number): number {
  const next = decisions(events, since + 8).find(({ seconds }) => seconds >= since);
  expect(next?.text).toBe('-254');
  return (next?.seconds ?? 0) - since;
}

describe('vipWatch', () => {
  test('is eligible after two successful checks, and not after two failed ones; 401 serves, 403 is a starting apiserver', () => {
    const here = (code: string) => answers('api', code, [own]);
    expect(values({ 0: healthy, 3: here('403'), 6: here('401'), 9: here('500'), 9.3: here('200') }, 12)).toEqual([
      '-254',
      '0',
      '-254',
      '0',
    ]);
  });

  test('releases the VIP within 0.7 s of a crash of the apiserver, and within 7 s of a freeze', () => {
    expect(delay({ 0: healthy, 2: answers('api', 'refused', [own]) }, 2)).toBeLessThan(0.7);
    expect(delay({ 0: healthy, 2: answers('api', 'silent', [own]) }, 2)).toBeLessThan(7);
  });

  test.each([
    ['apiserver', { ...answers('api', 'silent', [own]), ...answers('etcd', 'silent', [own]) }],
    ['etcd', answers('etcd', 'silent', [own])],
    ['kubelet', { 'kubelet-127.0.0.1': 'silent' }],
  ])('keeps the VIP while the %s pauses for less than 5 s', (_, paused) => {
    // A fake that is silent when a check begins stays so for its whole second.
    for (const start of [2, 2.3]) expect(values({ 0: healthy, [start]: paused, [start + 4]: healthy }, 10)).toEqual(['-254', '0']);
  });

  test('keeps the VIP for 15 s beside a slow etcd that talks with its peers, but not beside one that receives nothing', () => {
    const slow = { ...answers('etcd', 'silent', [own]), sent: '100' };
    expect(values({ 0: healthy, 2: slow, 13: healthy }, 17)).toEqual(['-254', '0']);
    expect(values({ 0: healthy, 2: slow }, 21)).toEqual(['-254', '0', '-254']);
    expect(values({ 0: healthy, 2: { ...slow, received: '2000' } }, 9)).toEqual(['-254', '0', '-254']);
  });

  test('gives the VIP up as soon as the gate refuses its clients, as beside an etcd that defragments', () => {
    const slow = { ...answers('etcd', 'silent', [own]), sent: '100' };
    const last = decisions({ 0: healthy, 2: slow, 8: { gate: 'shut' } }, 11).at(-1);
    expect(last?.text).toBe('-254');
    expect(last?.seconds).toBeGreaterThan(8);
  });

  test('keeps the VIP for 10 s on an apiserver that is too slow for its checks, but answers others', () => {
    const slow = { ...answers('api', 'silent', [own]), sent: '300' };
    expect(values({ 0: healthy, 2: slow, 9: healthy }, 14)).toEqual(['-254', '0']);
    expect(decisions({ 0: healthy, 2: slow }, 16).at(-1)).toEqual({ text: '-254', seconds: expect.closeTo(13.5, -0.5) });
    expect(delay({ 0: healthy, 2: { ...answers('api', 'refused', [own]), sent: '0' } }, 2)).toBeLessThan(0.7);
  });

  test.each([
    ['apiservers are frozen for 3.5 s', 'api', 'silent', 3.5],
    ['apiservers are frozen for 10 s', 'api', 'silent', 10],
    ['apiservers are killed', 'api', 'refused', 5],
    ['apiservers answer with errors', 'api', '500', 5],
    ['etcd members lose their quorum', 'etcd', '500', 8],
  ] as const)('some host stays eligible while all %s', (_, part, code, seconds) => {
    const events = { 0: healthy, 2: answers(part, code), [2 + seconds]: healthy };
    for (const host of hosts) {
      expect(decisions(events, seconds + 5, host).filter(({ seconds, text }) => seconds > 1 && text === '-254')).toEqual([]);
    }
  });

  test('a balancer keeps the VIP while none reaches an apiserver, and releases it when another does', () => {
    const events = { 0: healthy, 2: answers('api', 'silent'), 9: answers('api', '200', [peer]) };
    const kind: Kind = { what: 'balancer', socket: undefined, onMaster: false };
    expect(decisions(events, 14, own, kind).map(({ text }) => text)).toEqual(['-254', '0', '-253', '-254']);
  });

  test('a dead nginx releases the VIP, whatever kubelet and etcd do', () => {
    const kind: Kind = { what: 'balancer', socket: '/run/alive.sock', onMaster: true };
    const events = { 0: { ...healthy, balancer: '200', ...answers('etcd', '500', [own]) }, 6: { balancer: 'refused' } };
    expect(decisions(events, 9, own, kind).map(({ text }) => text)).toEqual(['-254', '0', '-254']);
  });

  test('without its kubelet it stays eligible until another host is healthy', () => {
    const events = {
      0: { ...healthy, ...answers('kubelet', 'refused') },
      3: { 'kubelet-127.0.0.1': 'refused' },
      8: answers('kubelet', '401', [peer]),
      11: { 'kubelet-127.0.0.1': '200' },
    };
    const [, , out, back] = decisions(events, 14);
    expect(out).toMatchObject({ text: '-254' });
    expect(out?.seconds).toBeGreaterThan(8);
    expect(back).toMatchObject({ text: '0' });
  });

  test('restarting the kubelet does not move the VIP', () => {
    expect(values({ 0: healthy, 3: { 'kubelet-127.0.0.1': 'refused' }, 4.5: { 'kubelet-127.0.0.1': '200' } }, 8)).toEqual(['-254', '0']);
  });

  test('without etcd it is the last resort, and releases the VIP when another host is healthy', () => {
    const events = { 0: healthy, 3: answers('etcd', '500'), 10: answers('etcd', '200', [peer]), 13: answers('etcd', '200', [own]) };
    expect(values(events, 16)).toEqual(['-254', '0', '-253', '-254', '0']);
  });

  test('the first host of a new cluster keeps the VIP while its nginx pauses', () => {
    const off = { ...answers('api', 'refused', [peer, third]), ...answers('kubelet', 'refused', [peer, third]) };
    const events = { 0: { ...healthy, ...off, balancer: '200' }, 8: { balancer: 'refused' }, 10: { balancer: '200' } };
    const kind: Kind = { what: 'balancer', socket: '/run/alive.sock', onMaster: true };
    expect(decisions(events, 13, own, kind).map(({ text }) => text)).toEqual(['-254', '0', '-253', '0']);
  });

  test('without etcd it releases the VIP when no other control-plane node answers', () => {
    const off = { ...answers('api', 'refused', [peer, third]), ...answers('kubelet', 'refused', [peer, third]) };
    const events = { 0: { ...healthy, ...off }, 4: answers('etcd', '500', [own]), 12: answers('kubelet', '403', [peer]) };
    expect(values(events, 15)).toEqual(['-254', '0', '-254', '-253']);
  });

  test.each([1.3, 2, 3, 30])('cut off, it releases the VIP for good, also if its apiserver is silent for %f s at a time', (period) => {
    const cut = { ...answers('api', 'silent'), ...answers('kubelet', 'silent'), ...answers('etcd', 'silent') };
    const turns = Array.from({ length: Math.floor(20 / period) }, (_, turn) => [
      3 + (turn + 1) * period,
      answers('api', turn % 2 === 0 ? '200' : 'silent', [own]),
    ]);
    const found = decisions({ 0: healthy, 3: cut, ...Object.fromEntries(turns), 25: healthy }, 31);
    expect(found.findLast(({ seconds }) => seconds < 10)?.text).toBe('-254');
    expect(found.filter(({ seconds }) => seconds >= 10).map(({ text, seconds }) => [text, seconds > 25])).toEqual([['0', true]]);
  });

  test('the first host of a new cluster keeps the VIP while its apiserver pauses', () => {
    const off = { ...answers('api', 'refused', [peer, third]), ...answers('kubelet', 'refused', [peer, third]) };
    const events = { 0: { ...healthy, ...off }, 8: answers('api', '500', [own]), 10: answers('api', '200', [own]) };
    expect(values(events, 13)).toEqual(['-254', '0', '-253', '0']);
  });

  test('without etcd it releases the VIP when no other host has sent anything for 5 s', () => {
    const events = { 0: { ...healthy, received: '4999' }, 3: answers('etcd', '500'), 10: { received: '5000' }, 12: { received: '70' } };
    expect(values(events, 15)).toEqual(['-254', '0', '-253', '-254', '-253']);
    expect(values({ 0: { ...healthy, received: '12345' } }, 5)).toEqual(['-254', '0']);
  });

  test('ignores an election of 2 s', () => {
    expect(values({ 0: healthy, 3: answers('etcd', '500', [own]), 5: healthy }, 9)).toEqual(['-254', '0']);
  });

  test('a host that boots without etcd is not eligible while another is healthy', () => {
    expect(values({ 0: { ...healthy, ...answers('etcd', '500', [own]) }, 6: healthy }, 9)).toEqual(['-254', '0']);
    expect(decisions({ 0: { ...healthy, ...answers('etcd', '500', [own]) }, 6: healthy }, 9)[1]?.seconds).toBeGreaterThan(6);
  });
});
