/** Preflight check: swap is off, and stays off: the kubelet refuses it by default. */

import { withoutSwap } from '../../../components/host/swap.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import { isNode, type Survey } from '../survey.ts';
import { unlessIgnored } from '../unless-ignored.ts';

export const swap: Judge<Survey> = ({ cluster, hosts }) => {
  if (cluster.kubernetes.kubeadm.kubelet.failSwapOn === false) return [];
  return hosts
    .filter(({ host }) => isNode(host))
    .flatMap(({ host, capacity, settings }): readonly Problem[] => {
      const [active, atBoot] = [capacity?.swaps ?? [], settings?.swapAtBoot ?? []];
      const problem = {
        host: host.name,
        check: 'swap',
        remedy: `${withoutSwap(atBoot)}; or set failSwapOn: false in kubeletConfiguration in the cluster file`,
      };
      if (active.length > 0)
        return [
          {
            ...problem,
            severity: unlessIgnored(cluster, 'Swap'),
            message: `swap is on (${active.join(', ')}): the kubelet does not start`,
          },
        ];
      if (atBoot.length === 0) return [];
      const message = `swap is off, but returns at the next boot (${atBoot.join(', ')}): the kubelet will not start then`;
      return [{ ...problem, severity: 'warning', message }];
    });
};
