/** The daemon's main loop: probes all members, decides which of them get connections, and updates the data plane. */

import { type Address, addressText } from './address.ts';
import { type BackendGuard, guardBackend } from './backend-guard.ts';
import type { Dataplane } from './dataplane/dataplane.ts';
import { cutOf, decideTable, type PoolMember } from './decide.ts';
import type { BackendHealth } from './judge/backend-health.ts';
import type { Probe } from './judge/probe.ts';
import type { CareLog } from './log.ts';
import { firstMembers, type Member, updateMembers } from './members.ts';
import type { Prober } from './probe/prober.ts';
import type { CareSettings } from './settings.ts';
import { type Change, maxChanges } from './status.ts';
import { type KeeperStatus, keepTable } from './table-keeper.ts';
import { tableText } from './table-text.ts';

export type LoopSettings = Pick<CareSettings, 'backends' | 'pace' | 'health' | 'preferLocal'> & { readonly absentMs: number };

export interface CareLoopInput {
  readonly settings: LoopSettings;
  /** The last known members from disk. */
  readonly remembered: readonly Address[];
  readonly dataplane: Dataplane;
  readonly openProber: (address: Address) => Prober;
  readonly isLocal: (address: Address) => boolean;
  readonly log: CareLog;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** From 0 to 1. */
  readonly random: () => number;
  /** Called when a backend changes its state. */
  readonly onStates?: (pool: readonly PoolMember[]) => void;
  /** Called after each applied table. */
  readonly onApplied?: () => void;
  /** Interval at which the data plane is compared with the wanted table, in milliseconds. */
  readonly compareEveryMs?: number;
}

export interface CareLoop {
  /** Passes the members that discovery found. */
  readonly list: (listed: readonly Address[]) => void;
  readonly pool: () => readonly GuardedMember[];
  /** Healthy backends, the local one first, the others in an order specific to this node, to spread the load. */
  readonly healthy: () => readonly Address[];
  readonly keeper: () => KeeperStatus;
  readonly changes: () => readonly Change[];
  readonly ownStallSeconds: () => number;
  /** Monotonic milliseconds of the last turn of the loop; earlier if a call to the data plane hangs. */
  readonly lastTurnMs: () => number;
  /** Leaves the data plane's rules in place. */
  readonly close: () => Promise<void>;
}

export interface GuardedMember extends PoolMember, Pick<Member, 'origin'> {
  readonly guard: BackendGuard;
}

/** Until then the data plane stays as it was found, unless all backends have had a full check, or are DOWN. */
const settleMs = 1000;
const tickMs = 1000;

