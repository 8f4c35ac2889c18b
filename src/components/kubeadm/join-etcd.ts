/** Step: joins a stacked etcd, when it is this host's turn. */

import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { shellProgram } from '../shell-program.ts';
import { durably } from './durably.ts';
import { joinPath, kubeadmJoinPhase } from './joining.ts';

/** `check`: a shell condition that succeeds once the host is a voting member. */
export function joinEtcd(cluster: Cluster, host: Host, check: string): Step {
  const control = reachableHosts(cluster, masters(cluster));
  const peerUrl = ({ internalAddress }: Host) => `https://${internalAddress}:2380`;
  const program = shellProgram('components/kubeadm/etcd-turn.sh', {
    own: peerUrl(host),
    earlier: control.slice(0, control.indexOf(host)).map(peerUrl).join(' '),
    endpoints: control
      .filter((other) => other !== host)
      .map(({ internalAddress }) => `https://${internalAddress}:2379`)
      .join(','),
    config: joinPath,
  });
  const step = kubeadmJoinPhase(host, 'join-masters', 'etcd-join', 'join etcd as a learner, then as a voting member', check);
  return { ...step, action: { ...step.action, argv: durably(['sh', '-c', program, 'etcd-join']) } };
}
