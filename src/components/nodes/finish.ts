/** Phase: sets labels and taints, waits for the nodes, DNS and the endpoint. */

import { isAdopted, masters } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { founder } from '../kubeadm/first-master.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { dnsHandover } from '../kubeadm-addons/addons.ts';
import { readySteps } from './awaited-nodes.ts';
import { dnsServes, joinedNodes } from './cluster-nodes.ts';
import { labelsAndTaints } from './removed-labels.ts';

const finishing = (joins: boolean): Phase => ({
  name: 'finish',
  summary: 'labels and taints; wait for nodes and endpoint',
  usualSeconds: 10,
  hosts: masters,
  adopted: true,
  plan: async (input) => {
    const { cluster, host, read } = input;
    const master = await completedMaster(cluster, read);
    if (host !== (master ?? (await founder(cluster, read)))) return [];
    const [known, handover] = await Promise.all([
      master === undefined ? [] : joinedNodes(cluster, master, read),
      dnsHandover(input, master),
    ]);
    const wait = (id: string, title: string, argv: readonly string[], deadlineSeconds: number, hint: string): Step => ({
      id: `finish/${id}`,
      host: host.name,
      title,
      action: { kind: 'wait', argv, everySeconds: 0.5, deadlineSeconds, hint },
    });
    return [
      ...(await labelsAndTaints(input, known)),
      ...readySteps(input, known, joins),
      ...handover,
      ...(isAdopted(cluster)
        ? []
        : [
            wait(
              'dns',
              'wait until DNS serves',
              dnsServes,
              300,
              'kubectl -n kube-system logs -l k8s-app=kube-dns; kubectl -n kube-system describe pods -l k8s-app=kube-dns',
            ),
          ]),
      wait(
        'endpoint',
        `wait until https://${cluster.endpoint.domain}:${cluster.endpoint.port} answers`,
        [
          'curl',
          '-sf',
          '--noproxy',
          '*',
          '-o',
          '/dev/null',
          '--max-time',
          '2',
          '--cacert',
          '/etc/kubernetes/pki/ca.crt',
          `https://${cluster.endpoint.domain}:${cluster.endpoint.port}/readyz`,
        ],
        300,
        cluster.scheme.endpointHint,
      ),
    ];
  },
});

export const finish = finishing(true);

/** Does not wait for a node that has never been Ready: a removal has joined none. */
export const finishRemoval = finishing(false);
