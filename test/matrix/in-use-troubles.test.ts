/**
 * What goes wrong in a cluster that is in use (`trivet lab fill`): webhooks that are down, budgets, full disks, alarms, lost hosts.
 * No step may violate a budget, or change what is not trivet's. With TRIVET_KEEP_LAB=1, `-t NAME` repeats one on the same lab;
 * TRIVET_LAB is its name.
 */

import { beforeAll, test } from 'vitest';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { type Lab, requireLab } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit, testBundle, trivetOk } from '../lab/on-lab.ts';
import { drainSuite } from '../lab/parts/drain-suite.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { fullEtcdSuite } from '../lab/parts/full-etcd-suite.ts';
import { guardSuite } from '../lab/parts/guard-suite.ts';
import { fill, harmingNothing, type Losses } from '../lab/parts/in-use.ts';
import { lastDiskSuite } from '../lab/parts/last-disk-suite.ts';
import { ownershipSuite } from '../lab/parts/ownership-suite.ts';
import { runningSuite } from '../lab/parts/running-suite.ts';

const name = process.env.TRIVET_LAB ?? 'troubles';
const file = labDirectories(name).clusterFile;
let lab: Lab;

beforeAll(async () => {
  if ((await keptLab(name)) === undefined) {
    const bundle = await testBundle();
    await labDown(name, { emit });
    await labUp({ name, shape: { masters: 3, workers: 2, etcd: 0, lb: 0 }, bundle, vip: true, emit });
    await trivetOk('up', '-f', file, '-y');
  }
  lab = await requireLab(name);
}, 60 * 60_000);

endLabAfterAll(name, file);

const shared = {
  step: (what: string, work: () => Promise<void>, losses?: Losses) =>
    test(what, { timeout: 45 * 60_000 }, async () => {
      // Replaces the pods that the last step has destroyed.
      await fill(name);
      await harmingNothing(name, work, losses);
    }),
  cluster: () => ({ lab, file }),
};

guardSuite(shared);
drainSuite(shared);
ownershipSuite(shared);
runningSuite(shared);
fullEtcdSuite(shared);
lastDiskSuite(shared);
