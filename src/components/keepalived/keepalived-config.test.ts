/** Requirements of keepalived on its configuration file. */

import { describe, expect, test } from 'vitest';
import { type KeepalivedInput, keepalivedConfig } from './keepalived-config.ts';

const input: KeepalivedInput = {
  name: 'm1',
  address: '192.0.2.11',
  peers: ['192.0.2.12', '192.0.2.13'],
  vip: '192.0.2.100',
  interface: 'eth0',
  virtualRouterId: 51,
  priority: 250,
  advertSeconds: 0.2,
  preempt: false,
  multicast: false,
  trackFile: '/run/trivet-vip/serves',
  virtualServers: '',
};

describe('keepalivedConfig', () => {
  test.each([false, true])('preempt %s: the instance starts as BACKUP, with nopreempt only if preemption is off', (preempt) => {
    const text = keepalivedConfig({ ...input, preempt });
    expect([...text.matchAll(/^\s*state (\S+)$/gm)].map((match) => match[1])).toEqual(['BACKUP']);
    expect(/^\s*nopreempt$/m.test(text)).toBe(!preempt);
  });

  test('lists the peers without the host itself, and the VIP as a /32 address', () => {
    const text = keepalivedConfig(input);
    expect(/unicast_peer \{([^}]*)\}/.exec(text)?.[1]?.split(/\s+/).filter(Boolean)).toEqual(['192.0.2.12', '192.0.2.13']);
    expect(text).toMatch(/^\s*unicast_src_ip 192\.0\.2\.11$/m);
    expect(/virtual_ipaddress \{([^}]*)\}/.exec(text)?.[1]?.trim()).toBe('192.0.2.100/32 dev eth0');
  });

  test('a second host changes only the list of peers, which keepalived reloads without dropping the VIP', () => {
    const [alone, pair] = [[], ['192.0.2.12']].map((peers) => keepalivedConfig({ ...input, peers }));
    expect(alone).toBe(pair?.replace('192.0.2.12', input.address));
  });

  test('two hosts differ only in name, addresses and priority: with another router or interval, both would hold the VIP', () => {
    const first = keepalivedConfig(input).split('\n');
    const second = keepalivedConfig({ ...input, name: 'm2', address: '192.0.2.12', peers: ['192.0.2.11', '192.0.2.13'], priority: 165 });
    const own = second.split('\n').flatMap((line) => (first.includes(line) ? [] : [line.trim()]));
    expect(own).toEqual(['router_id m2', 'priority 165', 'unicast_src_ip 192.0.2.12', '192.0.2.11']);
  });

  test('braces are balanced', () => {
    const code = keepalivedConfig(input).replaceAll(/#.*/g, '');
    expect(code.split('{').length).toBe(code.split('}').length);
  });
});
