/** Receives an agent's events on the operator's side: reconnects, resumes, and synchronizes the clocks. */

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import type { RecordedEvent } from '../../model/event.ts';
import { monotonicMs } from '../probes/monotonic.ts';
import { pause } from '../probes/pause.ts';
import { shiftEvent, timeOf } from '../recording/recording.ts';
import { type HostClock, hostClock } from './host-clock.ts';
import type { Observation } from './observation.ts';
import { type AgentAnswer, type AgentRequest, readAnswer, shiftObservation } from './protocol.ts';

export interface FollowInput {
  readonly token: string;
  /** Opens a connection to the agent's port. */
  readonly open: (signal: AbortSignal) => Promise<Duplex>;
}

/** Times are on this process's monotonic clock. */
export interface Received {
  readonly events: readonly RecordedEvent[];
  readonly observations: readonly Observation[];
  /** The largest clock error of all events. */
  readonly errorMs: number;
  /** Number of events that the host dropped before they were fetched. */
  readonly dropped: number;
}

export interface Following {
  readonly events: readonly RecordedEvent[];
  readonly observations: readonly Observation[];
  readonly errorMs: number;
  /** When the host last answered. */
  readonly answeredMs: number;
  /** Settles with the first answer. */
  readonly answered: Promise<void>;
  /** Ends the agent's probes, after a reconnect if necessary; its observations continue. */
  readonly rest: () => void;
  /** Stops the agent, after a reconnect if necessary. Settles when everything has been received. */
  readonly finish: () => Promise<void>;
  /** Disconnects and returns all that was received, with times corrected by all clock exchanges. */
  readonly close: () => Received;
}

const pingMs = 500;
/** Each connection starts with several quick clock exchanges, as delays vary. */
const firstPings = 8;
const firstPingMs = 15;
/** Events are requested after this many answers, when the clock error is small. */
const pingsBeforeEvents = 4;
const silentMs = 3000;
const retryMs = [100, 500, 1000, 2000] as const;

export function followAgent(input: FollowInput): Following {
  const state = emptyState();
  void keepConnected(input, state);
  return {
    get events() {
      return state.events;
    },
    get observations() {
      return state.observations;
    },
    get errorMs() {
      return state.clock.at(state.hostMs)?.errorMs ?? Number.POSITIVE_INFINITY;
    },
    get answeredMs() {
      return state.answeredMs;
    },
    answered: state.answered.promise,
    rest() {
      state.resting = true;
      state.send?.({ ask: 'rest' });
    },
    finish() {
      state.stopping = true;
      state.send?.({ ask: 'stop' });
      return state.ended.promise;
    },
    close() {
      state.closed.abort();
      return allReceived(state);
    },
  };
}

interface State {
  readonly clock: HostClock;
  /** On the host's clock, in order of arrival. */
  readonly rawEvents: RecordedEvent[];
  readonly rawObservations: Observation[];
  readonly events: RecordedEvent[];
  readonly observations: Observation[];
  /** Number of the next event. */
  next: number;
  dropped: number;
  /** The host's last known time, and when it was received. */
  hostMs: number;
  answeredMs: number;
  resting: boolean;
  stopping: boolean;
  send: ((request: AgentRequest) => void) | undefined;
  readonly answered: PromiseWithResolvers<void>;
  readonly ended: PromiseWithResolvers<void>;
  readonly closed: AbortController;
}

function emptyState(): State {
  return {
    clock: hostClock(),
    rawEvents: [],
    rawObservations: [],
    events: [],
    observations: [],
    next: 0,
    dropped: 0,
    hostMs: 0,
    answeredMs: Number.NEGATIVE_INFINITY,
    resting: false,
    stopping: false,
    send: undefined,
    answered: Promise.withResolvers<void>(),
    ended: Promise.withResolvers<void>(),
    closed: new AbortController(),
  };
}

async function keepConnected({ open, token }: FollowInput, state: State): Promise<void> {
  const { signal } = state.closed;
  for (let failed = 0; !signal.aborted; ) {
    const before = state.answeredMs;
    try {
      const stream = await open(signal);
      stream.write(`${token}\n`);
      await communicate(stream, state);
    } catch {
      // The host does not answer; stop() reports missing events.
    }
    state.send = undefined;
    failed = state.answeredMs > before ? 0 : failed + 1;
    await pause(retryMs[Math.min(failed, retryMs.length - 1)] ?? 1000, signal);
  }
}

