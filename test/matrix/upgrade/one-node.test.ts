/** One minor with one control-plane node: about 5 minutes. */

import { expect, test } from 'vitest';
import { trivetOk } from '../../lab/on-lab.ts';
import { upgradeSuite } from './upgrade-suite.ts';

const { file, probed, testOutcome } = upgradeSuite({
  name: 'one-node',
  minors: ['1.36', '1.37'],
  variant: { scheme: 'vip-on-masters', proxy: 'none' },
  masters: 1,
  workers: 1,
});

test('the application serves all the time', async () => {
  const { requests } = await probed('1.36 to 1.37', async () => console.log(await trivetOk('upgrade', '-f', file, '-y')));
  expect(requests.application.failed).toBe(0);
});

testOutcome();
