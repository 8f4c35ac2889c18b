/** Phases: the volumes of local-path outlive their claims, except ephemeral ones. */

import { apiList, itemsOf } from '../../components/kubeadm/api-list.ts';
import { completedMaster } from '../../components/kubeadm/joining.ts';
import { kubectl } from '../../components/kubeadm/kubectl.ts';
import { shellProgram } from '../../components/shell-program.ts';
import { removeStep, stoppedStep } from '../../components/steps.ts';
import { timerSteps } from '../../components/timer-steps.ts';
import { hasAddon } from '../../model/addon.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { recordsOf } from '../../model/json.ts';
import type { Phase } from '../../model/phase.ts';
import { listed } from '../../model/text.ts';
import { serviceRemoval } from '../host-service.ts';
import type { KubeObject } from '../objects.ts';
import { claimOf, volumesOf } from './volumes.ts';

const name = 'ephemeral-volumes';
const timer = `trivet-${name}.timer`;

const withAddon = (cluster: Cluster): readonly Host[] => (hasAddon(cluster, 'local-path') ? masters(cluster) : []);

export const ephemeralVolumes: Phase = {
  name,
  summary: 'let Kubernetes delete the ephemeral volumes of local-path',
  usualSeconds: 1,
  hosts: withAddon,
  adopted: true,
  plan: async ({ host }) =>
    timerSteps(host, {
      name,
      description: 'lets Kubernetes delete the ephemeral volumes of local-path',
      script: shellProgram(`addons/local-path/${name}.sh`, {}),
      everySeconds: 60,
    }),
};

export const removeEphemeralVolumes: Phase = {
  name: `remove-${name}`,
  summary: 'look for no more ephemeral volumes',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ host }) => [
    stoppedStep(host, `remove-${name}/no-${timer}`, timer),
    removeStep(host, `remove-${name}/timer`, `/etc/systemd/system/${timer}`),
    ...serviceRemoval(host, name, []),
  ],
};

/** After the add-ons: until the StorageClass has been replaced, it makes further volumes with the policy Delete. */
export const retainedVolumes: Phase = {
  name: 'retained-volumes',
  summary: 'let the older volumes of local-path outlive their claims',
  usualSeconds: 1,
  hosts: withAddon,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    if (host !== (await completedMaster(cluster, read))) return [];
    const list = async (kind: string): Promise<readonly KubeObject[]> => {
      const found = await read(host, apiList<KubeObject>(`/api/v1/${kind}`));
      // This may be the plan of the run that repairs the endpoint.
      return found.kind === 'silent' ? [] : itemsOf(found, `the ${kind}`);
    };
    const [claims, all] = await Promise.all([list('persistentvolumeclaims'), list('persistentvolumes')]);
    const lasting = claims.filter(({ metadata }) => !recordsOf(metadata.ownerReferences).some(({ kind }) => kind === 'Pod'));
    const volumes = volumesOf(lasting, all, 'Delete');
    if (volumes.length === 0) return [];
    const shell = (script: string): readonly string[] => ['sh', '-c', script, 'retain', ...volumes.map(({ metadata }) => metadata.name)];
    return [
      {
        id: 'retained-volumes/patch',
        host: host.name,
        title: `set the reclaim policy Retain for the volumes of ${listed(volumes.map(claimOf), 10)}`,
        action: {
          kind: 'command',
          argv: shell(`${kubectl} patch pv "$@" --field-manager=trivet -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`),
          check: shell(
            `now=$(${kubectl} get pv "$@" --ignore-not-found -o 'jsonpath={..persistentVolumeReclaimPolicy}') && [ "\${now#*Delete}" = "$now" ]`,
          ),
          timeoutSeconds: 600,
        },
      },
    ];
  },
};
