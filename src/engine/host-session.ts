/** What steps need to change a host: its connection, its receipt, and the context of the run. */

import type { Connect, Connection } from '../model/connection.ts';
import type { Emit } from '../model/event.ts';
import type { Clock } from './clock.ts';
import type { Receipt } from './record.ts';

export interface HostSession {
  readonly connection: Connection;
  readonly receipt: Receipt;
  readonly emit: Emit;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** user@computer, for the logs on the host. */
  readonly operator: string;
  /** As in Run. Absent: no other host is changed. */
  readonly heavy?: <T>(work: () => Promise<T>) => Promise<T>;
  /** Reaches the other hosts of the run. */
  readonly connect?: Connect;
  /** As in Run. */
  readonly toReload?: Set<Connection>;
  /** Whether systemd needs a daemon-reload: true after any change. */
  readonly units: { stale: boolean };
}
