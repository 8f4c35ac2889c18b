/** The operator lock: held on the control-plane nodes, so that it works from any computer. */

import { isRunning } from '../local/is-running.ts';
import type { Connect, Held } from '../model/connection.ts';
import type { Emit } from '../model/event.ts';
import { Failure, isUnreachable } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { isRecord, parseJson } from '../model/json.ts';
import { majority } from '../model/quorum.ts';
import { type Clock, realClock } from './clock.ts';
import { HOLD_LOCK } from './host-scripts.ts';

export interface LockInput {
  /** All control-plane nodes of the cluster file. A majority is enough: any two majorities share a host. */
  readonly hosts: readonly Host[];
  /** Default: a majority. */
  readonly needed?: number;
  /** Hosts already known to be unreachable: no connection to them is tried. */
  readonly skipped?: readonly Host[] | undefined;
  /** The lock of the run before. The new one takes it over without a gap, and it need not be released. */
  readonly after?: Lock | undefined;
  readonly connect: Connect;
  /** user@host */
  readonly operator: string;
  readonly signal: AbortSignal;
  /** The run reboots hosts: each is locked again when it returns, and the lock is lost only to another operator. */
  readonly reboots?: true | undefined;
  /** Reports a wait for the lock. */
  readonly emit?: Emit;
  readonly pid?: number;
  /** ISO time. */
  readonly since?: string;
  readonly clock?: Clock;
  /** Whether a process of this computer runs. */
  readonly runs?: (pid: number) => boolean;
}

export interface Lock {
  /** Settles if, before release(), fewer than a majority are still locked: another operator could start. */
  readonly lost: Promise<Failure>;
  readonly release: () => Promise<void>;
  /** Ends this lock, and returns the hosts that stay locked. */
  readonly handOver: () => readonly Hold[];
}

interface Hold {
  readonly host: Host;
  readonly held: Held;
}

/** How long a run that ends may keep its lock. */
const releaseSeconds = 10;

/** How long a host may take to notice that the process holding its lock was killed: at most the minute after which HOLD_LOCK gives up. */
const takeOverSeconds = 75;

/** How long to wait for a host that repairs itself. */
const repairSeconds = 600;

/**
 * Throws LOCKED with the holder, its start time and the host. Of two operators, the first one on the first host gets all locks: only then are
 * the other hosts locked, all at once. Skips unreachable hosts as long as a majority remains.
 */
