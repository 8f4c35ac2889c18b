/** What `nodeFailover: fast` sets in Kubernetes. The reasons for these values are in docs/decisions/0051-dead-nodes.md. */

import type { ClusterSpec, JsonObject } from '../../model/cluster.ts';

interface FailoverSettings {
  readonly apiserverArguments: readonly JsonObject[];
  readonly controllerManager: JsonObject;
  readonly kubelet: JsonObject;
}

export function failoverSettings({ nodeFailover }: ClusterSpec): FailoverSettings {
  if (nodeFailover !== 'fast') return { apiserverArguments: [], controllerManager: {}, kubelet: {} };
  return {
    apiserverArguments: ['not-ready', 'unreachable'].map((state) => ({ name: `default-${state}-toleration-seconds`, value: '15' })),
    controllerManager: {
      extraArgs: Object.entries({
        'node-monitor-grace-period': '12s',
        'node-monitor-period': '1s',
        'leader-elect-lease-duration': '8s',
        'leader-elect-renew-deadline': '6s',
        'leader-elect-retry-period': '1s',
      }).map(([name, value]) => ({ name, value })),
    },
    // Renewed after a quarter of it.
    kubelet: { nodeLeaseDurationSeconds: 8 },
  };
}
