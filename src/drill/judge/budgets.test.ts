import { describe, expect, it } from 'vitest';
import type { RecordingHeader } from '../recording/recording.ts';
import { budgetsInForce, readBudget, schemeBudgets } from './budgets.ts';

function budgetsOf(
  scheme: string,
  victims: readonly string[],
  more: Partial<RecordingHeader> = {},
  vipOwner?: string,
  faults: readonly string[] = ['machine-power-off'],
): ReadonlyMap<string, number> {
  const header: RecordingHeader = {
    kind: 'recording',
    format: 1,
    trivet: '0.1.0',
    cluster: 'c',
    scheme,
    drill: 'd',
    fault: 'f',
    machines: [
      { name: 'm1', roles: ['master'] },
      { name: 'l1', roles: ['lb'] },
    ],
    probes: [],
    startedAt: '',
    budgets: {},
    ...more,
  };
  return schemeBudgets(header, { faults, victims, vipOwner });
}

describe('schemeBudgets', () => {
  it.each([
    ['vip-on-masters/none', 'm1', 650],
    ['vip-on-masters/haproxy', 'm1', 900],
    ['external-pair/haproxy', 'm1', 800],
    ['external-pair/haproxy', 'l1', 1000],
    ['local-proxy/haproxy', 'm1', 700],
    ['local-proxy/nginx', 'm1', 1200],
    ['local-care/nft', 'm1', 1000],
    ['external', 'm1', 10_000],
    ['__proto__', 'm1', 10_000],
  ])('%s, %s lost: new connections within %i ms', (scheme, victim, limitMs) => {
    expect(budgetsOf(scheme, [victim]).get('new-connections')).toBe(limitMs);
  });

  it('allows reads and writes the time of an etcd election, which is shorter on a good LAN', () => {
    expect(budgetsOf('vip-on-masters/none', ['m1']).get('writes')).toBe(2000);
    expect(budgetsOf('vip-on-masters/none', ['m1'], { profile: 'good-lan' }).get('writes')).toBe(1000);
  });

  it('limits the cut of watches only if a surviving haproxy or trivet care can cut them', () => {
    expect(budgetsOf('vip-on-masters/haproxy', ['m1'], {}, 'm2').get('watch-cut')).toBe(1450);
    expect(budgetsOf('vip-on-masters/haproxy', ['m1'], {}, 'm1').get('watch-cut')).toBeUndefined();
    expect(budgetsOf('vip-on-masters/none', ['m1'], {}, 'm2').get('watch-cut')).toBeUndefined();
    expect(budgetsOf('local-proxy/haproxy', ['m1']).get('watch-cut')).toBe(1450);
    expect(budgetsOf('local-care/nft', ['m1']).get('watch-cut')).toBe(1250);
  });
});

describe('schemeBudgets by fault', () => {
  const of = (fault: string, scheme = 'vip-on-masters/none') => budgetsOf(scheme, ['m1'], {}, undefined, [fault]);

  it('deaf: allows the VIP holder time to release the VIP, if the scheme has one', () => {
    expect(of('machine-deaf', 'vip-on-masters/haproxy').get('new-connections')).toBe(8000);
    expect(of('machine-deaf', 'vip-on-masters/nginx').get('new-connections')).toBe(900);
    expect(of('machine-deaf', 'local-proxy/haproxy').get('new-connections')).toBe(700);
  });

  it('frozen: allows for timeouts, also of watches', () => {
    expect(of('apiserver-frozen', 'local-care/nft').get('new-connections')).toBe(1500);
    expect(of('apiserver-frozen', 'vip-on-masters/haproxy').get('new-connections')).toBe(1500);
    expect(of('balancer-frozen', 'vip-on-masters/haproxy').get('new-connections')).toBe(8000);
    expect(of('balancer-frozen', 'local-proxy/haproxy').get('new-connections')).toBe(1500);
    expect(of('apiserver-frozen', 'local-care/nft').get('watch-cut')).toBe(6000);
    expect(of('apiserver-killed', 'local-care/nft').get('new-connections')).toBe(1000);
  });

  it('etcd: allows new connections the time of an election too', () => {
    expect(of('etcd-killed').get('new-connections')).toBe(2000);
  });

  it('etcd: does not limit the cut of watches, as the apiserver stays up', () => {
    expect(of('etcd-frozen', 'local-care/nft').get('watch-cut')).toBeUndefined();
    expect(of('etcd-frozen', 'local-care/nft').get('watch')).toBe(10_000);
    expect(of('machine-isolated', 'local-care/nft').get('watch-cut')).toBe(1250);
  });

  it.each(['machine-reboot', 'apiserver-restarted', 'balancer-frozen', 'kubelet-killed'])(
    '%s: does not limit the cut of watches, as no balancer loses an apiserver at once',
    (fault) => expect(of(fault, 'local-proxy/haproxy').get('watch-cut')).toBeUndefined(),
  );

  it('does not limit the cut of watches if a deaf host takes the VIP, or if many balancers check less often', () => {
    expect(budgetsOf('vip-on-masters/haproxy', ['m1'], {}, 'm2', ['machine-deaf']).get('watch-cut')).toBeUndefined();
    const machines = Array.from({ length: 26 }, (_, index) => ({ name: `h${index}`, roles: ['worker'] as const }));
    expect(budgetsOf('local-proxy/haproxy', ['m1'], { machines }).get('watch-cut')).toBeUndefined();
  });

  it.each(['packet-loss', 'packet-delay', 'master-cut-off'])('%s: tolerates slow answers', (fault) => {
    expect([...of(fault, 'local-care/nft')].filter(([name]) => name !== 'recover' && name !== 'own-delay')).toEqual(
      ['new-connections', 'linearizable-reads', 'writes', 'reused-connection', 'watch', 'kubelet', 'application', 'dns'].map((name) => [
        name,
        10_000,
      ]),
    );
  });

  it.each(['scale', 'rolling-update', 'node-drain'])('%s: no request of the application may fail', (exercise) => {
    expect(of(exercise).get('application-failures')).toBe(0);
    expect(of('self-healing').get('application-failures')).toBeUndefined();
  });
});

describe('budgetsInForce', () => {
  it('prefers the command line to the recording, and the recording to the scheme', () => {
    const scheme = new Map([
      ['a', 1],
      ['b', 1],
      ['c', 1],
    ]);
    expect(budgetsInForce(scheme, { b: 2, c: 2 }, new Map([['c', 3]]))).toEqual([
      { name: 'a', limitMs: 1, source: 'scheme' },
      { name: 'b', limitMs: 2, source: 'recording' },
      { name: 'c', limitMs: 3, source: 'command line' },
    ]);
  });
});

describe('readBudget', () => {
  it('parses a name with an optional place, and milliseconds', () => {
    expect(readBudget('new-connections=650')).toEqual(['new-connections', 650]);
    expect(readBudget('watch@worker 2=1500.5ms')).toEqual(['watch@worker 2', 1500.5]);
    expect(readBudget('recover=1.5s')).toEqual(['recover', 1500]);
    expect(readBudget('application-failures@w1=0')).toEqual(['application-failures@w1', 0]);
  });

  it.each(['', 'watch', 'watch=', 'watch=fast', '=5', 'watch=-5', 'dns-failures=1ms', 'dns-failures=0.5', 'watch=1e99', 'Watch=5'])(
    'rejects %j',
    (argument) => {
      expect(() => readBudget(argument)).toThrow(expect.objectContaining({ code: 'USAGE' }));
    },
  );
});
