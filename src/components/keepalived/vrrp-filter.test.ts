/** Which adverts the rules accept. The real nft loads them in test/lab/rendered-files.test.ts. */

import { expect, test } from 'vitest';
import { vrrpFilter } from './vrrp-filter.ts';

test('vrrpFilter drops adverts of its router id from all hosts but the peers; from all hosts without peers', () => {
  const rule = (peers: readonly string[]) => /(@th.*drop)/.exec(vrrpFilter({ virtualRouterId: 51, peers }))?.[1];
  expect(rule(['192.0.2.12', '192.0.2.13'])).toBe(
    '@th,8,8 51 meta l4proto 112 meta nfproto ipv4 ip saddr != { 192.0.2.12, 192.0.2.13 } drop',
  );
  expect(rule([])).toBe('@th,8,8 51 meta l4proto 112 meta nfproto ipv4 drop');
});
