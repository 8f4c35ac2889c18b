/**
 * The life of one cluster of mixed hosts on two subnets, under a virtual IP.
 * Once the cluster is in use, no step may lose an acknowledged write, violate a disruption budget, or change what is not trivet's.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { beforeAll, test } from 'vitest';
import { parseDocument } from 'yaml';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import type { Lab } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit } from '../lab/on-lab.ts';
import { anySizeSuite } from '../lab/parts/any-size-suite.ts';
import { totalLossSuite } from '../lab/parts/backup-suite.ts';
import { certsSuite } from '../lab/parts/certs-suite.ts';
import { doctorSuite } from '../lab/parts/doctor-suite.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { fillSuite } from '../lab/parts/fill-suite.ts';
import { fill, harmingNothing, type Losses } from '../lab/parts/in-use.ts';
import { killedUpSuite } from '../lab/parts/killed-up-suite.ts';
import { memberSuite } from '../lab/parts/member-suite.ts';
import { networkSuite } from '../lab/parts/network-suite.ts';
import { expectOldNftToRead } from '../lab/parts/old-nft.ts';
import { expectOldScriptsToWork } from '../lab/parts/old-scripts.ts';
import { settingsSuite } from '../lab/parts/settings-suite.ts';
import { olderPatch, patchUpgradeSuite, twoPatches } from '../lab/parts/two-patches.ts';
import { underClients } from '../lab/parts/under-clients.ts';

const name = 'lifetest';
const file = labDirectories(name).clusterFile;
let lab: Lab;

beforeAll(async () => {
  lab = (await keptLab(name)) ?? (await createHosts());
});

async function createHosts(): Promise<Lab> {
  const bundle = await twoPatches();
  await labDown(name, { emit });
  const os = ['bullseye', 'stripped', 'trixie', 'bookworm'];
  const made = await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0, os, subnets: 2 }, bundle, emit });
  const document = parseDocument(await readFile(file, 'utf8'));
  document.setIn(['spec', 'kubernetes', 'version'], olderPatch);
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

test('scripts for earlier releases work', () => expectOldScriptsToWork(name));

test('lab fill puts the cluster in use', async () => void (await fill(name)));

underClients(name, () => {
  patchUpgradeSuite(name, step);
  doctorSuite({ step, cluster });
  // Harms the cluster on purpose, and fills it again.
  fillSuite(plain);
  memberSuite({ step, cluster });
  anySizeSuite(name, step);
  certsSuite({ step, cluster });
});

// Without the clients: it destroys all of etcd's disks.
totalLossSuite(name, step);
// Last, as it leaves Secrets encrypted.
settingsSuite({ step, cluster });
