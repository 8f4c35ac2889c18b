/** The leaders among the controller managers and schedulers, from their leases. */

import type { Lease } from '../model/api-objects.ts';

export interface LeaderLease {
  readonly of: 'kube-controller-manager' | 'kube-scheduler';
  /** The node's name: the lease's holder without its random suffix; undefined without a holder. */
  readonly holder: string | undefined;
  /** When the holder became the leader, as RFC 3339; undefined if the lease does not record it. */
  readonly since: string | undefined;
  /** Seconds since the holder last renewed it, by that host's clock. */
  readonly renewedSecondsAgo: number | undefined;
  /**
   * Renewed within the lease's own duration (15 s unless configured otherwise): false if the leader is gone and no other has taken over.
   */
  readonly current: boolean;
  /** Number of leader changes. */
  readonly transitions: number;
}

const kinds = ['kube-controller-manager', 'kube-scheduler'] as const;

/** Both leases. `now`: the host's time, in milliseconds since 1970. */
export function leadersOf(leases: readonly Lease[], now: number): readonly LeaderLease[] {
  return kinds.map((of) => {
    const spec = leases.find((lease) => lease.metadata?.name === of)?.spec ?? {};
    const renewedSecondsAgo = spec.renewTime === undefined ? undefined : Math.max(0, (now - Date.parse(spec.renewTime)) / 1000);
    // m1_7a0c…: client-go appends a UUID to the host name. A leader that steps down leaves an empty name.
    const holder = spec.holderIdentity?.replace(/_[^_]*$/, '');
    return {
      of,
      holder: holder === '' ? undefined : holder,
      since: spec.acquireTime,
      renewedSecondsAgo,
      current: renewedSecondsAgo !== undefined && renewedSecondsAgo <= (spec.leaseDurationSeconds ?? 15),
      transitions: spec.leaseTransitions ?? 0,
    };
  });
}