export async function lockHosts(input: LockInput): Promise<Lock> {
  const hosts = [...input.hosts].sort((one, other) => (one.name < other.name ? -1 : 1));
  const { needed = majority(hosts.length) } = input;
  const former = input.after?.handOver() ?? [];
  const holds = former.filter((hold) => hosts.some((host) => isAt(hold, host)));
  const unreachable: Failure[] = [];
  const release = async () => {
    await Promise.allSettled([...new Set([...holds, ...former])].map(({ held }) => held.release()));
  };
  const lock = async (host: Host) => {
    try {
      holds.push({ host, held: await lockOne(input, host) });
    } catch (error) {
      if (!isUnreachable(error)) throw error;
      unreachable.push(error);
    }
  };
  try {
    const others = hosts.filter((candidate) => input.skipped?.includes(candidate) !== true && !holds.some((hold) => isAt(hold, candidate)));
    while (holds.length === 0) {
      const first = others.shift();
      if (first === undefined) break;
      await lock(first);
    }
    const outcomes = await Promise.allSettled(others.map(lock));
    const failed = outcomes.find((outcome) => outcome.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
    if (holds.length < needed) throw tooFewFailure(hosts, holds, needed, unreachable);
  } catch (error) {
    await release();
    throw error;
  }
  const released = new AbortController();
  const living = new Set([...holds, ...former]);
  for (const hold of living) void Promise.allSettled([hold.held.ended]).then(() => living.delete(hold));
  return {
    lost: input.reboots
      ? relocking({ ...input, signal: AbortSignal.any([input.signal, released.signal]) }, holds, needed)
      : lossOf(holds, needed, () => released.signal.aborted),
    release: async () => {
      released.abort();
      await release();
    },
    handOver: () => {
      released.abort();
      return [...living];
    },
  };
}

function isAt({ host }: Hold, { address, ssh }: Host): boolean {
  return host.address === address && host.ssh.port === ssh.port;
}

function lossOf(holds: readonly Hold[], needed: number, released: () => boolean): Promise<Failure> {
  let left = holds.length;
  return new Promise((resolve) => {
    for (const { host, held } of holds) {
      const lose = () => {
        left -= 1;
        if (left < needed && !released()) resolve(lostFailure(host));
      };
      held.ended.then(lose, lose);
    }
  });
}

/** Adds the new locks to `holds`. Ends with the signal. */
function relocking(input: LockInput, holds: Hold[], needed: number): Promise<Failure> {
  const { promise, resolve } = Promise.withResolvers<Failure>();
  let left = holds.length;
  const keep = async ({ host, held }: Hold): Promise<void> => {
    await held.ended;
    left -= 1;
    for (;;) {
      input.signal.throwIfAborted();
      await (input.clock ?? realClock).sleep(2000, input.signal);
      const again = await lockOne(input, host).catch((error: unknown) => {
        if (error instanceof Failure && error.code === 'LOCKED' && left < needed) resolve(error);
      });
      if (!again) continue;
      if (input.signal.aborted) return again.release();
      left += 1;
      holds.push({ host, held: again });
      return keep({ host, held: again });
    }
  };
  for (const hold of holds) keep(hold).catch(() => undefined);
  return promise;
}

async function lockOne(input: LockInput, host: Host): Promise<Held> {
  const { operator, signal } = input;
  const clock = input.clock ?? realClock;
  const owner = JSON.stringify({ operator, pid: input.pid ?? process.pid, since: input.since ?? new Date().toISOString() });
  const connection = await input.connect(host, signal);
  const start = clock.now();
  for (let isFirst = true; ; isFirst = false) {
    signal.throwIfAborted();
    const held = await connection.hold(['bash', '-c', HOLD_LOCK, 'trivet-lock', owner]);
    if (held.firstLine === 'held') return held;
    await held.release();
    const other = parseOwner(held.firstLine.replace(/^locked ?/, ''));
    // An earlier run of the same operator that was just killed holds the lock until the host notices. Another operator's lock is final.
    const mayBeOurs = other === undefined || other.operator === operator || other.repair;
    const wasKilled = other !== undefined && !(input.runs ?? isRunning)(other.pid);
    const limit = other?.repair ? repairSeconds : wasKilled ? takeOverSeconds : releaseSeconds;
    if (!mayBeOurs || clock.now() - start > limit * 1000) throw lockedFailure(host, other);
    const holder = other?.repair ? other.operator : `the lock of your earlier run${other ? ` (process ${other.pid})` : ''}`;
    const message = `${host.name}: waiting at most ${limit} s for ${holder}`;
    if (isFirst) input.emit?.({ kind: 'progress', task: 'lock', message });
    await clock.sleep(500, signal);
  }
}

interface Owner {
  readonly operator: string;
  readonly pid: number;
  readonly since: string;
  readonly repair: boolean;
}

function parseOwner(text: string): Owner | undefined {
  const owner = parseJson(text);
  return isRecord(owner)
    ? { operator: String(owner.operator), pid: Number(owner.pid), since: String(owner.since), repair: owner.repair === true }
    : undefined;
}

function lockedFailure(host: Host, owner: Owner | undefined): Failure {
  const who = owner === undefined ? 'another operator' : `${owner.operator} (process ${owner.pid}, since ${owner.since})`;
  return new Failure('LOCKED', `${who} is working on this cluster; the lock is on ${host.name}`, {
    host: host.name,
    remedy: 'Wait until that run ends. If it died, the lock is released within 60 s.',
  });
}

function tooFewFailure(hosts: readonly Host[], holds: readonly Hold[], needed: number, unreachable: readonly Failure[]): Failure {
  const [first] = unreachable;
  if (hosts.length === 1 && first !== undefined) return first;
  return new Failure(
    first?.code ?? 'CONNECTION_TIMEOUT',
    `${holds.length} of ${hosts.length} control-plane nodes can be reached; the operator lock needs ${needed}`,
    { findings: unreachable.map((failure) => failure.message), remedy: 'start one of the other nodes, then run the same command again' },
  );
}

function lostFailure(host: Host): Failure {
  return new Failure('CONNECTION_LOST', `the lock on ${host.name} was lost: its connection broke`, {
    host: host.name,
    remedy: 'Run the same command again: it continues from here.',
  });
}
