/** The add-on metrics-server. */

import type { NamedAddon } from '../named-addon.ts';
import { removeApprover } from './approver.ts';

const version = 'v0.8.1';

export const metricsServer: NamedAddon = {
  name: 'metrics-server',
  summary: 'kubectl top and autoscaling',
  namespace: 'kube-system',
  images: {
    image: {
      reference: `registry.k8s.io/metrics-server/metrics-server:${version}`,
      source: { go: `sigs.k8s.io/metrics-server/cmd/metrics-server@${version}`, path: 'metrics-server' },
    },
  },
  removal: removeApprover,
};
