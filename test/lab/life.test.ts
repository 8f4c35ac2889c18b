/**
 * The life of a cluster that is in use: its settings change, certificates are renewed, data are lost and restored, hosts go and come back.
 * No step may violate a disruption budget, or change what is not trivet's.
 */

import { beforeAll, test } from 'vitest';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import type { Lab } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit, quick, testBundle, trivetOk } from './on-lab.ts';
import { backupSuite } from './parts/backup-suite.ts';
import { certsSuite } from './parts/certs-suite.ts';
import { doctorSuite } from './parts/doctor-suite.ts';
import { endLabAfterAll, keptLab } from './parts/end-lab.ts';
import { fillSuite } from './parts/fill-suite.ts';
import { fill, harmingNothing, type Losses } from './parts/in-use.ts';
import { memberSuite } from './parts/member-suite.ts';
import { expectOldScriptsToWork } from './parts/old-scripts.ts';
import { settingsSuite } from './parts/settings-suite.ts';

const name = 'lifetest';
const file = labDirectories(name).clusterFile;
let lab: Lab;

beforeAll(async () => {
  lab = (await keptLab(name)) ?? (await createCluster());
});

async function createCluster(): Promise<Lab> {
  const bundle = await testBundle();
  await labDown(name, { emit });
  const made = await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle, emit });
  await trivetOk('up', '-f', file, '-y');
  return made.lab;
}

endLabAfterAll(name, file);

test('scripts for earlier releases work', () => expectOldScriptsToWork(name));

test('lab fill puts the cluster in use', async () => void (await fill(name)));

const shared = {
  step: (what: string, work: () => Promise<void>, losses?: Losses) =>
    test(what, async () => void (await harmingNothing(name, work, losses))),
  cluster: () => ({ lab, file }),
};

doctorSuite({ ...shared, quick });
certsSuite({ ...shared, quick });
// Harms the cluster on purpose, and fills it again.
fillSuite({ ...shared, step: (what, work) => test(what, work) });
memberSuite(shared);
backupSuite(shared);
// Last, as the short version leaves the settings changed.
settingsSuite({ ...shared, quick });
