/**
 * An upgrade whose bundle costs a minute of linking instead of a second compilation: the default version, and the same source under the
 * patch number before it. It proves the procedure, not what differs between real versions; the matrix upgrades through real minors.
 */

import { expect } from 'vitest';
import { createBundle } from '../../../src/bundle/create-bundle.ts';
import { requireLab } from '../../../src/lab/lab-file.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../../../src/versions/versions.ts';
import { emit, healthyStatus, outputOf } from '../on-lab.ts';
import { addonLab } from './addon-lab.ts';

export const olderPatch = defaultKubernetesVersion.replace(/\d+$/, (patch) => String(Number(patch) - 1));

/** Returns its path. Needs Go in PATH, where `npm test` puts it. */
export async function twoPatches(): Promise<string> {
  const newest = versionsToBuild(defaultKubernetesVersion);
  return (await createBundle({ from: 'source', versions: [{ ...newest, kubernetes: olderPatch }, newest], emit })).directory;
}

/** The cluster has the older patch, and w1 is its only worker. */
export function patchUpgradeSuite(name: string, step: (what: string, work: () => Promise<void>) => void): void {
  const { file, run, kubectl } = addonLab(name);
  const get = async (what: string, path: string) => (await kubectl(`get ${what} -o 'jsonpath=${path}'`)).split(' ');
  const kubelets = () => get('nodes -l kubernetes.io/os', '{.items[*].status.nodeInfo.kubeletVersion}');

  step('upgrade, to a second build of the same source under the next patch number', async () => {
    const { machines } = await requireLab(name);
    expect(await kubelets()).toEqual(machines.map(() => olderPatch));
    await run('upgrade', defaultKubernetesVersion);
    expect(await kubelets()).toEqual(machines.map(() => defaultKubernetesVersion));
    const images = await get('pods -n kube-system', '{.items[*].spec.containers[*].image}');
    expect(images.filter((image) => image.endsWith(`/kube-apiserver:${defaultKubernetesVersion}`))).toHaveLength(machines.length - 1);
    const pinned = await outputOf(name, 'w1', `ctr -n k8s.io images ls -q 'labels."io.cri-containerd.pinned"==pinned'`);
    expect(pinned.match(/kube-proxy:.*/g)).toEqual([`kube-proxy:${defaultKubernetesVersion}`]);
    await healthyStatus(file);
  });
}
