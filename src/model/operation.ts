/** An operation on a cluster: the hosts that it needs, and its phases, stage by stage. */

import type { Check } from './check.ts';
import { type Cluster, workers } from './cluster.ts';
import type { ReadFact } from './fact.ts';
import type { Failure } from './failure.ts';
import type { Phase } from './phase.ts';

/** An operation with arguments is a function that returns an Operation: `renew(hosts)`. */
export interface Operation {
  readonly name: string;
  readonly summary: string;
  /**
   * quorum: in an existing cluster, unreachable hosts are skipped as long as a majority of the control plane is reachable and etcd has
   * quorum. A later run finishes them.
   */
  readonly needs: 'every-host' | 'quorum';
  readonly stages: readonly Stage[];
  /**
   * Should pass in the end, so that the next command finds a quiet cluster: after changes, the run waits for them, and warns if that takes too
   * long. It fails only for a lasting problem. Default: none.
   */
  readonly settled?: readonly Check[];
  /** One of them that must also pass in a run without changes: the same command again must not turn its failure into a success. */
  readonly proof?: Check;
  /** Must pass in the end too, but waiting would not help. */
  readonly finally?: readonly Check[];
}

export type Stage = ParallelStage | RollingStage;

/** Phases that run in parallel, each on all its hosts: they must change different hosts or different things. */
export interface ParallelStage {
  readonly kind: 'parallel';
  readonly phases: readonly Phase[];
}

/** Phases that run host by host, in the cluster file's order. A host's turn is all phases, and waits for no other turn. */
export interface RollingStage {
  readonly kind: 'rolling';
  readonly phases: readonly Phase[];
  /**
   * Must pass for all other hosts before the first change on each host, and for all hosts after the last change. Skipped if nothing has
   * to be changed.
   */
  readonly gate: readonly Check[];
  /** Timeout of the gate, each time it is passed. */
  readonly gateSeconds: number;
  /** How many turns may overlap, once the first host that had to change has completed its turn alone. Absent: none overlap. */
  readonly atOnce?: (cluster: Cluster) => number;
  /** Names the hosts whose turn an earlier run began. They continue first, all together: the others may depend on their pods. */
  readonly unfinished?: (cluster: Cluster, read: ReadFact) => Promise<readonly string[]>;
}

export function parallel(...phases: readonly Phase[]): Stage {
  return { kind: 'parallel', phases };
}

export function rolling(phases: readonly Phase[], gate: readonly Check[], gateSeconds = 300): RollingStage {
  return { kind: 'rolling', phases, gate, gateSeconds };
}

/** The default number of overlapping turns: a tenth of the workers, and at most 16. */
export function tenthOfWorkers(cluster: Cluster): number {
  return Math.min(16, Math.max(1, Math.floor(workers(cluster).length / 10)));
}

/** Watches clients while an operation runs, which ends if `lost` settles. */
export interface RunWatch {
  readonly lost: Promise<Failure>;
  readonly release: () => Promise<void>;
}
