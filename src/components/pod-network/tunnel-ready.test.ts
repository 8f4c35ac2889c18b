import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { ReadFact } from '../../model/fact.ts';
import { hostKernel } from '../host/kernel.ts';
import { hostNetwork } from '../host/network.ts';
import { tunnelDevice } from './tunnel.ts';
import { tunnelReady } from './tunnel-ready.ts';

async function problems({ vxlan = 'loadable', taken = false, silent = false, interfaces = ['eth0'], ignored = '' }) {
  const file = clusterFile({ masters: 1, workers: 1, version: `v1.34.4, ignorePreflightErrors: [${ignored}]` });
  const cluster = bind(specOf(`${file}  network: {tunnel: always}\n`), undefined);
  const facts = {
    [hostKernel.name]: { release: '6.1', features: { vxlan } },
    [hostNetwork.name]: { interfaces },
    'tunnel-port-taken': taken,
  };
  const read = (async (_, { name }) => facts[name] ?? silent) as ReadFact;
  return (await tunnelReady.run({ cluster, hosts: cluster.hosts, read })).map(({ host, message }) => `${host}: ${message}`);
}

test.each([
  [{ vxlan: 'absent' }, 'kernel 6.1 has no vxlan'],
  [{ taken: true }, 'UDP port 8472, which'],
  [{ silent: true }, 'a firewall drops UDP port 8472'],
])('tunnelReady: refuses %o for all hosts at once', async (state, text) => {
  expect(await problems(state)).toEqual(['m1', 'w1'].map((host) => expect.stringContaining(`${host}: ${text}`)));
});

test.each([{}, { taken: true, silent: true, interfaces: [tunnelDevice] }, { silent: true, ignored: 'TunnelPort' }])(
  'tunnelReady: accepts %o',
  async (state) => expect(await problems(state)).toEqual([]),
);
