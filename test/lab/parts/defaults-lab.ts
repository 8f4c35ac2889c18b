/** The lab of the tests of default settings: the file that `trivet init` writes, and a cluster that is in use. */

import { beforeAll } from 'vitest';
import { labDown } from '../../../src/lab/lab-down.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { emit, testBundle } from '../on-lab.ts';
import { endLabAfterAll, keptLab } from './end-lab.ts';
import { fill } from './in-use.ts';
import { outcomeLab } from './outcome-lab.ts';

/** Registers the hooks. Each test leaves the cluster healthy and its file unchanged, so that all files can share a kept lab. */
export function defaultsLab() {
  const name = process.env.TRIVET_LAB_NAME ?? 'defaults';
  const lab = outcomeLab(name);
  beforeAll(async () => {
    if ((await keptLab(name)) !== undefined) return;
    await labDown(name, { emit });
    await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle: await testBundle(), emit });
    await lab.run('up');
    await fill(name);
  });
  endLabAfterAll(name, lab.file);
  return { name, ...lab };
}
