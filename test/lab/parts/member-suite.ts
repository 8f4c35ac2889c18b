/** Lets control-plane nodes of an existing cluster go and come back: removed while off, fenced at its boot, joined again, reinstalled. */

import { expect } from 'vitest';
import { clusterFilePath } from '../../../src/components/cluster-file/cluster-file.ts';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { powerOff } from '../../../src/lab/power.ts';
import { emit, healthyStatus, outputOf, trivet, trivetOk, vipHolder } from '../on-lab.ts';
import type { Losses } from './in-use.ts';
import { bootRemoved, reinstall } from './returning-host.ts';

export interface MemberSuite {
  /** Registers a test. */
  readonly step: (what: string, work: () => Promise<void>, losses?: Losses) => void;
  /** Available once the tests run: a healthy cluster of m1, m2, m3 and w1 under vip-on-masters. */
  readonly cluster: () => { readonly lab: Lab; readonly file: string };
}

const masters = ['m1', 'm2', 'm3'];

/** The cluster is healthy before the first and after the last. */
export function memberSuite({ step, cluster }: MemberSuite): void {
  const lab = () => cluster().lab.name;
  const file = () => cluster().file;
  const healthy = async (voters: number) => expect((await healthyStatus(file())).etcd.voters).toBe(voters);

  step(
    'remove takes a dead control-plane node out of the cluster and out of the file',
    async () => {
      await powerOff({ lab: lab(), machine: 'm3', emit });
      const { stderr, code } = await trivet(['remove', 'm3', '-f', file(), '-y']);
      expect(code, stderr).toBe(0);
      expect(stderr).toMatch(/voting members +3 +2 +2\n/);
      await healthy(2);
      expect(await outputOf(lab(), 'm1', `cat ${clusterFilePath}`)).not.toContain('192.0.2.13');
    },
    { dead: ['m3'], removed: ['m3'] },
  );

  step('once it boots again, it takes itself out of service: one VIP holder, no second cluster', async () => {
    await bootRemoved(lab(), 'm3');
    await vipHolder(lab(), masters);
    await healthy(2);
  });

  step(
    'with its line back, it is cleaned and joins again',
    async () => {
      await trivetOk('join', '--master', 'm3=192.0.2.13', '-f', file(), '-y');
      await healthy(3);
    },
    // Its disk still has the files of the pods that died with it.
    { dead: ['m3'] },
  );

  step(
    'up recognises the founder after a reinstallation under its old name, and replaces its member',
    async () => {
      await reinstall(cluster().lab, 'm1');
      const { stderr, code } = await trivet(['up', '-f', file(), '-y']);
      expect(code, stderr).toBe(0);
      expect(stderr).toContain('m1 was reinstalled');
      await healthy(3);
      await vipHolder(lab(), masters);
    },
    { reinstalled: ['m1'] },
  );
}
