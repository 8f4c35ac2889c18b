/** Exercises of an application in the cluster while its requests are measured. */

import type { ClusterStatus } from '../../health/cluster-status.ts';
import type { KubernetesClient } from '../../kubernetes/client.ts';

export const exercises = ['scale', 'rolling-update', 'self-healing', 'node-drain'] as const;
export type Exercise = (typeof exercises)[number];

export interface Application {
  /** Port on every node (NodePort), plain HTTP. */
  readonly nodePort: number;
  /** Cluster IP of the Service, port 80: reachable only from the cluster's hosts. */
  readonly clusterIp: string;
  /** Runs the exercise once, waits until it is complete, and returns a summary. Throws DRILL_EXERCISE with what did not happen. */
  readonly exercise: (exercise: Exercise, signal: AbortSignal) => Promise<string>;
  /** Throws if the API does not answer. */
  readonly replicas?: (signal: AbortSignal) => Promise<{ readonly ready: number; readonly wanted: number }>;
  /** Removes its namespace, and uncordons a drained node. */
  readonly remove: () => Promise<void>;
}

export interface ApplicationInput {
  readonly client: KubernetesClient;
  readonly status: ClusterStatus;
  /** The node that will fail: one replica runs there, the other elsewhere. */
  readonly victim?: string | undefined;
  /** The drill's id, which identifies its objects. */
  readonly id: string;
  readonly signal: AbortSignal;
}
