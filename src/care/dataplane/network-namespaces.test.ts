import { expect, test } from 'vitest';
import { parseAddress } from '../address.ts';
import { parseInet6, parseLocalTrie } from './network-namespaces.ts';

test('parseLocalTrie: local addresses without networks and broadcasts', () => {
  const trie = `Main:
  +-- 0.0.0.0/0 3 0 5
     |-- 198.51.100.0
        /24 link UNICAST
Local:
  +-- 198.51.100.0/24 2 0 2
     +-- 198.51.100.0/30 2 0 2
        |-- 198.51.100.2
           /32 host LOCAL
     |-- 198.51.100.255
        /32 link BROADCAST
`;
  expect(parseLocalTrie(trie)).toEqual(['198.51.100.2']);
});

test('parseInet6 uses the notation of parseAddress', () => {
  const file = [
    '20010db8000100000000000000000002 02 40 00 80     eth0',
    '00000000000000000000000000000001 01 80 10 80       lo',
    '00000000000000000000ffffc0000201 02 40 00 80     eth0',
  ].join('\n');
  expect(parseInet6(file)).toEqual(['2001:db8:1::2', '::1', '::ffff:192.0.2.1']);
  expect(parseInet6(file)).toEqual(['2001:db8:1:0::2', '::1', '::ffff:c000:201'].map((ip) => parseAddress(`[${ip}]:1`)?.ip));
});
