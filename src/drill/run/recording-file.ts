/** Writes the recording of a drill: a growing file, which the dashboard follows, and at the end one that is sorted by time. */

import { renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Cluster } from '../../model/cluster.ts';
import type { RecordedEvent } from '../../model/event.ts';
import { stateOf } from '../judge/judge-times.ts';
import { ownDelay } from '../judge/lanes.ts';
import { readWatchDetail } from '../probes/watch-probe.ts';
import { drillRecorder, type HeaderInput, packRecording } from '../recording/recorder.ts';
import { shiftEvent, timeOf } from '../recording/recording.ts';

export interface RecordingFile {
  /** NAME.ndjson */
  readonly path: string;
  /** Expects times on this process's monotonic clock. Of events before the start, keeps only the last known states. */
  readonly add: (events: readonly RecordedEvent[]) => void;
  /** Replaces the growing file by the final one, and returns its path: NAME.ndjson.gz. */
  readonly end: (input: EndInput) => string;
}

export interface EndInput {
  /** All events; undefined: those that were added. */
  readonly events: readonly RecordedEvent[] | undefined;
  readonly clocks: readonly { readonly from: string; readonly errorMs: number }[];
  readonly endMs: number;
  readonly complete: boolean;
}

/** Creates the growing file. */
export function recordingFile(path: string, header: HeaderInput, startMs: number): RecordingFile {
  const growing = drillRecorder(path, header);
  const added: RecordedEvent[] = [];
  const clients = new Set(header.probes.map(({ from }) => from));
  // Ignore delays of hosts without clients, such as a frozen one.
  const counts = (event: RecordedEvent) => event.kind !== 'probe' || event.probe !== ownDelay || clients.has(event.from);
  const own = (events: readonly RecordedEvent[]) => fromStart(events.filter(counts), startMs);
  return {
    path,
    add(events) {
      const news = own(events);
      for (const event of news) growing.record(event);
      added.push(...news);
    },
    end({ events, clocks, endMs, complete }) {
      const end = { atMs: endMs - startMs, complete };
      growing.end(end);
      // Hidden, so that the drill is not listed twice.
      const hidden = join(dirname(path), `.${basename(path)}`);
      const final = drillRecorder(hidden, { ...header, ...(clocks.length > 0 && { clocks }) });
      for (const event of events === undefined ? added : own(events)) final.record(event);
      final.end(end);
      const packed = `${path}.gz`;
      renameSync(packRecording(hidden), packed);
      rmSync(path);
      return packed;
    },
  };
}

/** Returns the part of a header that describes the cluster. */
export function clusterHeader(cluster: Cluster): Pick<HeaderInput, 'cluster' | 'scheme' | 'profile' | 'machines'> {
  const machines = cluster.hosts.map(({ name, internalAddress, roles }) => ({ name, address: internalAddress, roles }));
  return { cluster: cluster.name, scheme: cluster.scheme.variant, profile: cluster.profile, machines };
}

/** LAB-vip-on-masters-haproxy-machine-power-off-m1-20261121T171500Z.ndjson */
export function recordingName({ cluster, scheme, drill, startedAt }: HeaderInput, victims: readonly string[] = []): string {
  const parts = [cluster, scheme, drill, ...victims, startedAt.replaceAll(/[-:]|\.\d+/g, '')];
  return `${parts.join('-').replaceAll(/[^A-Za-z0-9.-]+/g, '-')}.ndjson`;
}

/** Sorts events by time since the start. Of states before the start, keeps the last one, with the time of the start. */
function fromStart(events: readonly RecordedEvent[], startMs: number): readonly RecordedEvent[] {
  const states = new Map<string, RecordedEvent>();
  const rest: RecordedEvent[] = [];
  for (const event of events.toSorted((a, b) => timeOf(a) - timeOf(b))) {
    const own = shiftEvent(event, (ms) => ms - startMs);
    if (own.kind === 'probe') {
      if (own.startedMs >= 0) rest.push(own);
      // A cut counts from the opening of its connection, which is usually before the start.
      else if (own.endedMs >= 0 && readWatchDetail(own)?.kind === 'cut') rest.push({ ...own, startedMs: 0 });
    } else if (own.atMs >= 0) rest.push(own);
    else {
      const state = stateOf(own);
      if (state !== undefined) states.set(state.of, { ...own, atMs: 0 });
    }
  }
  return [...states.values(), ...rest];
}
