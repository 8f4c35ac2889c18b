/** Phases: remove members from etcd: those of hosts that leave, and learners that nobody will complete. */

import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { removalOrder } from '../../model/membership.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { type EtcdMember, hostOf, memberAt } from '../etcd/etcd-members.ts';
import { accessParameters } from '../etcd/etcd-paths.ts';
import { membershipAccess } from '../etcd/members-seen-by.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { shellProgram, verbCommand } from '../shell-program.ts';
import { answeringCluster, livingCluster } from './living-cluster.ts';

export const leaveEtcd: Phase = {
  name: 'leave-etcd',
  summary: 'remove the members from etcd; a leader hands over first',
  usualSeconds: 2,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const { leaving = [] } = cluster;
    if (leaving.length === 0 || cluster.etcd.name === 'foreign') return [];
    const living = await answeringCluster(cluster, read);
    if (living.master !== host) return [];
    const gone = leaving.flatMap((one) => {
      const member = memberAt(living.members, one.host.internalAddress);
      return member === undefined ? [] : [{ ...member, ...one }];
    });
    const staying = living.members.filter((member) => !gone.some(({ peerUrl }) => peerUrl === member.peerUrl));
    return removalOrder(gone).map((one) =>
      removeMember(cluster, host, { address: one.host.internalAddress, name: one.host.name, reachable: one.healthy, staying }),
    );
  },
};

/**
 * etcd accepts one learner at a time. One whose host never came back, or was reinstalled, would block every later join; an interrupted join
 * resumes with its own.
 */
export const staleLearners: Phase = {
  name: 'stale-learners',
  summary: 'remove etcd learners that no join will complete',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    if (cluster.etcd.name !== 'stacked') return [];
    const living = await livingCluster(cluster, read);
    if (living?.master !== host) return [];
    const joining = reachableHosts(cluster, masters(cluster));
    const states = await Promise.all(joining.map((one) => read(one, kubernetesState)));
    const resumes = joining.filter((_, index) => states[index]?.begun).map(({ internalAddress }) => internalAddress);
    return living.members
      .filter(({ learner }) => learner)
      .map(addressOf)
      .filter((address) => address !== '' && !resumes.includes(address))
      .map((address) => removeMember(cluster, host, { address, name: `the learner at ${address}`, reachable: false, staying: [] }));
  },
};

interface Leaver {
  readonly address: string;
  readonly name: string;
  readonly reachable: boolean;
  readonly staying: readonly EtcdMember[];
}

function removeMember(cluster: Cluster, host: Host, { address, name, reachable, staying }: Leaver): Step {
  const successor = memberAt(staying, host.internalAddress) ?? staying.find(({ healthy, learner }) => healthy && !learner);
  const program = shellProgram('components/nodes/leave-etcd.sh', {
    address,
    successor: successor === undefined ? '' : addressOf(successor),
    reachable: reachable ? 'yes' : '',
    ...accessParameters(membershipAccess(cluster, host)),
  });
  return {
    id: `leave-etcd/${address}`,
    host: host.name,
    title: `remove ${name} from etcd`,
    action: verbCommand(program, 'remove', {
      timeoutSeconds: 120,
      hint: 'trivet status shows the members; etcd refuses a removal that would cost it the quorum',
    }),
  };
}

function addressOf({ peerUrl, clientUrl }: EtcdMember): string {
  return hostOf(peerUrl ?? clientUrl) ?? '';
}
