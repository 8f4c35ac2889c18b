/** Check: a new NoExecute taint ends no pod. Kubernetes would delete them all at once, whatever their disruption budgets say. */

import type { Check, Problem } from '../../model/check.ts';
import { masters, nodes } from '../../model/cluster.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import { apiFor, list } from '../drain/cluster-objects.ts';
import type { KubeNode } from '../drain/objects.ts';
import { tolerates } from '../drain/placement.ts';
import { isEvicted, podsOn } from '../drain/pods.ts';
import { completedMaster } from '../kubeadm/joining.ts';

/** Reads nodes and pods only if the cluster file has such a taint. Reports nothing while no apiserver answers. */
export const evictingTaints: Check = {
  name: 'evicting-taints',
  run: async ({ cluster, hosts, read }) => {
    const staying = nodes({ ...cluster, hosts }).filter(({ name }) => !cluster.leaving?.some(({ host }) => host.name === name));
    const wanted = staying.flatMap(({ name, taints }) =>
      taints.flatMap((taint) => (taint.effect === 'NoExecute' ? [{ name, taint }] : [])),
    );
    if (wanted.length === 0) return [];
    const master = await completedMaster({ ...cluster, hosts: masters(cluster).filter((host) => hosts.includes(host)) }, read);
    const api = master && (await unlessUnreadable(apiFor({ cluster, host: master, read })));
    if (api === undefined) return [];
    const present = new Map((await list<KubeNode>(api, '/api/v1/nodes')).map(({ metadata, spec }) => [metadata.name, spec?.taints ?? []]));
    const added = wanted.filter(({ name, taint }) =>
      present
        .get(name)
        ?.every(({ key, value = '', effect }) => key !== taint.key || value !== (taint.value ?? '') || effect !== taint.effect),
    );
    const names = added.map(({ name }) => name);
    const pods = Map.groupBy(await podsOn(api, names), ({ node }) => node);
    return added.flatMap(({ name, taint }): readonly Problem[] => {
      const [first, ...others] = pods.get(name)?.filter((pod) => isEvicted(pod, true) && !tolerates(pod, taint)) ?? [];
      if (first === undefined) return [];
      const more = others.length === 0 ? '' : ` and ${others.length} more`;
      const message = `the new taint ${taint.key}:NoExecute would delete the pod ${first.id}${more}, regardless of disruption budgets`;
      const remedy = `first move them: kubectl drain ${name} --ignore-daemonsets; after trivet up: kubectl uncordon ${name}`;
      return [{ severity: 'error', check: 'evicting-taints', host: name, message, remedy }];
    });
  },
};
