/** Protocol between operator and agent: the token, then one JSON object per line. */

import * as z from 'zod';
import type { RecordedEvent } from '../../model/event.ts';
import { readEvent } from '../recording/line-schemas.ts';
import type { Observation } from './observation.ts';

export const requestSchema = z.discriminatedUnion('ask', [
  /** Answered at once with the time of the host's clock. */
  z.object({ ask: z.literal('ping'), id: z.int() }),
  /** Requests all events from this number on, and new ones as they occur. Earlier ones may be dropped. */
  z.object({ ask: z.literal('events'), from: z.int().nonnegative() }),
  /** Ends all probes; observations continue. */
  z.object({ ask: z.literal('rest') }),
  /** Ends all probes and observations. `end` follows the last event. */
  z.object({ ask: z.literal('stop') }),
  /** The operator has received everything; the process exits. */
  z.object({ ask: z.literal('bye') }),
]);

export type AgentRequest = z.infer<typeof requestSchema>;

const observationTimes = { atMs: z.number(), sinceMs: z.number() };
const observationSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('holds'), holds: z.boolean(), ...observationTimes }),
  z.object({
    kind: z.literal('etcd'),
    member: z.string(),
    answers: z.boolean(),
    term: z.number(),
    leader: z.string().exactOptional(),
    ...observationTimes,
  }),
]);

const answerSchema = z.union([
  z.object({ pong: z.int(), ms: z.number() }),
  z.object({ n: z.int(), event: z.record(z.string(), z.unknown()) }),
  z.object({ n: z.int(), observation: observationSchema }),
  z.object({ end: z.int() }),
]);

export type AgentAnswer =
  | { readonly kind: 'pong'; readonly id: number; readonly ms: number }
  | { readonly kind: 'event'; readonly n: number; readonly event: RecordedEvent }
  | { readonly kind: 'observation'; readonly n: number; readonly observation: Observation }
  /** `count`: number of all events and observations. */
  | { readonly kind: 'end'; readonly count: number };

/** Throws on an invalid line. */
export function readAnswer(line: string): AgentAnswer {
  const answer = answerSchema.parse(JSON.parse(line));
  if ('pong' in answer) return { kind: 'pong', id: answer.pong, ms: answer.ms };
  if ('end' in answer) return { kind: 'end', count: answer.end };
  if ('observation' in answer) return { kind: 'observation', n: answer.n, observation: answer.observation };
  const event = readEvent(answer.event);
  if (event === undefined) throw new Error(`unknown kind of event: ${String(answer.event.kind)}`);
  return { kind: 'event', n: answer.n, event };
}

export function shiftObservation(observation: Observation, shift: (ms: number) => number): Observation {
  return { ...observation, atMs: shift(observation.atMs), sinceMs: shift(observation.sinceMs) };
}
