/** One minor with one control-plane node: about 5 minutes. TRIVET_PORT_SHARING=false measures it without a second apiserver. */

import { expect, test } from 'vitest';
import { outputOf, trivetOk } from '../../lab/on-lab.ts';
import { kubectl } from './upgrade-lab.ts';
import { upgradeSuite } from './upgrade-suite.ts';

const sharing = process.env.TRIVET_PORT_SHARING ?? 'true';

const { name, file, probed, testOutcome } = upgradeSuite({
  name: 'one-node',
  minors: ['1.36', '1.37'],
  variant: { scheme: 'vip-on-masters', proxy: 'none' },
  masters: 1,
  workers: 1,
  kubeadm: { clusterConfiguration: { apiServer: { extraArgs: [{ name: 'permit-port-sharing', value: sharing }] } } },
});

test('a second apiserver serves meanwhile, and the application all the time', async () => {
  const { requests, failures } = await probed('1.36 to 1.37', async () => console.log(await trivetOk('upgrade', '-f', file, '-y')));
  expect(requests.application.failed).toBe(0);
  expect(failures.some((line) => line.includes('ECONNREFUSED'))).toBe(sharing === 'false');
  expect(await outputOf(name, 'm1', `${kubectl} get endpointslices -o name; systemctl list-units 'trivet-*'`)).not.toContain('stand-in');
});

testOutcome();
