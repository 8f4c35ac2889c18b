/**
 * Runs the health logic (observe, nextProbe, decideTable) with simulated backends, network and clock: minutes of faults in milliseconds.
 */

import type { Table } from '../../../src/care/dataplane/dataplane.ts';
import { cutOf, decideTable, type PoolMember } from '../../../src/care/decide.ts';
import type { BackendHealth, BackendState } from '../../../src/care/judge/backend-health.ts';
import { nextProbe } from '../../../src/care/judge/next-probe.ts';
import { newHealth, observe } from '../../../src/care/judge/observe.ts';
import { noPendingProbes, probeEnded, probeStarted } from '../../../src/care/judge/pending-probes.ts';
import type { ProbeKind, ProbeResult } from '../../../src/care/judge/probe.ts';
import type { HealthPolicy, Pace } from '../../../src/care/settings.ts';
import { seededRandom } from '../../parts/seeded-random.ts';
import { type Episode, type Line, simulatedLine } from './simulated-line.ts';
import { simulatedTime } from './simulated-time.ts';

export interface PoolInput {
  /** For each backend its behaviour over time; healthy (`well`) before the first episode. */
  readonly backends: readonly (readonly Episode[])[];
  readonly lengthMs: number;
  readonly seed: number;
  readonly pace: Pace;
  readonly policy: HealthPolicy;
  /** Packet loss in each direction, from 0 to 1. */
  readonly loss?: number;
  /** Pauses of this process: [from, to]. */
  readonly stalls?: readonly (readonly [number, number])[];
  /** false: a protocol without a session for PINGs. */
  readonly session?: boolean;
}

export interface Transition {
  readonly atMs: number;
  readonly backend: number;
  readonly from: BackendState;
  readonly to: BackendState;
  readonly why: string;
}

export interface PoolRecord {
  readonly transitions: readonly Transition[];
  readonly tables: readonly { readonly atMs: number; readonly table: Table }[];
  readonly cuts: readonly { readonly atMs: number; readonly backend: number }[];
  readonly probes: number;
  readonly healths: readonly BackendHealth[];
}

interface PendingProbe {
  readonly settle: (kind: ProbeKind, result: ProbeResult, why: string) => void;
  readonly connected: () => boolean;
}

export function simulatePool(input: PoolInput): PoolRecord {
  const random = seededRandom(input.seed);
  const time = simulatedTime(input.stalls ?? []);
  const transitions: Transition[] = [];
  const tables: { atMs: number; table: Table }[] = [];
  const cuts: { atMs: number; backend: number }[] = [];
  let decided: readonly PoolMember[] = [];
  let probes = 0;
  const healths = input.backends.map(() => newHealth(0));
  const decide = (): void => {
    const pool = healths.map((health, index) => ({
      address: { ip: `10.0.${index >> 8}.${index & 255}`, family: 4 as const, port: 6443 },
      health,
      local: false,
    }));
    tables.push({ atMs: time.now(), table: decideTable(pool, { preferLocal: true }) });
    for (const address of cutOf(decided, pool)) cuts.push({ atMs: time.now(), backend: pool.findIndex((one) => one.address === address) });
    decided = pool;
  };
  input.backends.forEach((episodes, backend) => {
    const line = simulatedLine(episodes, input.loss ?? 0, random);
    const kill = watch(backend, line);
    for (const { fromMs, kind } of episodes) if (kind === 'killed') time.at(fromMs, 'answer', kill);
  });
  time.runUntil(input.lengthMs);
  return { transitions, tables, cuts, probes, healths };

  /** Probes one backend. Returns a function that simulates the death of its process. */
  function watch(backend: number, line: Line): () => void {
    let underWay = noPendingProbes;
    let lastCheckMs = Number.NEGATIVE_INFINITY;
    let [held, armed] = [false, 0];
    const open = new Set<PendingProbe>();
    const news = (kind: ProbeKind, result: ProbeResult, startedMs: number, detail: string): void => {
      const before = healths[backend] ?? newHealth(0);
      const probe = { kind, result, startedMs, endedMs: time.now(), ownDelayMs: time.stallSince(startedMs), detail };
      const after = observe(before, probe, input.policy, input.pace);
      healths[backend] = after;
      if (before.state !== after.state)
        transitions.push({ atMs: time.now(), backend, from: before.state, to: after.state, why: after.why });
      if (before.state !== after.state || after.state === 'DOWN') decide();
    };
    const arm = (): void => {
      armed += 1;
      const mine = armed;
      const { kind, afterMs } = nextProbe(healths[backend] ?? newHealth(0), {
        pace: input.pace,
        heldSession: held,
        sinceCheckMs: time.now() - lastCheckMs,
        backends: healths.length,
        unhealthy: healths.filter(({ state }) => state !== 'UP').length,
        random,
        underWay: { pending: underWay, nowMs: time.now() },
      });
      time.at(time.now() + afterMs, 'timer', () => mine === armed && begin(kind));
    };
    const begin = (requested: ProbeKind): void => {
      probes += 1;
      const startedMs = time.now();
      underWay = probeStarted(underWay, requested, startedMs);
      const fresh = requested === 'fresh' || requested === 'connect' || !held;
      if (requested === 'check' || requested === 'fresh') lastCheckMs = startedMs;
      let [settled, connected] = [false, !fresh];
      const probe: PendingProbe = {
        connected: () => connected,
        settle: (kind, result, detail) => {
          if (settled) return;
          settled = true;
          open.delete(probe);
          underWay = probeEnded(underWay, requested);
          if (kind === 'fresh' && (result === 'ok' || result === 'draining') && input.session !== false) {
            held = true;
            line.newSession();
          }
          if (result === 'closed' && !fresh) held = false;
          news(kind, result, startedMs, detail);
          arm();
        },
      };
      open.add(probe);
      const sendRequest = (): void => {
        connected = true;
        const timeoutMs = requested === 'ping' ? input.pace.timeoutMs : input.pace.checkTimeoutMs;
        const answer = line.send(time.now(), requested, fresh);
        time.at(time.now() + timeoutMs, 'timer', () =>
          probe.settle(requested, 'missed', `no answer to ${requested} within ${timeoutMs} ms`),
        );
        time.at(answer.atMs, 'answer', () => probe.settle(requested, answer.result, `${answer.result} to ${requested}`));
      };
      if (!fresh) sendRequest();
      else {
        const connection = line.connect(time.now());
        time.at(time.now() + input.pace.timeoutMs, 'timer', () => !connected && probe.settle('connect', 'missed', 'no connection'));
        time.at(connection.atMs, 'answer', () => {
          if (settled) return;
          if (connection.result !== 'ok' || requested === 'connect')
            probe.settle('connect', connection.result, `${connection.result} to connect`);
          else sendRequest();
        });
      }
      arm();
    };
    arm();
    return () => {
      const waiting = [...open].filter((probe) => probe.connected());
      const reportsClose = held && waiting.length === 0;
      held = false;
      for (const probe of waiting) probe.settle('ping', 'closed', 'the session was closed');
      if (reportsClose) news('ping', 'closed', time.now(), 'the session was closed');
      arm();
    };
  }
}
