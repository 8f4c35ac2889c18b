/** Phase: an apiserver works on about one list of service accounts for each core. More would only make all other requests wait. */

import { masters, reachableHosts } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { shellProgram } from '../shell-program.ts';

export const listLimit: Phase = {
  name: 'list-limit',
  summary: "queue service accounts' lists, so that a flood leaves time for others",
  usualSeconds: 1,
  hosts: (cluster) => (cluster.controlPlaneFirst === undefined && masters(cluster).some(({ adopted }) => adopted) ? [] : masters(cluster)),
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    if (host !== ((await completedMaster(cluster, read)) ?? reachableHosts(cluster, masters(cluster))[0])) return [];
    const verb = cluster.controlPlaneFirst === false ? 'unset' : 'set';
    const run = (word: string) => [
      'sh',
      '-c',
      shellProgram('components/priority/list-limit.sh', {}),
      'list-limit',
      word,
      host.internalAddress,
    ];
    const hint = 'kubectl get flowschemas,prioritylevelconfigurations shows whether the API answers';
    return [
      {
        id: `list-limit/${verb}`,
        host: host.name,
        title: `${verb === 'set' ? 'create' : 'delete'} the flow schema and the priority level trivet-lists`,
        action: { kind: 'command', argv: run(verb), check: run(`is-${verb}`), timeoutSeconds: 60, optional: true, hint },
      },
    ];
  },
};