/** Starts at once. */
export function startCareLoop(input: CareLoopInput): CareLoop {
  const { settings, log, now, random } = input;
  const guards = new Map<string, BackendGuard>();
  const startedMs = now();
  const turn = random();
  let members: readonly Member[] = firstMembers(settings.backends, input.remembered);
  let before: readonly PoolMember[] = [];
  let changes: readonly Change[] = [];
  let wanted: string | undefined;
  let unhealthy = members.length;
  let stall = { seconds: 0, countedMs: startedMs };
  let turnedMs = startedMs;
  let settled = false;
  const keeper = keepTable({
    dataplane: input.dataplane,
    log,
    now,
    ...(input.compareEveryMs === undefined ? {} : { compareEveryMs: input.compareEveryMs }),
    onApplied: () => input.onApplied?.(),
  });

  const record = (subject: string, what: string, why: string): void => {
    changes = [...changes.slice(1 - maxChanges), { at: new Date().toISOString(), subject, what, why }];
  };
  const pool = (): readonly GuardedMember[] =>
    members.flatMap(({ address, origin }) => {
      const guard = guards.get(addressText(address));
      return guard === undefined ? [] : [{ address, origin, guard, health: guard.health(), local: input.isLocal(address) }];
    });

  const decide = (): void => {
    const current = pool();
    unhealthy = current.filter(({ health }) => health.state !== 'UP').length;
    settled ||= now() - startedMs >= settleMs || current.every(({ health }) => health.lastCheck !== 'never');
    if (!settled) return;
    const table = decideTable(current, settings);
    const text = tableText(table);
    if (text !== wanted) {
      wanted = text;
      record('table', text, 'decided');
      keeper.want(table);
    }
    for (const address of cutOf(before, current)) keeper.cut(address);
    before = current.map(({ address, health, local }) => ({ address, health, local }));
  };

  const onProbe = (address: Address) => (probe: Probe, was: BackendHealth, is: BackendHealth) => {
    countStall(probe);
    // A backend that is untrusted from the start has no state change that would be logged.
    const distrusted = is.trouble === 'untrusted' && was.trouble !== 'untrusted';
    if (was.state !== is.state || distrusted) reportTransition(address, was, is, probe);
    if (was.state !== is.state) input.onStates?.(pool());
    // Its cut may still wait for an answer of another backend.
    const hasJustFallen = is.state === 'DOWN' && now() - is.sinceMs < tickMs;
    if (!settled || hasJustFallen || decisive(was) !== decisive(is)) decide();
  };
  const reportTransition = (address: Address, was: BackendHealth, is: BackendHealth, probe: Probe): void => {
    const backend = addressText(address);
    record(backend, `${was.state} → ${is.state}`, is.why);
    const { kind, result, startedMs: begunMs, endedMs, ownDelayMs, answeredMs } = probe;
    const times = { begunMs: Math.round(begunMs), endedMs: Math.round(endedMs), ownDelayMs: Math.round(ownDelayMs) };
    const look = { kind, result, ...times, answeredMs: answeredMs && Math.round(answeredMs) };
    const fields = { backend, from: was.state, to: is.state, why: is.why, look, misses: is.misses };
    log(is.state === 'DOWN' || is.trouble === 'untrusted' ? 'warn' : 'info', `${backend} ${was.state} → ${is.state}: ${is.why}`, fields);
  };
  const countStall = ({ ownDelayMs, endedMs, startedMs: begunMs, result }: Probe): void => {
    if (result !== 'missed' || ownDelayMs <= settings.pace.ownStallMs || ownDelayMs > 86_400_000 || begunMs < stall.countedMs) return;
    stall = { seconds: stall.seconds + ownDelayMs / 1000, countedMs: endedMs };
    log('warn', `this process was paused for ${Math.round(ownDelayMs)} ms; checks missed during that time are ignored`, { ownDelayMs });
  };

  const setMembers = (next: readonly Member[]): void => {
    const texts = new Set(next.map(({ address }) => addressText(address)));
    members = next;
    for (const [text, guard] of guards) {
      if (texts.has(text)) continue;
      guard.close();
      guards.delete(text);
      reportMember(text, 'removed', 'no longer a member of the cluster, and its checks fail');
    }
    for (const { address, origin } of next) {
      const text = addressText(address);
      if (guards.has(text)) continue;
      const prober = input.openProber(address);
      const crowd = () => ({ backends: members.length, unhealthy });
      const { pace, health: policy } = settings;
      guards.set(text, guardBackend({ address, prober, pace, policy, now, random, crowd, onProbe: onProbe(address) }));
      reportMember(text, 'added', origin === 'static' ? 'from --rs' : 'discovered');
    }
    decide();
  };
  const reportMember = (text: string, what: string, why: string): void => {
    record(text, what, why);
    log('info', `${text} ${what}: ${why}`, { backend: text, subject: 'members' });
  };
  const update = (listed: readonly Address[] | undefined): void => {
    const failing = new Set([...guards].filter(([, guard]) => guard.health().state === 'DOWN').map(([text]) => text));
    const next = updateMembers(members, { listed, nowMs: now(), failing, absentMs: settings.absentMs });
    if (next !== members) setMembers(next);
  };

  setMembers(members);
  // Also decides after settleMs, and when this host's addresses change.
  const tick = setInterval(() => {
    turnedMs = now();
    update(undefined);
    decide();
  }, tickMs);

  return {
    list: update,
    pool,
    healthy: () => {
      const up = pool().filter(({ health }) => health.state === 'UP');
      const others = up.filter(({ local }) => !local);
      const from = Math.floor(turn * others.length);
      return [...up.filter(({ local }) => local), ...others.slice(from), ...others.slice(0, from)].map(({ address }) => address);
    },
    keeper: keeper.status,
    changes: () => changes,
    ownStallSeconds: () => stall.seconds,
    lastTurnMs: () => Math.min(turnedMs, keeper.status().busySinceMs ?? turnedMs),
    close: async () => {
      clearInterval(tick);
      for (const guard of guards.values()) guard.close();
      await keeper.close();
    },
  };
}

/** The part of a backend's health that affects the table. */
function decisive({ state, trouble, neverAnswered, lastCheck, misses }: BackendHealth): string {
  return `${state} ${trouble} ${neverAnswered} ${lastCheck} ${misses > 0}`;
}
