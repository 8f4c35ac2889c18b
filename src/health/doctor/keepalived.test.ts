/** Judges keepalived files as tutorials print them. */

import { describe, expect, test } from 'vitest';
import { found, type Seen } from './examined.ts';
import { keepalived } from './keepalived.ts';
import { parseKeepalived } from './keepalived-file.ts';
import { virtualRouter } from './virtual-router.ts';

interface Settings {
  readonly script?: string;
  readonly weight?: string;
  readonly instance?: string;
  readonly priority?: number;
  readonly peers?: readonly number[];
  readonly tracked?: string;
}

/** Without traps, unless `settings` adds one. */
const file = (
  own: number,
  { script = 'curl -sfk https://127.0.0.1:6443/readyz', weight = '', priority = 100 - own, ...more }: Settings = {},
) => `
global_defs {
    script_user root            # 脚本执行者
    enable_script_security
}
vrrp_script check {
    script "${script}"
    interval 2 ${weight}
}
vrrp_instance VI_1 {
    state  BACKUP               # MASTER 或者 BACKUP
    interface eth0
    virtual_router_id 251
    priority ${priority}
    ${more.instance ?? ''}
    authentication {
        auth_type PASS
    }
    track_script {
        ${more.tracked ?? 'check'}
    }
    unicast_src_ip 192.0.2.1${own}
    unicast_peer { ${(more.peers ?? [1, 2, 3].filter((other) => other !== own)).map((other) => `\n192.0.2.1${other}`).join('')}
    }
    virtual_ipaddress {
        192.0.2.100/24 dev eth0
    }
}
`;

const files = (settings: Settings, on: readonly number[] = [1, 2, 3]): NonNullable<Seen['texts']> =>
  Object.fromEntries([1, 2, 3].map((own) => [`m${own}`, { keepalived: file(own, on.includes(own) ? settings : {}) }]));

describe('keepalived', () => {
  test('no finding for files that fit together', () => {
    expect(found(keepalived, { texts: files({}) })).toEqual([]);
  });

  test.each<[string, Settings, readonly number[], RegExp]>([
    [
      'a check of the process only',
      { script: 'killall -0 kube-apiserver' },
      [1],
      /^m1: check only checks that a process exists \(killall -0/,
    ],
    [
      'nopreempt with a weight',
      { weight: '\nweight -20', instance: 'nopreempt' },
      [2],
      /^m2: nopreempt with weight -20 in check: no other host takes/,
    ],
    [
      'a weight that is too small',
      { weight: '\nweight -2', priority: 150 },
      [1],
      /^m1: a failure of check lowers priority 150 by 2, and no other/,
    ],
    ['a weight in track_script', { tracked: 'check weight -5', instance: 'nopreempt' }, [2], /^m2: nopreempt with weight -5 in check/],
    ['the version of an instance', { instance: 'version 3' }, [2], /^vrrp_version .* 3 on m2/],
    ['an undefined script', { tracked: 'check_nginx' }, [1], /^m1: track_script check_nginx is defined nowhere/],
    ['a missing peer', { peers: [2] }, [1], /^m1: unicast_peer lacks m3/],
    ['equal priorities', { priority: 90 }, [1, 2], /^m1, m2 have the same priority 90/],
  ])('%s is found', (_, settings, on, message) => {
    expect(found(keepalived, { texts: files(settings, on) })).toEqual([expect.stringMatching(message)]);
  });

  test('settings that must agree', () => {
    const differing = (change: (text: string) => string) => {
      const texts = files({});
      return found(keepalived, { texts: { ...texts, m3: { keepalived: change(texts.m3?.keepalived ?? '') } } });
    };
    expect(differing((text) => text.replace('id 251', 'id 51'))).toEqual([
      'virtual_router_id for 192.0.2.100 differs: 251 on m1, m2, 51 on m3: these hosts ignore each other, and both hold the address',
    ]);
    expect(differing((text) => text.replace('priority 97', 'priority 97\nadvert_int 3'))).toEqual([expect.stringMatching(/^advert_int/)]);
    expect(differing((text) => text.replace('global_defs {', 'global_defs {\nvrrp_version 3'))).toEqual([
      expect.stringMatching(/^vrrp_version/),
    ]);
    expect(differing((text) => text.replace(/unicast_peer \{[^}]*\}/, ''))).toEqual([
      expect.stringMatching(/^unicast_peer .* none \(multicast\) on m3/),
    ]);
    expect(found(keepalived, { texts: { ...files({}), m1: { keepalived: file(1), 'keepalived-password': 'a1' } } })).toEqual([
      expect.stringMatching(/^auth_pass for 192.0.2.100 differs/),
    ]);
  });

  test('the first article: three hosts start as MASTER, and the script that they track does not exist', () => {
    const text = (priority: number) => `vrrp_instance VI_1 {
state MASTER
interface ens33
virtual_router_id 51 # VRRP 路由 ID实例,每个实例是唯一的
priority ${priority}
advert_int 1
authentication {
auth_type PASS
}
virtual_ipaddress {
192.0.2.100/24
}
track_script {
check_nginx
}
}`;
    const lines = found(keepalived, {
      texts: { m1: { keepalived: text(100) }, m2: { keepalived: text(90) }, m3: { keepalived: text(80) } },
    });
    expect(lines).toContainEqual(expect.stringMatching(/^m1, m2, m3 all start as MASTER/));
    expect(lines).toContainEqual(expect.stringMatching(/^m2: track_script check_nginx is defined nowhere/));
    expect(lines).toContainEqual(expect.stringMatching(/^m3: there is no interface ens33 \(eth0\)/));
  });

  test('a script whose program is missing, and no check at all', () => {
    const texts = files({});
    expect(found(keepalived, { texts: { ...texts, m2: { ...texts.m2, 'keepalived-missing-programs': 'killall' } } })).toEqual([
      'm2: the check script killall does not exist: the check always fails',
    ]);
    const without = (texts.m1?.keepalived ?? '').replace(/track_script \{[^}]*\}/, '');
    expect(found(keepalived, { texts: { ...texts, m1: { keepalived: without } } })).toEqual([
      expect.stringMatching(/^m1: keepalived checks nothing/),
    ]);
  });
});

