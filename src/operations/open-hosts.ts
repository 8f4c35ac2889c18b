/** Opens the log of a command and its connections: all of a Site that does not depend on the cluster file. */

import { type ConnectionOptions, openConnections } from '../connection/open-connections.ts';
import { realClock } from '../engine/clock.ts';
import { recorder } from '../engine/event-recorder.ts';
import { batchingFactReader } from '../engine/fact-reader.ts';
import type { Event } from '../model/event.ts';
import type { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import type { Site } from './decision.ts';

export interface HostAccess extends Pick<ConnectionOptions, 'environment' | 'prefix' | 'ask'> {
  readonly logFile: string;
  readonly listeners: readonly ((event: Event) => void)[];
}

export interface OpenHosts extends Omit<Site, 'cluster' | 'files'> {
  /** Starts to connect, so that the first read waits less. */
  readonly begin: (hosts: readonly Host[]) => Promise<void>;
  readonly close: () => Promise<void>;
}

export function openHosts({ logFile, listeners, ...access }: HostAccess): OpenHosts {
  const { emit, close } = recorder({ file: logFile, now: () => new Date(), listeners });
  const connections = openConnections({ emit, ...access });
  const { connect, tunnel } = connections;
  const interrupt = new AbortController();
  const { signal } = interrupt;
  let closing: Promise<void> | undefined;
  return {
    ...{ connect, tunnel, emit, signal, clock: realClock },
    reader: () => batchingFactReader({ connect, signal }),
    abort: (why: Failure) => interrupt.abort(why),
    begin: (hosts) => connections.begin(hosts, signal),
    close: () => (closing ??= connections.closeAll().then(close)),
  };
}
