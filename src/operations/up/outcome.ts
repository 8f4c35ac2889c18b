/** What a run of `up` does beside applying settings. */

import type { LeavingHost } from '../../model/cluster.ts';
import type { MembershipChange } from '../../model/membership.ts';
import type { ReturningHost } from '../members/returning-hosts.ts';
import type { AccessWish } from '../security/access.ts';

export interface UpOutcome {
  readonly kind: 'up';
  /** Hosts that etcd and Kubernetes know, but that cannot go on as they are: they leave the cluster and join again. */
  readonly rejoining: readonly ReturningHost[];
  /** undefined: the members of etcd stay. */
  readonly quorum: MembershipChange | undefined;
  /** As in Renumbering. */
  readonly later: readonly string[];
  readonly twofold: readonly string[];
  /** The cluster exists, but has not named its members: only after the run can it tell whether a host must join again. */
  readonly unasked: boolean;
  /** Absent: no host with `state: absent` is in the cluster. */
  readonly absent?: {
    readonly leaving: readonly LeavingHost[];
    /** They leave in the next run, once the new hosts have joined. */
    readonly leaveNext: boolean;
    /** For refuseOnlyCopies(). */
    readonly volumes: readonly string[];
  };
  /** The kubeconfigs to write afterwards. Absent: none. */
  readonly access?: readonly AccessWish[];
}
