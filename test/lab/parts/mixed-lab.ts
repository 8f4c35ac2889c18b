/** Hosts of four systems on two subnets, whose cluster file has a virtual IP and the older of two patches. */

import { readFile, writeFile } from 'node:fs/promises';
import { beforeAll, test } from 'vitest';
import { parseDocument } from 'yaml';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { labDown } from '../../../src/lab/lab-down.ts';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { emit } from '../on-lab.ts';
import { endLabAfterAll, keptLab } from './end-lab.ts';
import { harmingNothing, type Losses } from './in-use.ts';
import { olderPatch, twoPatches } from './two-patches.ts';

/** Registers the hooks. A `step` may neither violate a disruption budget nor change what is not trivet's. */
export function mixedLab(name: string) {
  const file = labDirectories(name).clusterFile;
  let lab: Lab;
  beforeAll(async () => {
    lab = (await keptLab(name)) ?? (await createHosts(name, file));
  });
  endLabAfterAll(name, file);
  return {
    cluster: () => ({ lab, file }),
    step: (what: string, work: () => Promise<void>, losses?: Losses) =>
      test(what, async () => void (await harmingNothing(name, work, losses))),
  };
}

async function createHosts(name: string, file: string): Promise<Lab> {
  const bundle = await twoPatches();
  await labDown(name, { emit });
  const os = ['bullseye', 'stripped', 'trixie', 'bookworm'];
  const made = await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0, os, subnets: 2 }, bundle, vip: true, emit });
  const document = parseDocument(await readFile(file, 'utf8'));
  document.setIn(['spec', 'kubernetes', 'version'], olderPatch);
  // More files that an interruption may leave incomplete. The README's cluster has the default.
  document.setIn(['spec', 'certificates'], 'copy');
  await writeFile(file, document.toString({ lineWidth: 0, flowCollectionPadding: false }));
  return made.lab;
}
