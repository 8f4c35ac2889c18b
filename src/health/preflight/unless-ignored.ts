/** The rule for checks that the user asked to ignore. */

import type { Severity } from '../../model/check.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';

/** error, or warning where the file's ignorePreflightErrors has kubeadm's name of the check (or `all`). */
export function unlessIgnored(cluster: ClusterSpec, name: string): Severity {
  const ignored = cluster.kubernetes.ignorePreflightErrors.map((entry) => entry.toLowerCase());
  return ignored.includes(name.toLowerCase()) || ignored.includes('all') ? 'warning' : 'error';
}
