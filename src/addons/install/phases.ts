/** Phases: run the steps that the decision of `up` has planned for add-ons. Other operations leave add-ons as they are. */

import { completedMaster } from '../../components/kubeadm/joining.ts';
import { removeStep } from '../../components/steps.ts';
import { type AddonSteps, masters } from '../../model/cluster.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';

export const networkAddons = phaseOf('network', 'network-addons', 'install the add-on that is the pod network');
export const installAddons = phaseOf('install', 'install-addons', 'install changed add-ons, and wait until each is ready');
export const removeAddons = phaseOf('remove', 'remove-addons', 'delete the objects of the add-ons');

/** Whether the host is the one that changes objects for the cluster. */
export async function actsForCluster({ cluster, host, read }: PlanInput): Promise<boolean> {
  return host === ((await completedMaster(cluster, read)) ?? masters(cluster)[0]);
}

function phaseOf(part: keyof AddonSteps, name: string, summary: string): Phase {
  return {
    name,
    summary,
    usualSeconds: 30,
    hosts: (cluster) => (cluster.addonSteps?.[part]?.length ? masters(cluster) : []),
    adopted: true,
    plan: async (input) => {
      const steps = (await actsForCluster(input)) ? (input.cluster.addonSteps?.[part] ?? []) : [];
      return steps.map(({ action, ...step }) => ({
        ...{ ...step, id: `${name}/${step.id}`, host: input.host.name },
        action: action.kind === 'command' && input.workloadSeconds === 0 ? { ...action, argv: [...action.argv, 'at-once'] } : action,
      }));
    },
  };
}

export function deleteDirectories(paths: readonly string[]): Phase {
  return {
    name: 'addon-data',
    summary: 'delete what the add-ons have stored on the hosts',
    usualSeconds: 1,
    hosts: (cluster) => (paths.length === 0 ? [] : cluster.hosts),
    adopted: true,
    plan: async ({ host }) => paths.map((path, index) => removeStep(host, `addon-data/${index}`, path)),
  };
}
