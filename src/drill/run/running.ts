/** State of a running drill: collects the events of its clients, writes the recording, and waits until Ctrl-C. */

import type { Emit, RecordedEvent } from '../../model/event.ts';
import { Failure } from '../../model/failure.ts';
import { busiest, type Overload, overloadText, restWords } from '../judge/overload.ts';
import type { Clients } from './clients.ts';
import type { RunClock } from './drill-tools.ts';
import type { RecordingFile } from './recording-file.ts';
import type { Served } from './served.ts';

export interface Running {
  readonly clock: RunClock;
  readonly signal: AbortSignal;
  readonly served: Served;
  /** Reports progress, and how long it usually takes. */
  readonly report: (message: string, usualSeconds?: number) => void;
  /** Writes an event to the recording, the log and the terminal. */
  readonly record: (event: RecordedEvent) => void;
  /** All events passed to record(). */
  readonly own: readonly RecordedEvent[];
  /** Throws if the drill is stopped, or if its recording cannot be written. */
  readonly pause: (ms: number) => Promise<void>;
  /** Waits until `missing` returns nothing, or for `withinMs`. Returns what is still missing. */
  readonly until: (missing: () => readonly string[], withinMs: number) => Promise<readonly string[]>;
  /** Returns the busiest host if it was overloaded since then, for at least 10 s. Victims may be busy because of the fault. */
  readonly overload: (sinceMs: number) => Overload | undefined;
  /** Ends the clients, to leave the hosts their CPU time. */
  readonly rest: (why: Overload) => void;
  /** Does so as soon as `why` returns one, also while the drill waits for a host. */
  readonly restWhen: (why: () => Overload | undefined) => void;
  readonly resting: () => boolean;
  /** Starts writing events to this file. */
  readonly open: (file: RecordingFile) => void;
  /** Stops collecting events. */
  readonly end: () => void;
}

const newsMs = 250;
/** Load is reported every 5 s. */
const overloadedForMs = 10_000;

export function running({
  clients,
  served,
  clock,
  emit,
  signal,
  task,
  victims,
}: {
  readonly clients: Clients;
  readonly served: Served;
  readonly clock: RunClock;
  readonly emit: Emit;
  readonly signal: AbortSignal;
  /** The drill's name. */
  readonly task: string;
  readonly victims: readonly string[];
}): Running {
  const own: RecordedEvent[] = [];
  const early: RecordedEvent[] = [];
  const loads: RecordedEvent[] = [];
  let resting = false;
  let guard: (() => Overload | undefined) | undefined;
  let file: RecordingFile | undefined;
  let broken: unknown;

  /** Never throws, as a timer calls it while the fault is active. */
  function news(): void {
    if (broken !== undefined) return;
    try {
      add(clients.news());
      const why = guard?.();
      if (why !== undefined) run.rest(why);
    } catch (error) {
      broken = error;
    }
  }
  function add(events: readonly RecordedEvent[]): void {
    for (const event of events) {
      served.take(event);
      if (event.kind === 'load' && !victims.includes(event.host ?? '')) loads.push(event);
    }
    if (file === undefined) early.push(...events);
    else if (events.length > 0) file.add(events);
  }
  const timer = setInterval(news, newsMs);

  async function pause(ms: number): Promise<void> {
    await clock.pause(ms, signal);
    news();
    if (broken !== undefined) throw broken;
  }

  const run: Running = {
    clock,
    signal,
    served,
    own,
    pause,
    report: (message, usualSeconds) =>
      emit({ kind: 'progress', task: `drill ${task}`, message, ...(usualSeconds !== undefined && { usualSeconds }) }),
    record(event) {
      own.push(event);
      if (event.kind === 'fault') emit({ kind: 'fault', fault: event.fault, host: event.host, state: event.state });
      if (event.kind === 'health') emit({ kind: 'health', healthy: event.healthy, problems: event.problems });
      if (event.kind === 'warning') {
        emit({ kind: 'warning', message: event.message, ...(event.host !== undefined && { host: event.host }) });
      }
      try {
        add([event]);
      } catch (error) {
        // Thrown later, as the fault must be undone first.
        broken ??= error;
      }
    },
    async until(missing, withinMs) {
      const endMs = clock.nowMs() + withinMs;
      let found = missing();
      while (found.length > 0 && clock.nowMs() < endMs) {
        await pause(newsMs);
        found = missing();
      }
      return found;
    },
    overload(sinceMs) {
      const untilMs = clock.nowMs();
      return untilMs - sinceMs < overloadedForMs ? undefined : busiest(loads, { fromMs: sinceMs, untilMs });
    },
    rest(why) {
      if (resting) return;
      resting = true;
      const message = `${overloadText(why)}; ${restWords}`;
      run.record({ kind: 'warning', atMs: clock.nowMs(), message });
      clients.rest();
    },
    restWhen(why) {
      guard = why;
    },
    resting: () => resting,
    open(opened) {
      file = opened;
      file.add(early.splice(0));
    },
    end: () => clearInterval(timer),
  };
  return run;
}

/** Drills start only when all clients are served. */
export function notServed(missing: readonly string[], overload: Overload | undefined): Failure {
  const why = 'the API does not serve all clients of the drill, so no fault was injected';
  if (overload !== undefined) {
    return new Failure('DRILL_NOT_SERVED', why, {
      findings: [overloadText(overload), ...missing],
      remedy: 'run the drill again when the hosts are less busy: uptime',
    });
  }
  return new Failure('DRILL_NOT_SERVED', why, {
    findings: missing,
    remedy:
      'check that the endpoint answers, from this computer too: curl -k https://ENDPOINT/livez; also port 6443 of each control-plane node',
  });
}
