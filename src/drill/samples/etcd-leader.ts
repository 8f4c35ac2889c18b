/** Determines the etcd leader over time from the observations of all members. Pure. */

import type { RecordedEvent } from '../../model/event.ts';
import { majority } from '../../model/quorum.ts';
import type { Observation } from '../agent/observation.ts';
import type { HostObservations } from './host-observations.ts';

type LeaderEvent = Extract<RecordedEvent, { readonly kind: 'leader' }>;
type EtcdObservation = Extract<Observation, { readonly kind: 'etcd' }>;

const appliedWithinMs = 10_000;

/**
 * Returns changes in order of time. The highest term wins, as an isolated leader still considers itself the leader for a while; it is ignored
 * if a majority of members knows no leader. Unreachable hosts do not count, unless no other host answers.
 */
export function etcdLeaderEvents(machines: readonly HostObservations[]): readonly LeaderEvent[] {
  const members = machines
    .map(({ observations, answeredMs }) => ({
      answeredMs,
      observations: observations.filter((observation) => observation.kind === 'etcd'),
    }))
    .filter(({ observations }) => observations.length > 0);
  const times = new Set(members.flatMap(({ observations }) => observations.map(({ atMs }) => atMs)));
  const events: LeaderEvent[] = [];
  for (const atMs of [...times].toSorted((a, b) => a - b)) {
    const observed = members.flatMap(({ observations, answeredMs }) => {
      const observation = observations.findLast((one) => one.atMs <= atMs);
      return observation === undefined || atMs > answeredMs ? [] : [observation];
    });
    const { holder, term } = leaderOf(observed, members.length);
    if (events.length === 0 ? observed.length < members.length && holder === undefined : events.at(-1)?.holder === holder) continue;
    events.push({ kind: 'leader', atMs, of: 'etcd', holder, ...(term === undefined ? {} : { term }) });
  }
  return withTerms(events, members);
}

/**
 * Members report the term of the last applied entry, so a new leader reports the old term for a while (seconds on a busy host). The term of a
 * leader is therefore the highest one observed, and unknown while that is not higher than the previous leader's and the time is short.
 */
function withTerms(
  events: readonly LeaderEvent[],
  members: readonly { readonly answeredMs: number; readonly observations: readonly EtcdObservation[] }[],
): readonly LeaderEvent[] {
  const observations = members.flatMap((member) => member.observations);
  const answeredMs = Math.max(...members.map((member) => member.answeredMs));
  let before: { readonly holder: string; readonly term: number } | undefined;
  return events.map((event, index) => {
    if (event.holder === undefined) return event;
    const endMs = events[index + 1]?.atMs ?? answeredMs;
    const own = observations.filter(({ leader, atMs }) => leader === event.holder && atMs >= event.atMs && atMs <= endMs);
    const term = Math.max(event.term ?? 0, ...own.map((observation) => observation.term));
    const { kind, atMs, of, holder } = event;
    const another = before !== undefined && before.holder !== holder;
    // Only changes are recorded, so the time without one counts too.
    if (another && term <= (before?.term ?? 0) && endMs - atMs < appliedWithinMs) return { kind, atMs, of, holder };
    before = { holder, term };
    return { kind, atMs, of, holder, term };
  });
}

function leaderOf(observed: readonly EtcdObservation[], members: number): { readonly holder: string | undefined; readonly term?: number } {
  const answers = observed.filter((observation) => observation.answers);
  const term = Math.max(...answers.map((observation) => observation.term));
  const holder = answers.find((observation) => observation.term === term && observation.leader !== undefined)?.leader;
  const without = answers.filter((observation) => observation.leader === undefined).length;
  const believed = holder !== undefined && (without < majority(members) || answers.filter(({ leader }) => leader === holder).length > 1);
  return believed ? { holder, term } : { holder: undefined };
}
