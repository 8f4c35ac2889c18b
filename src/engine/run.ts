/** The context of a run. */

import type { LimitFunction } from 'p-limit';
import type { Cluster } from '../model/cluster.ts';
import type { Connect, Connection } from '../model/connection.ts';
import type { Emit } from '../model/event.ts';
import type { Host } from '../model/host.ts';
import type { Clock } from './clock.ts';
import type { SharedFacts } from './fact-reader.ts';
import type { Receipt } from './record.ts';

export interface Run {
  readonly cluster: Cluster;
  readonly connect: Connect;
  readonly receipt: (host: Host) => Promise<Receipt>;
  readonly emit: Emit;
  readonly signal: AbortSignal;
  readonly mode: 'plan' | 'apply';
  readonly limit: LimitFunction;
  /** For heavy steps on control-plane nodes that serve: one at a time. */
  readonly heavy: LimitFunction;
  /** Hosts that get one daemon-reload after the last stage, instead of one for each new unit. */
  readonly toReload: Set<Connection>;
  readonly operator: string;
  readonly clock: Clock;
  readonly shared: SharedFacts;
  /** As in PlanInput. */
  readonly restarted: Set<string>;
  /** As in PlanInput. */
  readonly workloadSeconds?: number | undefined;
}
