/** For the gates that come before the joins of an operation. */

import { kubernetesState } from '../components/kubeadm/kubernetes-state.ts';
import type { Check } from '../model/check.ts';
import { nodes } from '../model/cluster.ts';

/** Ignores the problems of nodes that have not joined yet: waiting would not solve them. */
export function amongJoined({ name, run }: Check): Check {
  return {
    name,
    run: async (input) => {
      const problems = (await run(input)).map(async (problem) => {
        const host = nodes(input.cluster).find((node) => node.name === problem.host);
        return host === undefined || (await input.read(host, kubernetesState)).completed ? [problem] : [];
      });
      return (await Promise.all(problems)).flat();
    },
  };
}
