/** Events: one NDJSON stream for the terminal, the log, the dashboard and the verdict of a drill. */

export type Event = { readonly at: string } & EventBody;

export type EventBody =
  | {
      readonly kind: 'run';
      readonly state: 'started' | 'finished' | 'failed';
      readonly sequence: string;
      readonly cluster: string;
      readonly changed?: number;
      readonly seconds?: number;
      readonly message?: string;
      /** Unreachable hosts that were skipped. Absent: none. */
      readonly skipped?: readonly string[];
    }
  | {
      readonly kind: 'phase';
      readonly state: 'started' | 'finished' | 'failed';
      readonly phase: string;
      readonly summary: string;
      readonly hosts: readonly string[];
      readonly usualSeconds: number;
      readonly seconds?: number;
    }
  | {
      readonly kind: 'step';
      readonly state: 'planned' | 'unchanged' | 'started' | 'changed' | 'failed';
      readonly phase: string;
      readonly host: string;
      readonly step: string;
      readonly title: string;
      readonly seconds?: number;
      readonly message?: string;
    }
  | { readonly kind: 'progress'; readonly task: string; readonly message: string; readonly usualSeconds?: number }
  | { readonly kind: 'warning'; readonly message: string; readonly host?: string }
  | {
      readonly kind: 'probe';
      readonly probe: string;
      readonly from: string;
      readonly startedMs: number;
      readonly endedMs: number;
      readonly ok: boolean;
      readonly detail?: string;
      /** For a failed write. refused: it was certainly not applied; unknown: the response may have been lost. */
      readonly outcome?: 'refused' | 'unknown';
      /** etcd revision of an acknowledged write, or of the state that a read returned. */
      readonly revision?: number;
    }
  | { readonly kind: 'fault'; readonly fault: string; readonly host: string; readonly state: 'injected' | 'healed' }
  /** `owners`: all holders, if more than one host had the VIP. */
  | { readonly kind: 'vip'; readonly owner: string | undefined; readonly owners?: readonly string[] }
  /** `of`: etcd, or the name of a Lease. `term`: etcd's raft term, if known; each term has at most one leader. */
  | { readonly kind: 'leader'; readonly of: string; readonly holder: string | undefined; readonly term?: number }
  /** The state of one apiserver according to the load balancer on one host. */
  | { readonly kind: 'backend'; readonly on: string; readonly backend: string; readonly state: 'UP' | 'SUSPECT' | 'DRAIN' | 'DOWN' }
  | { readonly kind: 'node'; readonly node: string; readonly condition: string; readonly status: 'True' | 'False' | 'Unknown' }
  | { readonly kind: 'member'; readonly member: string; readonly state: 'healthy' | 'unhealthy' | 'learner' | 'gone' }
  /** Of the application of a drill, whenever they change. */
  | { readonly kind: 'replicas'; readonly ready: number; readonly wanted: number }
  /**
   * How busy a host is: runnable tasks for each core, mean since the previous event. Without `host`: the computer of a lab. `stolen`: the
   * share of its time that went to other virtual machines.
   */
  | { readonly kind: 'load'; readonly host?: string; readonly tasksPerCore: number; readonly stolen?: number }
  /** A pod that was ready before a load, as it is found afterwards. */
  | {
      readonly kind: 'pod';
      readonly pod: string;
      readonly host: string;
      readonly state: 'restarted' | 'evicted' | 'deleted' | 'ended' | 'failed';
    }
  /** The end of the wait for a host to repair the fault by itself. `detail`: what it has done, or why not. */
  | { readonly kind: 'repair'; readonly host: string; readonly done: boolean; readonly detail: string }
  /** The health of the cluster before and after a fault. */
  | { readonly kind: 'health'; readonly healthy: boolean; readonly problems: readonly string[] }
  /** The writes of one probe location that exist after the drill, each with the revision that created it (0: unknown). */
  | { readonly kind: 'read-back'; readonly from: string; readonly writes: readonly (readonly [number: number, revision: number])[] };

/**
 * An event in the recording of a drill. `atMs`: milliseconds since the start, on one monotonic clock for all hosts. For a probe it is
 * `endedMs`.
 */
export type RecordedEvent =
  | Extract<EventBody, { readonly kind: 'probe' }>
  | ({ readonly atMs: number } & Exclude<EventBody, { readonly kind: 'probe' }>);

/** Emits an event; the recorder adds the time. */
export type Emit = (event: EventBody) => void;
