/** The daemon's status, from which `trivet care status`, the metrics and GET /status are rendered. */

import type { BackendHealth, BackendState } from './judge/backend-health.ts';
import type { ProbeKind, ProbeResult } from './judge/probe.ts';
import type { DataplaneKind } from './settings.ts';

/** Times are wall-clock times in ISO 8601; addresses are in addressText's form. JSON-safe. */
export interface CareStatus {
  /** The version of trivet. */
  readonly version: string;
  readonly pid: number;
  readonly since: string;
  /** The virtual server. */
  readonly service: string;
  readonly dataplane: { readonly kind: DataplaneKind; readonly detail: string };
  /** none: no decision yet, the data plane is unchanged since the daemon started. */
  readonly table: 'none' | 'serve' | 'reject';
  readonly applies: {
    readonly done: number;
    readonly failed: number;
    /** Message of the last failure until it is resolved; null: everything is applied. */
    readonly trouble: string | null;
  };
  readonly backends: readonly BackendStatus[];
  readonly discovery: DiscoveryStatus;
  /** Total delay of this process's own timers, counting only pauses for which failed probes were ignored. */
  readonly ownStallSeconds: number;
  /** Newest last; at most maxChanges. */
  readonly changes: readonly Change[];
}

/** Number of recorded changes. */
export const maxChanges = 100;

export interface BackendStatus {
  readonly address: string;
  /** static: from --rs, a permanent member. */
  readonly source: 'static' | 'discovered';
  /** It runs on this host. */
  readonly local: boolean;
  readonly state: BackendState;
  readonly since: string;
  readonly why: string;
  readonly trouble: BackendHealth['trouble'];
  /** Weight in the applied table; null: not in it. */
  readonly weight: number | null;
  /** State changes since the daemon started. */
  readonly transitions: number;
  /** Number of probes by result since the daemon started; daemons up to 0.3.0 omit those that are 0. */
  readonly looks: Readonly<Partial<Record<ProbeResult, number>>>;
  /** Of successful probes. */
  readonly answers: { readonly count: number; readonly seconds: number };
  readonly lastLook: ProbeStatus | null;
  /** Open connections through the virtual server; null: unknown. */
  readonly connections: number | null;
}

export interface ProbeStatus {
  readonly kind: ProbeKind;
  readonly result: ProbeResult;
  readonly at: string;
  readonly seconds: number;
  readonly detail: string;
}

export type DiscoveryStatus =
  /** Only --rs is used. */
  | { readonly kind: 'off' }
  /** Not possible yet, but no error: no kubeconfig before the join, or no healthy apiserver. */
  | { readonly kind: 'waiting'; readonly why: string; readonly lastSuccess: string | null }
  | {
      readonly kind: 'following';
      /** The apiserver that is watched. */
      readonly via: string;
      readonly members: readonly string[];
      /** Listed, but their certificates could not be verified. */
      readonly unverified: readonly string[];
      /** Time of the last list or event. */
      readonly lastSuccess: string;
    }
  | { readonly kind: 'failing'; readonly why: string; readonly remedy: string | null; readonly lastSuccess: string | null };

export interface Change {
  readonly at: string;
  /** A backend's address, `table`, `members` or `dataplane`. */
  readonly subject: string;
  /** `UP → DOWN`, `added`, `reject`. */
  readonly what: string;
  readonly why: string;
}
