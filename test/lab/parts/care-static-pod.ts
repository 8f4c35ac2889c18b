/** Runs trivet care as a static pod on a worker, with the image from `npm run build:executable` and the manifest that care prints. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { withBuildLock } from '../../../src/bundle/build-lock.ts';
import { hostArchitecture, partsDirectory } from '../../../src/bundle/bundle-paths.ts';
import { careExecutable } from '../../../src/bundle/care-executable.ts';
import { writeCareImage } from '../../../src/bundle/care-image.ts';
import type { CareStatus } from '../../../src/care/status.ts';
import { version } from '../../../src/cli/version.ts';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { emit, outputOf, until } from '../on-lab.ts';
import { copyTo } from './remote-dataplane.ts';

const manifest = '/etc/kubernetes/manifests/trivet-care.yaml';

export interface StaticPodFound {
  /** Every process of care is in a pod's cgroup. */
  readonly inPods: boolean;
  /** States of the backends: at the start, while one control-plane node is unreachable, and afterwards. */
  readonly atStart: readonly string[];
  readonly isolated: readonly string[];
  readonly recovered: readonly string[];
  /** Whether the kubelet restarted it after a kill. */
  readonly restarted: boolean;
}

/** Replaces the worker's unit by the pod for the test, and restores it afterwards. */
export async function careAsStaticPod(lab: string): Promise<StaticPodFound> {
  const image = join(labDirectories(lab).directory, 'care-image.tar');
  await buildImage(image);
  await copyTo(lab, 'w1', image, '/root/care-image.tar');
  await rm(image);
  const on = (command: string) => outputOf(lab, 'w1', command);
  const states = async () => (JSON.parse(await on('trivet care status -o json')) as CareStatus).backends.map(({ state }) => state);
  const pids = async () => (await on('pgrep -f "^/usr/local/bin/trivet care --" || true')).split('\n').filter((pid) => pid !== '');
  const becomes = async (what: string, seconds: number, wanted: string) => {
    await until(what, seconds, async () => (await states()).join(' ') === wanted);
    return wanted.split(' ');
  };
  await on('ctr -n k8s.io images import /root/care-image.tar && rm /root/care-image.tar');
  await on(
    `mkdir -p /etc/kubernetes/manifests && systemctl stop trivet-care && trivet care --config /etc/trivet/care.json --print-static-pod > /root/care.yaml && mv /root/care.yaml ${manifest}`,
  );
  try {
    const atStart = await becomes('the pod finds all apiservers', 60, 'UP UP UP');
    const [first] = await pids();
    const cgroups = await on(`cat /proc/${first}/cgroup`);
    await on(
      "nft add table inet test-cut && nft 'add chain inet test-cut out { type filter hook output priority -300; }' && nft add rule inet test-cut out ip daddr 192.0.2.12 drop",
    );
    const isolated = await becomes('the pod detects an unreachable apiserver', 20, 'UP DOWN UP');
    await on('nft delete table inet test-cut');
    const recovered = await becomes('the pod detects the recovered apiserver', 60, 'UP UP UP');
    await on(`kill -KILL ${first}`);
    await until('the kubelet restarts it', 90, async () => (await pids()).some((pid) => pid !== first) && (await states()).length === 3);
    return { inPods: cgroups.includes('kubepods'), atStart, isolated, recovered, restarted: true };
  } finally {
    await on(`nft delete table inet test-cut 2> /dev/null; rm -f ${manifest}; rmdir /etc/kubernetes/manifests`);
    await until('the pod is gone', 90, async () => (await pids()).length === 0);
    await on('systemctl reset-failed trivet-care; systemctl start trivet-care');
    await becomes('the unit serves again', 60, 'UP UP UP');
    await on(`ctr -n k8s.io images rm trivet.local/care:v${version}`);
  }
}

async function buildImage(output: string): Promise<void> {
  const executable = await careExecutable({ emit });
  const maker = { parts: partsDirectory(), log: `${output}.log`, emit, signal: undefined };
  const reference = `trivet.local/care:v${version}`;
  await withBuildLock(maker.parts, maker, () => writeCareImage(maker, { executable, reference, architecture: hostArchitecture(), output }));
}
