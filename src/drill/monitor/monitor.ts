/** Runs a few slow clients beside a long operation, such as an upgrade: judges them live, and records them like a drill without a fault. */

import { join } from 'node:path';
import { isNodeLocal, reachableHosts } from '../../model/cluster.ts';
import type { RecordedEvent } from '../../model/event.ts';
import { messageOf } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { budgetName } from '../judge/budgets.ts';
import { readRecording } from '../recording/read-recording.ts';
import type { HeaderInput } from '../recording/recorder.ts';
import { type Judged, judged } from '../report/judged.ts';
import { clusterHeader, recordingFile, recordingName } from '../run/recording-file.ts';
import { type Exceeded, liveBudgets } from './live-budgets.ts';
import { clientNode, type MonitorContext, type Place, startOnNode, startOutside } from './monitor-places.ts';

export interface MonitorOptions {
  /** Lower-case letters and digits; new for each run. */
  readonly id: string;
  /** For the report: `upgrade to v1.35.12`. */
  readonly title: string;
  readonly budgets: ReadonlyMap<string, number>;
  /** No client runs on these hosts. */
  readonly stopping?: readonly Host[];
}

export interface Monitor {
  /** Settles with the first budget that is exceeded. */
  readonly exceeded: Promise<Exceeded>;
  /** Returns undefined if no client ran, or if the recording cannot be written. Never throws. */
  readonly stop: () => Promise<Monitored | undefined>;
}

export interface Monitored {
  /** Path of the recording. */
  readonly recording: string;
  readonly judged: Judged;
}

const pollMs = 250;
/** Clients that need longer to start, such as an agent that must be uploaded, join later. */
const startWithinMs = 8000;
const startAttempts = 5;
const retryMs = 15_000;

/** Never throws: clients that do not start cause a warning. The caller must hold the cluster's lock, and must call stop(). */
export async function startMonitor(context: MonitorContext, options: MonitorOptions): Promise<Monitor> {
  const { clock } = context.tools;
  const warn = (message: string) => context.emit({ kind: 'warning', message });
  const end = new AbortController();
  const signal = AbortSignal.any([context.signal, end.signal]);
  const places: Place[] = [];
  let starting = true;
  const started = startPlaces({ ...context, signal }, options, (place) => places.push(place)).then(() => {
    starting = false;
  });
  const untilMs = clock.nowMs() + startWithinMs;
  while ((starting || unserved(places).length > 0) && clock.nowMs() < untilMs && !signal.aborted) await clock.pause(pollMs);
  for (const client of unserved(places)) warn(`${client} are not served yet; their budgets apply from their first success`);

  const startMs = clock.nowMs();
  const startedAt = clock.date().toISOString();
  const exceeded = Promise.withResolvers<Exceeded>();
  const judge = liveBudgets(options.budgets);
  const seen = new Map<Place, number>();
  const judgeNews = () => {
    for (const place of places) {
      const events = place.events();
      for (const event of events.slice(seen.get(place) ?? 0)) {
        const found = judge(event);
        if (found !== undefined) exceeded.resolve(found);
      }
      seen.set(place, events.length);
    }
  };
  const timer = setInterval(judgeNews, pollMs);

  async function stop(): Promise<Monitored | undefined> {
    clearInterval(timer);
    end.abort();
    await started;
    if (places.length === 0) return undefined;
    const stopped = await Promise.all(places.map((place) => place.stop(startMs)));
    judgeNews();
    for (const { from, missing } of stopped) if (missing !== undefined) warn(`clients (${from}): ${missing}`);
    const events = stopped.flatMap((one) => one.events);
    try {
      return await record(context, { ...headerOf(context, options, places), startedAt }, events, startMs);
    } catch (error) {
      warn(`there is no report of the clients: ${messageOf(error)}`);
      return undefined;
    }
  }
  return { exceeded: exceeded.promise, stop };
}

/** Starts clients on this computer; also on a node if they cannot use the endpoint from here, or if a budget names that node. */
async function startPlaces(
  context: MonitorContext,
  { id, budgets, stopping = [] }: MonitorOptions,
  add: (place: Place) => void,
): Promise<void> {
  const { cluster, signal, emit, tools } = context;
  async function retrying(where: string, start: (id: string) => Promise<Place>): Promise<void> {
    for (let attempt = 1; attempt <= startAttempts && !signal.aborted; attempt++) {
      try {
        return add(await start(`${id}-${attempt}`));
      } catch (error) {
        if (attempt === 1 && !signal.aborted) {
          emit({ kind: 'warning', message: `clients do not start on ${where}; continuing without them for now: ${messageOf(error)}` });
        }
        await tools.clock.pause(retryMs, signal).catch(() => undefined);
      }
    }
  }
  const node = clientNode({ ...cluster, hosts: reachableHosts(cluster, cluster.hosts).filter((host) => !stopping.includes(host)) });
  let onNode: Promise<void> | undefined;
  const useNode = () => {
    if (node !== undefined) onNode ??= retrying(node.name, (run) => startOnNode(context, node, run));
  };
  if (isNodeLocal(cluster) || [...budgets.keys()].some((name) => name.endsWith(`@${node?.name}`))) useNode();
  await retrying('this computer', async (run) => {
    let place: Place | undefined;
    try {
      place = await startOutside(context, run);
      return place;
    } finally {
      if (!place?.usesEndpoint) useNode();
    }
  });
  await onNode;
}

function unserved(places: readonly Place[]): readonly string[] {
  return places.flatMap(({ planned, events }) =>
    planned
      .filter(({ probe }) => !events().some((event) => event.kind === 'probe' && event.probe === probe && event.ok))
      .map(({ probe, from }) => `${probe} from ${from}`),
  );
}

function headerOf({ cluster, trivet }: MonitorContext, { title, budgets }: MonitorOptions, places: readonly Place[]) {
  const probes = places.flatMap(({ planned }) => planned);
  // The verdict would fail for the budget of a client that did not start.
  const measured = [...budgets].filter(([name]) => probes.some(({ probe }) => name.startsWith(budgetName(probe))));
  return { trivet, ...clusterHeader(cluster), drill: title, fault: '', probes, budgets: Object.fromEntries(measured) };
}

/** Writes the file only at the end, so that a killed run leaves none. Omits clock errors, as no times of two places are compared. */
async function record(context: MonitorContext, header: HeaderInput, events: readonly RecordedEvent[], startMs: number): Promise<Monitored> {
  const file = recordingFile(join(context.recordings, recordingName(header)), header, startMs);
  const recording = file.end({ events, clocks: [], endMs: context.tools.clock.nowMs(), complete: true });
  return { recording, judged: judged(await readRecording(recording)) };
}
