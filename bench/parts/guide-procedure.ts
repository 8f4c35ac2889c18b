/** Gives a cluster of kubeadm with one control-plane node a virtual IP, by the procedure of guide A. */

import { copyFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { runByHand, writeHosts } from './by-hand.ts';
import { guideKeepalived } from './guide-files.ts';
import type { TimedRun } from './timed-run.ts';

export interface GuideProcedure {
  readonly lab: string;
  /** Of the lab. */
  readonly clusterFile: string;
  readonly bundle: string;
  readonly signal: AbortSignal;
}

export function runGuideProcedure({ lab, clusterFile, bundle, signal }: GuideProcedure): Promise<TimedRun> {
  const write = async (folder: string) => {
    await writeHosts(folder, lab, clusterFile);
    await writeFile(join(folder, 'keepalived.conf'), await guideKeepalived('a', 'm1'));
    const packages = join(bundle, 'packages', 'trixie');
    const keepalived = (await readdir(packages)).find((file) => file.startsWith('keepalived_'));
    if (keepalived === undefined) throw new Error(`${packages} has no keepalived`);
    await copyFile(join(packages, keepalived), join(folder, 'keepalived.deb'));
  };
  return runByHand('endpoint-move-by-hand.sh', lab, { write, args: [labNetwork.vip], signal });
}
