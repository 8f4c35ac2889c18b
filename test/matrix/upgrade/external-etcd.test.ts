/** One minor with members of etcd that systemd runs, which go from 3.6 to 3.7: about 9 minutes. */

import { test } from 'vitest';
import { trivetOk } from '../../lab/on-lab.ts';
import { upgradeSuite } from './upgrade-suite.ts';

const { file, unnoticed, testOutcome } = upgradeSuite({
  name: 'external-etcd',
  minors: ['1.36', '1.37'],
  variant: { scheme: 'local-care', etcd: 'on masters' },
  masters: 3,
  workers: 1,
});

test('no request fails', { timeout: 30 * 60_000 }, () =>
  unnoticed('1.36 to 1.37', async () => console.log(await trivetOk('upgrade', '-f', file, '-y'))),
);

testOutcome();
