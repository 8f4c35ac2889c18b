/** Applies the wanted table to the data plane, one change at a time, and restores it after foreign changes. */

import { messageOf } from '../model/failure.ts';
import { type Address, addressText } from './address.ts';
import type { Dataplane, Haste, Table } from './dataplane/dataplane.ts';
import type { CareLog } from './log.ts';
import { tableText } from './table-text.ts';

export interface TableKeeper {
  /** Applied after the running change; only the newest table counts. */
  readonly want: (table: Table) => void;
  /** Cuts connections to the backend after the table is applied. */
  readonly cut: (backend: Address) => void;
  readonly status: () => KeeperStatus;
  /** Waits for the running change; the kernel's rules stay in place. */
  readonly close: () => Promise<void>;
}

export interface KeeperStatus {
  readonly done: number;
  readonly failed: number;
  /** Message of the last failure until it is resolved. */
  readonly trouble: string | undefined;
  readonly applied: Table | undefined;
  /** Monotonic milliseconds at which the running call started; undefined: none. */
  readonly busySinceMs: number | undefined;
}

export interface KeeperInput {
  readonly dataplane: Dataplane;
  readonly log: CareLog;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** Interval of the comparison with the wanted table, in milliseconds. Default 5000. */
  readonly compareEveryMs?: number;
  readonly onApplied?: (table: Table) => void;
}

/** Delay after a failure, doubled up to compareEveryMs. */
const retryMs = 100;

export function keepTable({ dataplane, log, now, compareEveryMs = 5000, onApplied }: KeeperInput): TableKeeper {
  let wanted: Table | undefined;
  let due: Haste | undefined;
  let closed = false;
  let failuresInARow = 0;
  let status: KeeperStatus = { done: 0, failed: 0, trouble: undefined, applied: undefined, busySinceMs: undefined };
  const cuts = new Map<string, Address>();
  let wake: () => void = () => undefined;

  const sleep = (ms: number): Promise<'elapsed' | 'woken'> =>
    new Promise((resolve) => {
      const timer = setTimeout(resolve, ms, 'elapsed');
      wake = () => {
        clearTimeout(timer);
        resolve('woken');
      };
    });

  const apply = async (table: Table, haste: Haste, isRoutine: boolean): Promise<void> => {
    due = undefined;
    const startedMs = now();
    try {
      const changes = await dataplane.apply(table, haste);
      const isNew = status.applied === undefined || tableText(table) !== tableText(status.applied);
      if (status.trouble !== undefined) log('info', 'the table is applied again', { subject: 'dataplane' });
      if (isNew) log('info', `table: ${tableText(table)}`, { subject: 'table', tookMs: Math.round(now() - startedMs), changes });
      else if (changes.length > 0 && isRoutine)
        log('warn', 'another program changed the table; restored it', { subject: 'table', changes });
      else if (changes.length > 0) log('info', 'updated the route or address that belongs to the table', { subject: 'table', changes });
      failuresInARow = 0;
      status = { ...status, done: status.done + 1, trouble: undefined, applied: table };
      onApplied?.(table);
    } catch (error) {
      due ??= 'exact';
      failuresInARow += 1;
      const trouble = messageOf(error);
      // The old table stays active: a data plane applies all or nothing, or can repeat the change.
      if (trouble !== status.trouble) log('error', `cannot apply the table: ${trouble}`, { subject: 'dataplane', remedy: remedyOf(error) });
      status = { ...status, failed: status.failed + 1, trouble };
    }
  };

  const cutNext = async ([text, backend]: readonly [string, Address]): Promise<void> => {
    cuts.delete(text);
    if (status.applied?.targets.some(({ address, weight }) => weight > 0 && addressText(address) === text)) return;
    const startedMs = now();
    try {
      const connections = await dataplane.cut(backend);
      log('info', `cut ${connections} connections to ${text}`, { backend: text, connections, tookMs: Math.round(now() - startedMs) });
    } catch (error) {
      log('error', `connections to ${text} cannot be cut: ${messageOf(error)}`, { backend: text });
    }
  };

  const busy = async (work: Promise<void>): Promise<void> => {
    status = { ...status, busySinceMs: now() };
    await work;
    status = { ...status, busySinceMs: undefined };
  };

  /** Repeats in this order: redirect new connections, cut established ones, compare everything. */
  const work = async (): Promise<void> => {
    let hurried = false;
    let slept = false;
    while (!closed) {
      const [next] = cuts;
      if (wanted === undefined) await sleep(compareEveryMs);
      else if (failuresInARow > 0) {
        await sleep(Math.min(compareEveryMs, retryMs * 2 ** Math.min(failuresInARow - 1, 10)));
        if (!closed) await busy(apply(wanted, 'exact', false));
      } else if (due === 'haste') {
        await busy(apply(wanted, due, false));
        hurried = true;
      } else if (next !== undefined) await busy(cutNext(next));
      else if (due === 'exact' || hurried) {
        await busy(apply(wanted, 'exact', slept));
        hurried = false;
        slept = false;
      } else if ((await sleep(compareEveryMs)) === 'elapsed') {
        due = 'exact';
        slept = true;
      }
    }
  };
  const ended = work();

  return {
    want: (table) => {
      wanted = table;
      due = status.applied === undefined ? 'exact' : 'haste';
      wake();
    },
    cut: (backend) => {
      cuts.set(addressText(backend), backend);
      wake();
    },
    status: () => status,
    close: async () => {
      closed = true;
      wake();
      await ended;
    },
  };
}

function remedyOf(error: unknown): string | undefined {
  return error instanceof Error && 'remedy' in error && typeof error.remedy === 'string' ? error.remedy : undefined;
}