/** Returns when the connection ends or has been silent for too long. */
async function communicate(stream: Duplex, state: State): Promise<void> {
  const sent = new Map<number, number>();
  let pings = 0;
  let pongs = 0;
  let answeredMs = monotonicMs();
  const send = (request: AgentRequest) => void stream.write(`${JSON.stringify(request)}\n`);
  const ping = () => {
    sent.set(pings, monotonicMs());
    send({ ask: 'ping', id: pings++ });
  };
  let timer: NodeJS.Timeout | undefined;
  const pingAgain = () => {
    if (monotonicMs() - answeredMs > silentMs) stream.destroy();
    else {
      ping();
      timer = setTimeout(pingAgain, pings < firstPings ? firstPingMs : pingMs);
    }
  };
  const end = () => stream.destroy();
  state.closed.signal.addEventListener('abort', end, { once: true });
  stream.on('error', () => undefined);
  const lines = createInterface({ input: stream });
  lines.on('error', () => undefined);
  lines.on('line', (line) => {
    answeredMs = monotonicMs();
    let answer: AgentAnswer;
    try {
      answer = readAnswer(line);
    } catch {
      stream.destroy();
      return;
    }
    if (answer.kind === 'pong') {
      const sentMs = sent.get(answer.id);
      if (sentMs !== undefined) addExchange(state, sentMs, answer.ms, answeredMs);
      pongs += 1;
      if (pongs === pingsBeforeEvents) {
        state.send = send;
        send({ ask: 'events', from: state.next });
        if (state.resting) send({ ask: 'rest' });
        if (state.stopping) send({ ask: 'stop' });
      }
    } else receive(state, answer, send);
  });
  pingAgain();
  try {
    if (!stream.destroyed) await once(stream, 'close');
  } finally {
    clearTimeout(timer);
    state.closed.signal.removeEventListener('abort', end);
    lines.close();
  }
}

function addExchange(state: State, sentMs: number, hostMs: number, receivedMs: number): void {
  state.clock.add({ sentMs, hostMs, receivedMs });
  state.hostMs = hostMs;
  // The host answered between sending and receiving.
  state.answeredMs = sentMs;
  state.answered.resolve();
}

function receive(state: State, answer: Exclude<AgentAnswer, { readonly kind: 'pong' }>, send: (request: AgentRequest) => void): void {
  if (answer.kind === 'end') {
    if (state.next < answer.count) state.dropped += answer.count - state.next;
    state.next = Math.max(state.next, answer.count);
    send({ ask: 'bye' });
    state.ended.resolve();
    return;
  }
  // A duplicate after a reconnect.
  if (answer.n < state.next) return;
  state.dropped += answer.n - state.next;
  state.next = answer.n + 1;
  if (answer.kind === 'event') {
    state.rawEvents.push(answer.event);
    state.events.push(eventHere(answer.event, state.clock));
  } else {
    state.rawObservations.push(answer.observation);
    state.observations.push(observationHere(answer.observation, state.clock));
  }
}

function allReceived({ rawEvents, rawObservations, clock, hostMs, dropped }: State): Received {
  const errors = [hostMs, ...rawEvents.map(timeOf), ...rawObservations.map(({ atMs }) => atMs)].map((ms) => clock.at(ms)?.errorMs ?? 0);
  return {
    events: rawEvents.map((event) => eventHere(event, clock)),
    observations: rawObservations.map((observation) => observationHere(observation, clock)),
    errorMs: errors.reduce((a, b) => Math.max(a, b), 0),
    dropped,
  };
}

/** Shifts both times of an attempt alike: its duration is what the host measured. */
function eventHere(event: RecordedEvent, clock: HostClock): RecordedEvent {
  const ahead = aheadAt(clock, timeOf(event));
  return shiftEvent(event, (ms) => ms + ahead);
}

function observationHere(observation: Observation, clock: HostClock): Observation {
  const ahead = aheadAt(clock, observation.atMs);
  return shiftObservation(observation, (ms) => ms + ahead);
}

function aheadAt(clock: HostClock, hostMs: number): number {
  return (clock.at(hostMs)?.ms ?? hostMs) - hostMs;
}
