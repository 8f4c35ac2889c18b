/** Lets two control-plane nodes join a living cluster of one at the same time. */

import { masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { byJoin } from './kubernetes-state.ts';

/**
 * With two voting members, the loss of either stops etcd. That lasts 6 s if both new members are ready when the first one joins, and 30 to
 * 60 s otherwise; if the second one cannot join at all, it lasts until it is repaired. So each waits for the kubelets of the others,
 * which start after kubeadm's checks. Nothing for a new cluster, which has no clients yet.
 */
export async function joinTogether({ cluster, host, read }: PlanInput): Promise<readonly Step[]> {
  if (cluster.etcd.name !== 'stacked') return [];
  const control = masters(cluster);
  const { joined, joining } = await byJoin(reachableHosts(cluster, nodes(cluster)), read);
  const members = joined.filter((node) => control.includes(node));
  const isUsed = joined.length > members.length;
  const others = joining.filter((node) => control.includes(node) && node !== host);
  if (members.length !== 1 || !isUsed || others.length === 0) return [];
  const names = others.map(({ name }) => name).join(' and ');
  return [
    {
      id: 'join-masters/together',
      host: host.name,
      title: `wait until ${names} can join etcd too`,
      action: {
        kind: 'wait',
        // Any answer: a kubelet refuses anonymous clients, and every handshake (35) until its certificate is signed, after the join.
        argv: [
          'sh',
          '-c',
          'for address; do curl -sk --noproxy "*" -o /dev/null --max-time 2 "https://$address:10250/healthz" || [ $? = 35 ] || { echo "no kubelet answers at $address:10250"; exit 1; }; done',
          'kubelets-answer',
          ...others.map(({ internalAddress }) => internalAddress),
        ],
        everySeconds: 0.5,
        deadlineSeconds: 600,
        hint: `etcd still has its one member, and the cluster works. Fix the join of ${names}, and run the same command again`,
      },
    },
  ];
}
