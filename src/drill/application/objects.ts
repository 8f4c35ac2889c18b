/** Builds the Kubernetes objects of a drill's application. */

import type { JsonObject } from '../../model/json.ts';
import { imageOf, masterLabel, type Version, type Where } from './places.ts';

/** Has the drill's id: a label of the namespace, and an annotation of nodes that the drill has cordoned. */
export const applicationLabel = 'trivet.dev/drill-application';
export const servicePort = 80;
export const containerPort = 8080;
const labels = { app: 'hello' };

export interface Wanted {
  readonly replicas: number;
  readonly version: Version;
}

/** Separate from the namespace that the drill's clients write to. */
export function namespaceOf(id: string): string {
  return `trivet-drill-app-${id}`;
}

/** Enforces `baseline`, so that the application also runs on clusters with a stricter default. */
export function namespaceObject(id: string): JsonObject {
  return {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: {
      name: namespaceOf(id),
      labels: {
        // The next drill finds leftovers by this label.
        'trivet.dev/drill': 'true',
        [applicationLabel]: id,
        'app.kubernetes.io/managed-by': 'trivet',
        'pod-security.kubernetes.io/enforce': 'baseline',
      },
    },
  };
}

export function serviceObject(namespace: string): JsonObject {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'hello', namespace, labels },
    spec: { type: 'NodePort', selector: labels, ports: [{ port: servicePort, targetPort: containerPort, protocol: 'TCP' }] },
  };
}

export function budgetObject(namespace: string): JsonObject {
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'hello', namespace, labels },
    spec: { maxUnavailable: 1, selector: { matchLabels: labels } },
  };
}

/** A new replica is ready before an old one terminates, and an old one serves until every node has removed it from the Service. */
export function deploymentObject(namespace: string, where: Where, { replicas, version }: Wanted): JsonObject {
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'hello', namespace, labels },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
      minReadySeconds: 1,
      template: { metadata: { labels }, spec: { ...placement(where), ...podSpec(version) } },
    },
  };
}

function podSpec(version: Version): JsonObject {
  return {
    automountServiceAccountToken: false,
    // The image has no shell for a preStop hook, so hello itself keeps serving after SIGTERM. A kube-proxy needs some seconds to
    // reconnect if its apiserver has just died.
    terminationGracePeriodSeconds: 30,
    containers: [
      {
        name: 'hello',
        image: imageOf(version),
        imagePullPolicy: 'IfNotPresent',
        env: [{ name: 'HELLO_LINGER_SECONDS', value: '15' }],
        ports: [{ containerPort }],
        readinessProbe: { httpGet: { path: '/healthz', port: containerPort }, periodSeconds: 1, timeoutSeconds: 2 },
        resources: { requests: { cpu: '10m', memory: '16Mi' } },
      },
    ],
  };
}

function placement({ kind, victim }: Where): JsonObject {
  if (victim !== undefined) {
    const preference = { matchFields: [{ key: 'metadata.name', operator: 'In', values: [victim] }] };
    const apart = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: labels } };
    return {
      affinity: {
        nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] },
        podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] },
      },
      // For a dead node it has the cluster's default, as the user's pods do.
      tolerations: [...master],
    };
  }
  const worker = { matchExpressions: [{ key: masterLabel, operator: 'DoesNotExist' }] };
  switch (kind) {
    case 'workers':
      return {
        affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [worker] } } },
        topologySpreadConstraints: [spreadOver('kubernetes.io/hostname')],
        tolerations: deadNode,
      };
    case 'worker-then-masters':
      return {
        affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: worker }] } },
        // Replaces the scheduler's default constraint, which would place replicas on control-plane nodes that a drill takes down.
        topologySpreadConstraints: [spreadOver('kubernetes.io/os')],
        tolerations: [...deadNode, ...master],
      };
    case 'masters':
      return { topologySpreadConstraints: [spreadOver('kubernetes.io/hostname')], tolerations: [...deadNode, ...master] };
  }
}

/** Replicas on a dead host are replaced after 10 s instead of 5 minutes. */
const deadNode: readonly JsonObject[] = ['unreachable', 'not-ready'].map((key) => ({
  key: `node.kubernetes.io/${key}`,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 10,
}));
const master: readonly JsonObject[] = [{ key: masterLabel, operator: 'Exists' }];

/** matchLabelKeys: spreads the new replicas of a rolling update independently of the old ones. */
function spreadOver(topologyKey: string): JsonObject {
  return {
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: 'ScheduleAnyway',
    labelSelector: { matchLabels: labels },
    matchLabelKeys: ['pod-template-hash'],
  };
}
