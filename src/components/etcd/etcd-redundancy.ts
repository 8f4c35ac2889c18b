/** Check: a host may be changed without interrupting writes to etcd. */

import type { Check, Problem } from '../../model/check.ts';
import { reachableHosts } from '../../model/cluster.ts';
import { afterLoss, quorumOf } from '../../model/quorum.ts';
import { memberHosts, membersSeenBy } from './members-seen-by.ts';

/**
 * For the gates of rolling stages. `hosts` excludes the host that changes next: its member may be down for a moment, which must not cost
 * the quorum. A member that is down already may always be changed, and so may all members once the quorum is lost: that is how they are
 * repaired. If all are healthy but too few to lose one, a short pause of writes cannot be avoided. With all hosts given, each must have a
 * healthy member.
 */
export const etcdRedundancy: Check = {
  name: 'etcd-redundancy',
  run: async ({ cluster, hosts, read }) => {
    if (cluster.etcd.name === 'foreign') return [];
    const own = reachableHosts(cluster, memberHosts(cluster));
    const next = own.filter((host) => !hosts.includes(host)).map((host) => host.name);
    const members = await membersSeenBy(cluster, own, read);
    const silent = members.filter((member) => !member.learner && !member.healthy).map((member) => member.name);
    if (next.length === 0) {
      if (members.length === 0) return [problem('no etcd member answers')];
      return silent
        .filter((name) => own.some((host) => host.name === name))
        .map((name) => problem('its etcd member does not answer', name));
    }
    const after = quorumOf(afterLoss(members, new Set(next)));
    if (silent.length === 0 || !quorumOf(members).holds || after.holds) return [];
    const left = `${after.healthy} of ${after.voters} members would be left, and the quorum is ${after.quorum}`;
    return [problem(`etcd cannot lose ${next.join(', ')} while ${silent.join(', ')} does not answer: ${left}`)];
  },
};

function problem(message: string, host?: string): Problem {
  return {
    severity: 'error',
    check: 'etcd-redundancy',
    message,
    remedy: 'repair the member; on its host: journalctl -u trivet-etcd, or journalctl -u kubelet for stacked etcd',
    ...(host === undefined ? {} : { host }),
  };
}
