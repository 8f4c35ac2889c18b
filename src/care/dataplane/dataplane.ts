/** The interface of data planes, which forward connections from the virtual address to backends: nft, IPVS or this process. */

import type { Address } from '../address.ts';
import type { DataplaneKind } from '../settings.ts';

export interface Target {
  readonly address: Address;
  /** 0: keeps its connections and gets no new ones. */
  readonly weight: number;
}

/** The wanted state of the data plane. */
export type Table =
  /** New connections go to the targets of weight > 0; there is at least one. */
  | { readonly kind: 'serve'; readonly targets: readonly Target[] }
  /** New connections are refused with a TCP reset, so that clients retry at once. Targets of weight 0 keep theirs. */
  | { readonly kind: 'reject'; readonly targets: readonly Target[] };

/**
 * haste: apply only what routes new connections, and defer slow checks, such as that of the route, to the exact apply that follows.
 * A data plane may ignore it.
 */
export type Haste = 'haste' | 'exact';

export interface Dataplane {
  readonly kind: DataplaneKind;
  /** For logs and status: `nft, table ip trivet-care-10.103.97.2-6443`. */
  readonly detail: string;
  /**
   * Makes the data plane match the table: removes other entries of this virtual server, and never touches those of others.
   * Returns a line for each change.
   */
  readonly apply: (table: Table, haste?: Haste) => Promise<readonly string[]>;
  /** Closes established connections to a DOWN backend, on both sides where possible. Returns their number. */
  readonly cut: (backend: Address) => Promise<number>;
  /** Open connections by backend address, for the metrics. */
  readonly connections: () => Promise<ReadonlyMap<string, number>>;
  /** Stops co-processes. Kernel rules stay in place. */
  readonly close: () => Promise<void>;
}

export interface DataplaneInput {
  readonly service: Address;
  readonly scheduler: string;
  readonly mode: 'route' | 'link';
  readonly interface: string;
  readonly nodeIp: string | undefined;
  readonly masqueradeBit: number;
  readonly stateDirectory: string;
  readonly log: (level: 'debug' | 'info' | 'warn' | 'error', message: string, fields?: Readonly<Record<string, unknown>>) => void;
}
