/** What the checks of doctor --production share. */

import type { Api } from '../../components/drain/cluster-objects.ts';
import type { Cluster } from '../../model/cluster.ts';

/** On a namespace that is not judged. */
export const exemptLabel = 'trivet.dev/production=false';

export interface Seen {
  readonly api: Api;
  readonly cluster: Cluster;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** Whether the namespace is the user's, and not exempt. */
  readonly counts: (namespace: string | undefined) => boolean;
}

export type Lack = readonly [message: string, remedy: string];