test('virtualRouter: another cluster uses the same id', () => {
  const advert = (source: string, virtualRouterId: number) => ({ source, virtualRouterId, priority: 100, version: 2 });
  const vrrp = { from: 'm1', adverts: [advert('192.0.2.12', 251), advert('192.0.2.77', 251), advert('192.0.2.78', 9)] };
  expect(found(virtualRouter, { texts: files({}), survey: { vrrp } })).toEqual([
    '192.0.2.77, which is not a host of this cluster, uses the virtual router id 251 too',
  ]);
});

test('parseKeepalived: quotes, comments and braces on one line', () => {
  expect(parseKeepalived(file(1, { weight: '\nweight -20' }))).toMatchObject({
    instances: [
      {
        name: 'VI_1',
        state: 'BACKUP',
        id: 251,
        priority: 99,
        addresses: ['192.0.2.100'],
        checks: [{ name: 'check', command: 'curl -sfk https://127.0.0.1:6443/readyz', weight: -20 }],
        source: '192.0.2.11',
        peers: ['192.0.2.12', '192.0.2.13'],
      },
    ],
  });
});

describe('parseKeepalived reads as keepalived 2.2 does', () => {
  const instance = (text: string) => parseKeepalived(text).instances[0];
  const weighted = file(1, { weight: '\nweight -20' });

  test('the weight in track_script wins, also if it is 0', () =>
    expect(instance(file(1, { weight: '\nweight -20', tracked: 'check weight 0' }))?.checks).toMatchObject([{ weight: 0 }]));

  test('a sync group adds its checks, and drops those with a weight', () => {
    const group =
      "vrrp_script shared {\nscript '/bin/check #1'\n}\nvrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\ntrack_script {\nshared\n}\n}";
    expect(instance(`${weighted}${group}`)?.checks).toMatchObject([{ name: 'shared', command: '/bin/check #1', weight: 0 }]);
  });

  test('parameters, lines for one host, and the last of repeated settings', () => {
    const lines = '@m1 priority $HIGH\n@m2 priority 5\n@^m1 nopreempt';
    expect(instance(`$HIGH=120\n${file(1, { instance: lines })}# host m1.example.org`)).toMatchObject({ priority: 120, nopreempt: false });
  });

  test.each(['priority $UNKNOWN', '~SEQ(I, 1, 2) priority 1', '@main priority 5'])('a file with %s is not examined', (line) => {
    expect(found(keepalived, { texts: files({ instance: line }, [2]) })).toEqual([
      expect.stringMatching(/^m2: keepalived.conf was not examined/),
    ]);
  });
});
