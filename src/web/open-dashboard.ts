/** Polls the cluster, follows a running drill, lists recordings, and serves all of it as one page. */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as after } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { readRecording } from '../drill/recording/read-recording.ts';
import { timeOf } from '../drill/recording/recording.ts';
import { judged } from '../drill/report/judged.ts';
import { facts, headline } from '../drill/report/summary.ts';
import type { ClusterStatus } from '../health/cluster-status.ts';
import type { Vitals } from '../health/vitals.ts';
import { Failure } from '../model/failure.ts';
import { type Hub, openHub } from './event-stream.ts';
import { followRecordings } from './follow-recording.ts';
import { listRecordings } from './list-recordings.ts';
import { emptyDrill, type LiveDrill, liveDrill } from './live-drill.ts';
import { liveFacts } from './live-facts.ts';
import { serveDashboard } from './serve-dashboard.ts';
import type { DrillView } from './view.ts';

export interface DashboardInput {
  readonly cluster: string;
  /** The variant: `vip-on-masters/haproxy`. */
  readonly scheme: string;
  /** Reads the status from all hosts. A Failure is shown, and the next poll tries again. */
  readonly status: () => Promise<ClusterStatus>;
  /** Reads what changes slowly, and continues the history in `before`. */
  readonly vitals?: (before: Vitals | undefined, status: ClusterStatus) => Promise<Vitals>;
  /** Directory of the drills' recordings; may be missing. */
  readonly recordings: string;
  /** 0: a free one. */
  readonly port: number;
  /** Between the end of a poll and the start of the next. Default 2000. */
  readonly everyMs?: number;
  /** Between two listings of the recordings. Default 3000. */
  readonly listEveryMs?: number;
  /** Default: a new one of 256 bits. */
  readonly token?: string;
}

export interface Dashboard {
  /** Includes the token. */
  readonly url: string;
  readonly close: () => Promise<void>;
  /** Rejects on a defect; never resolves. */
  readonly broken: Promise<never>;
}

/** Throws Failure USAGE if the port is not available. */
export async function openDashboard(input: DashboardInput): Promise<Dashboard> {
  const token = input.token ?? randomBytes(32).toString('base64url');
  const hub = openHub({ cluster: input.cluster, scheme: input.scheme, poll: {}, recordings: [] });
  const list = listRecordings(input.recordings);
  const served = await serveDashboard({ hub, recording: list.open, token, port: input.port });
  const end = new AbortController();
  const work = Promise.all([...watchCluster(input, hub, end.signal), keepListing(list, hub, end.signal, input.listEveryMs)]);
  return {
    url: `http://127.0.0.1:${served.port}/?token=${token}`,
    broken: new Promise((_, reject) => {
      work.catch(reject);
    }),
    async close() {
      end.abort();
      await served.close();
      await work.catch(() => undefined);
    },
  };
}

/** Polls the hosts; between polls a running drill updates the status. */
function watchCluster(input: DashboardInput, hub: Hub, signal: AbortSignal): readonly Promise<void>[] {
  const live = liveFacts();
  let polled: { readonly status: ClusterStatus; readonly startedMs: number } | undefined;
  let drill: LiveDrill | undefined;
  let recordingMs = 0;
  const show = () => {
    if (polled === undefined) return;
    const status = live.over(polled.status, polled.startedMs);
    if (!isDeepStrictEqual(status, hub.view().status)) hub.publish({ kind: 'status', status });
  };
  const showDrill = () => {
    const more = drill?.drain();
    if (more !== undefined) hub.publish({ kind: 'more', more });
    show();
  };
  const polling = keepPolling(input, hub, signal, (status, startedMs) => {
    polled = { status, startedMs };
    show();
  });
  const following = followRecordings({
    directory: input.recordings,
    cluster: input.cluster,
    signal,
    begun(name, header) {
      drill = liveDrill(header);
      // The header has the wall clock of this computer; polls use the monotonic one.
      recordingMs = (Date.parse(header.startedAt) || Date.now()) - performance.timeOrigin;
      hub.publish({ kind: 'drill', drill: emptyDrill(name, header) });
    },
    event(event) {
      drill?.take(event);
      live.take(event, Math.min(performance.now(), recordingMs + timeOf(event)));
    },
    silent: () => drill?.become('silent'),
    batch: showDrill,
    ended(name, complete) {
      drill?.become(complete ? 'ended' : 'gone');
      showDrill();
      drill = undefined;
      void verdictOf(input.recordings, name).then((verdict) => {
        const shown = hub.view().drill;
        if (verdict !== undefined && shown?.name.replace(/\.gz$/, '') === name)
          hub.publish({ kind: 'drill', drill: { ...shown, ...verdict } });
      });
    },
  });
  return [polling, following, keepVitals(input, hub, signal)];
}

/** The first two readings are close together: the load of a CPU is their difference. */
async function keepVitals({ vitals: read }: DashboardInput, hub: Hub, signal: AbortSignal): Promise<void> {
  while (read !== undefined && !signal.aborted) {
    const { vitals: before, status } = hub.view();
    try {
      if (status !== undefined) hub.publish({ kind: 'vitals', vitals: await read(before, status) });
    } catch (error) {
      if (!signal.aborted && !(error instanceof Failure)) throw error;
    }
    await after(before === undefined ? 1000 : 10_000, undefined, { signal }).catch(() => undefined);
  }
}

async function keepPolling(
  { status, everyMs = 2000 }: DashboardInput,
  hub: Hub,
  signal: AbortSignal,
  found: (status: ClusterStatus, startedMs: number) => void,
): Promise<void> {
  while (!signal.aborted) {
    const startedMs = performance.now();
    const { startedMs: _, failed: __, ...before } = hub.view().poll;
    hub.publish({ kind: 'poll', poll: { ...before, startedMs } });
    try {
      const current = await status();
      if (signal.aborted) return;
      hub.publish({ kind: 'poll', poll: { answeredMs: performance.now() } });
      found(current, startedMs);
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof Failure)) throw error;
      hub.publish({ kind: 'poll', poll: { ...before, failed: error.message } });
    }
    await after(everyMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Judges recordings one by one, and none while a drill runs: judging would delay its events. */
async function keepListing(list: ReturnType<typeof listRecordings>, hub: Hub, signal: AbortSignal, everyMs = 3000): Promise<void> {
  const publish = () => hub.publish({ kind: 'recordings', recordings: list.rows() });
  while (!signal.aborted) {
    if (await list.refresh()) publish();
    const running = hub.view().drill?.state === 'running';
    if (!running && (await list.judgeNext())) publish();
    else await after(everyMs, undefined, { signal }).catch(() => undefined);
  }
}

/** A recording is compressed as soon as it ends, so that either name may exist. undefined: it cannot be read. */
async function verdictOf(directory: string, name: string): Promise<Pick<DrillView, 'name' | 'verdict'> | undefined> {
  for (const file of [name, `${name}.gz`, name]) {
    try {
      const one = judged(await readRecording(join(directory, file), file));
      const { result, reasons } = one.verdict;
      const first = reasons.slice(0, 6).map(({ text }) => text);
      return { name: file, verdict: { result, headline: headline(one), reasons: first, facts: facts(one) } };
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
    }
  }
  return undefined;
}
