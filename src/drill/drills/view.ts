/** Input and result of choosing victims. */

import type { ClusterStatus } from '../../health/cluster-status.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';

export type DrillGroup = 'machine' | 'process' | 'network' | 'endpoint' | 'quorum' | 'disk' | 'clock' | 'repair' | 'load' | 'application';

/** The cluster before the fault. */
export interface DrillView {
  readonly cluster: Cluster;
  readonly status: ClusterStatus;
  /** Of the user's application. */
  readonly url?: string | undefined;
}

/** `because` completes the sentence "m1, because it …": `holds the VIP`. */
export interface Chosen {
  readonly victims: readonly Host[];
  readonly because: string;
}

/** Why the drill does not apply to this cluster. */
export interface NotApplicable {
  readonly notApplicable: string;
}

export type Choice = Chosen | NotApplicable;
