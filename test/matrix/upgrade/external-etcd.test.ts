/** One minor with members of etcd that systemd runs, which go from 3.6 to 3.7: about 9 minutes. */

import { expect, test } from 'vitest';
import { outputOf, trivetOk } from '../../lab/on-lab.ts';
import { upgradeSuite } from './upgrade-suite.ts';

const { name, file, unnoticed, expectMinor, testOutcome } = upgradeSuite({
  name: 'external-etcd',
  minors: ['1.36', '1.37'],
  variant: { scheme: 'local-care', etcd: 'on masters' },
  masters: 3,
  workers: 1,
});

test('a feature gate that the new kubelet no longer has is found before anything restarts', async () => {
  const config = '/var/lib/kubelet/config.yaml';
  await outputOf(name, 'w1', `echo 'featureGates: {SidecarContainers: true}' >> ${config}`);
  await expect.soft(trivetOk('upgrade', '-f', file, '-y')).rejects.toThrow('SidecarContainers');
  await outputOf(name, 'w1', `sed -i /SidecarContainers/d ${config}`);
  await expectMinor('1.36');
});

test('no request fails', { timeout: 30 * 60_000 }, () =>
  unnoticed('1.36 to 1.37', async () => console.log(await trivetOk('upgrade', '-f', file, '-y'))),
);

testOutcome();
