/** One minor with one control-plane node: about 7 minutes. */

import { expect, test } from 'vitest';
import { versionsToBuild } from '../../../src/versions/versions.ts';
import { healthyStatus, trivetOk } from '../../lab/on-lab.ts';
import { plantCrashingImage } from './crashing-image.ts';
import { upgradeSuite } from './upgrade-suite.ts';

const { name, file, probed, testOutcome } = upgradeSuite({
  name: 'one-node',
  minors: ['1.36', '1.37'],
  variant: { scheme: 'vip-on-masters', proxy: 'none' },
  masters: 1,
  workers: 1,
});

test('after a release that crashes, the former apiserver serves again', async () => {
  await trivetOk('upgrade', '--prepare', '-f', file, '-y');
  const repair = await plantCrashingImage(name, ['m1'], versionsToBuild('1.37').kubernetes);
  await probed('a broken release', async () => {
    await expect(trivetOk('upgrade', '-f', file, '-y')).rejects.toThrow(/this release is broken.*runs with its former settings again/s);
    await healthyStatus(file);
  }).finally(repair);
});

test('the application serves all the time', async () => {
  const { requests } = await probed('1.36 to 1.37', async () => console.log(await trivetOk('upgrade', '-f', file, '-y')));
  expect(requests.application.failed).toBe(0);
});

testOutcome();
