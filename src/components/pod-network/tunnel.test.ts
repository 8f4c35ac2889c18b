import { expect, test } from 'vitest';
import { testCluster } from '../../health/preflight/healthy-survey.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { tunnelTest } from './tunnel.ts';

const subnet = 'eth0 000200C0 00000000 0001 0 0 0 00FFFFFF';
const router = 'eth0 00000000 010200C0 0003 0 0 0 00000000';

/** The nodes with a tunnel to w1, which has these lines in /proc/net/route. */
async function peersOf(routes: readonly string[], cluster: Cluster = testCluster) {
  const read: ReadFact = async ({ name, internalAddress }, fact) => {
    const lines = [
      '==section trie',
      `|-- ${internalAddress}`,
      '/32 host LOCAL',
      '==section routes',
      'Iface',
      ...(name === 'w1' ? routes : [subnet]),
    ];
    return fact.parse({ code: 0, stdout: lines.join('\n'), stderr: '' });
  };
  const needsTunnel = await tunnelTest(cluster, read);
  const pairs = cluster.hosts.flatMap((one) => cluster.hosts.map((other) => [one, other] as const));
  for (const [one, other] of pairs) expect(needsTunnel(one, other)).toBe(needsTunnel(other, one));
  return pairs.flatMap(([one, other]) => (one.name === 'w1' && needsTunnel(one, other) ? [other.name] : []));
}

test.each([
  ['one subnet', [router, subnet], []],
  ['a /32 address', [router], ['m1', 'm2', 'm3']],
  ['a route to a single neighbour', [router, 'eth0 0B0200C0 00000000 0005 0 0 0 FFFFFFFF'], ['m2', 'm3']],
  ['a default route without a gateway', ['eth0 00000000 00000000 0001 0 0 0 00000000'], []],
  ['a plain route to pods that the kernel has accepted', [router, 'eth0 0001F40A 0C0200C0 0003 0 0 0 00FFFFFF'], ['m1', 'm3']],
])('tunnelTest: %s', async (_, routes, peers) => {
  expect(await peersOf(routes)).toEqual(peers);
});

test('tunnelTest: always includes neighbours', async () => {
  expect(await peersOf([subnet], { ...testCluster, network: { ...testCluster.network, tunnel: 'always' } })).toEqual(['m1', 'm2', 'm3']);
});
