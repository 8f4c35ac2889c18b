/** Runs the daemon for one virtual server until the signal is aborted. */

import { setTimeout as delay } from 'node:timers/promises';
import { Failure } from '../model/failure.ts';
import { addressText } from './address.ts';
import type { Dataplane } from './dataplane/dataplane.ts';
import { discover } from './discovery/discover.ts';
import { openSystemdNotifier } from './notify-systemd.ts';
import { type CareDeps, type OpenCare, openCare } from './open-care.ts';
import type { CareSettings, DiscoverySettings } from './settings.ts';
import { serveStatus } from './show/serve-status.ts';
import type { CareStatus, DiscoveryStatus } from './status.ts';
import { statusOfLoop } from './status-of-loop.ts';

/** After so many milliseconds without progress the daemon counts as stuck: /healthz fails, and the systemd watchdog is not reset. */
const staleMs = 10_000;

/** Returns when the signal is aborted, and leaves the kernel's rules in place. */
export async function guardService(settings: CareSettings, deps: CareDeps): Promise<void> {
  const { log, clock, environment } = deps;
  const ending = new AbortController();
  const signal = AbortSignal.any([deps.signal, ending.signal]);
  const ended = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
  if (signal.aborted) return;
  const applied = Promise.withResolvers<void>();
  let care: OpenCare | undefined;
  let discovery: DiscoveryStatus = { kind: 'off' };
  const lastTurnMs = (): number => care?.loop.lastTurnMs() ?? clock.now();
  const notifier = openSystemdNotifier({ environment, log, isHealthy: () => clock.now() - lastTurnMs() < staleMs });
  const status = statusOf(settings, deps, () => ({ care, discovery }));
  const { socket, metrics } = settings;
  const states = () => Object.fromEntries(care?.loop.pool().map(({ address, health }) => [addressText(address), health.state]) ?? []);
  // First: if another daemon owns the socket, its table must not change.
  const server = await serveStatus({ socket, metrics, status, states, lastTurnMs, nowMs: clock.now, staleMs, signal });
  try {
    care = await openCare(settings, deps, applied.resolve, server.sendStates);
    void applied.promise.then(notifier.ready);
    const report = (next: DiscoveryStatus): void => {
      discovery = next;
    };
    const following = settings.discovery === undefined ? ended : follow(settings, settings.discovery, deps, care, signal, report);
    await Promise.race([ended, following]);
    log('info', `stopped; the kernel keeps the rules of the virtual server ${addressText(settings.service)}`);
  } finally {
    ending.abort();
    notifier.close();
    await server.close();
    await care?.close();
  }
}

/** Ends only with the signal. */
async function follow(
  { check, backends }: CareSettings,
  settings: DiscoverySettings,
  { log }: CareDeps,
  { loop, file, remembered }: OpenCare,
  signal: AbortSignal,
  report: (status: DiscoveryStatus) => void,
): Promise<void> {
  const https = check.kind === 'https' ? check : undefined;
  const lists = discover({
    settings,
    apiservers: () => loop.healthy(),
    caFile: https?.caFile,
    serverName: https?.serverName,
    known: [...backends, ...(remembered?.members ?? [])],
    signal,
    log,
    delay: (ms, until) => delay(ms, undefined, { signal: until }),
    report,
  });
  for await (const listed of lists) {
    loop.list(listed);
    // Save the pool, not the list: an apiserver that is down is missing from the list, but still a member.
    await file.write(loop.pool().map(({ address }) => address));
  }
}

interface Known {
  readonly care: OpenCare | undefined;
  readonly discovery: DiscoveryStatus;
}

/** Counts connections on request and shows them in the next status: counting costs more than everything else together. */
function statusOf({ service }: CareSettings, { version, clock }: CareDeps, now: () => Known): () => CareStatus {
  const startedAt = Date.now();
  let connections: ReadonlyMap<string, number> | undefined;
  let countedMs = Number.NEGATIVE_INFINITY;
  const count = async (dataplane: Dataplane): Promise<void> => {
    if (clock.now() - countedMs < 2000) return;
    countedMs = clock.now();
    connections = await dataplane.connections().catch(() => undefined);
  };
  return () => {
    const { care, discovery } = now();
    if (care === undefined) throw new Failure('CARE_STATUS', 'the daemon is still starting');
    const { loop, dataplane } = care;
    void count(dataplane);
    const [wallMs, nowMs] = [Date.now(), clock.now()];
    return statusOfLoop({ version, pid: process.pid, service, startedAt, loop, dataplane, discovery, connections, wallMs, nowMs });
  };
}
