/** What `nodeFailover: fast` sets in Kubernetes. The reasons for these values are in docs/decisions/0051-dead-nodes.md. */

import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { JsonObject } from '../../model/json.ts';
import { isOlderMinor } from '../../versions/versions.ts';

interface FailoverSettings {
  readonly apiserverArguments: readonly JsonObject[];
  /** Given beside the user's arguments of the same name, which the apiserver adds up. */
  readonly apiserverFeatures: readonly JsonObject[];
  readonly controllerManager: JsonObject;
  readonly kubelet: JsonObject;
}

/** Seconds that a pod stays on a node that is NotReady. With the 12 s before that, `kept` is Kubernetes' own 350 s. */
export const tolerationSeconds = { replaceable: 15, kept: 338 } as const;

export function failoverSettings({ nodeFailover, kubernetes }: ClusterSpec): FailoverSettings {
  if (nodeFailover !== 'fast') return { apiserverArguments: [], apiserverFeatures: [], controllerManager: {}, kubelet: {} };
  const policies = mutatingPolicies(kubernetes.version);
  return {
    apiserverArguments: ['not-ready', 'unreachable'].map((state) => ({
      name: `default-${state}-toleration-seconds`,
      value: String(tolerationSeconds.kept),
    })),
    apiserverFeatures: policies?.endsWith('beta1')
      ? [
          { name: 'feature-gates', value: 'MutatingAdmissionPolicy=true' },
          { name: 'runtime-config', value: `${policies}=true` },
        ]
      : [],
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

/** The apiVersion of MutatingAdmissionPolicy; undefined while it is alpha. */
export function mutatingPolicies(version: string): string | undefined {
  if (isOlderMinor(version, '1.34')) return undefined;
  return `admissionregistration.k8s.io/${isOlderMinor(version, '1.36') ? 'v1beta1' : 'v1'}`;
}
