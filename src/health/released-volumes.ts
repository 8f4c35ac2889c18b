/** Check: names the volumes of local-path whose claim is gone. They take disk space until someone frees them. */

import { claimOf, directoryOf, isReleased, policyCommand } from '../addons/local-path/volumes.ts';
import type { KubeObject } from '../addons/objects.ts';
import { apiList } from '../components/kubeadm/api-list.ts';
import { completedMaster } from '../components/kubeadm/joining.ts';
import { hasAddon } from '../model/addon.ts';
import type { Check, Problem } from '../model/check.ts';
import type { Fact } from '../model/fact.ts';
import { unlessUnreadable } from '../model/failure.ts';
import { fieldsOf } from '../model/json.ts';

export const releasedVolumes: Check = {
  name: 'released-volumes',
  run: async ({ cluster, hosts, read }) => {
    if (!hasAddon(cluster, 'local-path')) return [];
    const master = await unlessUnreadable(completedMaster(cluster, read));
    const list = master && (await unlessUnreadable(read(master, apiList<KubeObject>('/api/v1/persistentvolumes'))));
    const released = list?.kind === 'listed' ? list.items.filter(isReleased) : [];
    const byNode = Map.groupBy(released, ({ metadata }) => metadata.annotations?.['local.path.provisioner/selected-node']);
    const each = [...byNode].map(async ([node, volumes]) => {
      const host = hosts.find(({ name }) => name === node);
      const sizes = host && (await unlessUnreadable(read(host, diskUse(volumes.map(directoryOf)))));
      return volumes.map((volume): Problem => {
        const size = sizes?.get(directoryOf(volume)) ?? `an unknown part of ${fieldsOf(fieldsOf(volume.spec).capacity).storage}`;
        return {
          severity: 'warning',
          check: 'released-volumes',
          ...(host && { host: host.name }),
          message: `the volume ${volume.metadata.name} of the deleted claim ${claimOf(volume)} takes ${size}`,
          remedy: `to erase its files: ${policyCommand(volume.metadata.name, 'Delete')}`,
        };
      });
    });
    return (await Promise.all(each)).flat();
  },
};

/** By directory, such as 1.5G. Lacks those that du has not finished in time. */
function diskUse(directories: readonly string[]): Fact<ReadonlyMap<string, string>> {
  return {
    name: `disk-use ${directories.join(' ')}`,
    argv: ['env', 'LC_ALL=C', 'timeout', '10', 'nice', 'du', '-shx', '--', ...directories],
    parse: ({ stdout }) => new Map([...stdout.matchAll(/^(\S+)\t(.+)$/gm)].map(([, size = '', path = '']) => [path, size])),
  };
}
