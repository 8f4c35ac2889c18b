/**
 * The life of one cluster of mixed hosts on two subnets, with the changing commands that need a quorum; readme.test.ts has the others.
 * Once the cluster is in use, no step may lose an acknowledged write, violate a disruption budget, or change what is not trivet's.
 * The matrix runs a longer version.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { beforeAll, test } from 'vitest';
import { parseDocument } from 'yaml';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import type { Lab } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit, quick, testBundle } from './on-lab.ts';
import { anySizeSuite } from './parts/any-size-suite.ts';
import { backupSuite } from './parts/backup-suite.ts';
import { certsSuite } from './parts/certs-suite.ts';
import { doctorSuite } from './parts/doctor-suite.ts';
import { drillSuite } from './parts/drill-suite.ts';
import { endLabAfterAll, keptLab } from './parts/end-lab.ts';
import { fillSuite } from './parts/fill-suite.ts';
import { fill, harmingNothing, type Losses } from './parts/in-use.ts';
import { killedUpSuite } from './parts/killed-up-suite.ts';
import { memberSuite } from './parts/member-suite.ts';
import { networkSuite } from './parts/network-suite.ts';
import { expectOldNftToRead } from './parts/old-nft.ts';
import { expectOldScriptsToWork } from './parts/old-scripts.ts';
import { routineSuite } from './parts/routine-suite.ts';
import { settingsSuite } from './parts/settings-suite.ts';
import { olderPatch, patchUpgradeSuite, twoPatches } from './parts/two-patches.ts';
import { underClients } from './parts/under-clients.ts';
import { vipSuite } from './parts/vip-suite.ts';

const name = 'lifetest';
const file = labDirectories(name).clusterFile;
let lab: Lab;

beforeAll(async () => {
  lab = (await keptLab(name)) ?? (await createHosts());
});

async function createHosts(): Promise<Lab> {
  const bundle = await (quick ? testBundle() : twoPatches());
  await labDown(name, { emit });
  const os = ['bullseye', 'stripped', 'trixie', 'bookworm'];
  const made = await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0, os, subnets: 2 }, bundle, emit });
  const document = parseDocument(await readFile(file, 'utf8'));
  if (!quick) document.setIn(['spec', 'kubernetes', 'version'], olderPatch);
  // More files that an interruption may leave incomplete. The README's cluster has the default.
  document.setIn(['spec', 'certificates'], 'copy');
  await writeFile(file, document.toString({ lineWidth: 0, flowCollectionPadding: false }));
  return made.lab;
}

endLabAfterAll(name, file);

const cluster = () => ({ lab, file });
const plain = { cluster, step: (what: string, work: () => Promise<void>) => test(what, work) };
const step = (what: string, work: () => Promise<void>, losses?: Losses) =>
  test(what, async () => void (await harmingNothing(name, work, losses)));

killedUpSuite(name);
networkSuite(name);

test('the nft of Debian 11 and 12 reads the rules of trivet and kube-proxy', () => expectOldNftToRead(name, ['m1', 'w1']));

// test/matrix/cluster.test.ts has their long versions.
if (quick) {
  vipSuite(name);
  drillSuite(plain);
}

test('scripts for earlier releases work', () => expectOldScriptsToWork(name));

test('lab fill puts the cluster in use', async () => void (await fill(name)));

underClients(name, () => {
  if (!quick) patchUpgradeSuite(name, step);
  doctorSuite({ step, cluster, quick });
  // Harms the cluster on purpose, and fills it again.
  if (!quick) fillSuite(plain);
  memberSuite({ step, cluster });
  if (quick) return;
  anySizeSuite(name, step);
  certsSuite({ step, cluster });
});

// Without the clients, which it would interrupt. test/matrix/routine.test.ts measures them.
if (quick) routineSuite(name, step);

// Without the clients: it destroys a majority of etcd's disks, which alone may have their last write.
backupSuite({ step, cluster });
// Last, as it leaves Secrets encrypted.
if (!quick) settingsSuite({ step, cluster });
