/**
 * The life of one cluster of mixed hosts on two subnets, under a virtual IP.
 * Once the cluster is in use, no step may lose an acknowledged write, violate a disruption budget, or change what is not trivet's.
 */

import { test } from 'vitest';
import { totalLossSuite } from '../lab/parts/backup-suite.ts';
import { certsSuite } from '../lab/parts/certs-suite.ts';
import { doctorSuite } from '../lab/parts/doctor-suite.ts';
import { fillSuite } from '../lab/parts/fill-suite.ts';
import { fill } from '../lab/parts/in-use.ts';
import { killedUpSuite } from '../lab/parts/killed-up-suite.ts';
import { memberSuite } from '../lab/parts/member-suite.ts';
import { mixedLab } from '../lab/parts/mixed-lab.ts';
import { networkSuite } from '../lab/parts/network-suite.ts';
import { expectOldNftToRead } from '../lab/parts/old-nft.ts';
import { expectOldScriptsToWork } from '../lab/parts/old-scripts.ts';
import { underClients } from '../lab/parts/under-clients.ts';

const name = 'lifetest';
const { cluster, step } = mixedLab(name);
const plain = { cluster, step: (what: string, work: () => Promise<void>) => test(what, work) };

killedUpSuite(name);
networkSuite(name);

test('the nft of Debian 11 and 12 reads the rules of trivet and kube-proxy', () => expectOldNftToRead(name, ['m1', 'w1']));

test('scripts for earlier releases work', () => expectOldScriptsToWork(name));

test('lab fill puts the cluster in use', async () => void (await fill(name)));

underClients(name, () => {
  doctorSuite({ step, cluster });
  // Harms the cluster on purpose, and fills it again.
  fillSuite(plain);
  memberSuite({ step, cluster });
  certsSuite({ step, cluster });
});

// Without the clients: it destroys all of etcd's disks.
totalLossSuite(name, step);
