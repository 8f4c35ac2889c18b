/** Mixed hosts in use get a patch, an archive, an add-on, a new address and other settings. */

import { test } from 'vitest';
import { trivetOk } from '../lab/on-lab.ts';
import { anySizeSuite } from '../lab/parts/any-size-suite.ts';
import { fill } from '../lab/parts/in-use.ts';
import { mixedLab } from '../lab/parts/mixed-lab.ts';
import { settingsSuite } from '../lab/parts/settings-suite.ts';
import { patchUpgradeSuite } from '../lab/parts/two-patches.ts';
import { underClients } from '../lab/parts/under-clients.ts';

const name = 'changes';
const { cluster, step } = mixedLab(name);

test('the cluster is created and filled', async () => {
  await trivetOk('up', '-f', cluster().file, '-y');
  await fill(name);
});

underClients(name, () => {
  patchUpgradeSuite(name, step);
  anySizeSuite(name, step);
});

// Last, as it leaves Secrets encrypted.
settingsSuite({ step, cluster });
