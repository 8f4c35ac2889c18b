/** Creates the data plane and the loop of a virtual server from the settings, for the daemon and for --run-once. */

import { addressText } from './address.ts';
import { type CareLoop, startCareLoop } from './care-loop.ts';
import type { Dataplane, DataplaneInput } from './dataplane/dataplane.ts';
import { openDataplane } from './dataplane/open-dataplane.ts';
import type { CareLog } from './log.ts';
import { ownAddresses } from './own-addresses.ts';
import { openIdentity } from './probe/identity.ts';
import type { OwnClock } from './probe/own-clock.ts';
import { openProber } from './probe/prober.ts';
import { openTrust } from './probe/trust.ts';
import type { CareSettings } from './settings.ts';
import { type StateFile, stateFile } from './state-file.ts';
import { openTrackFile } from './track-file.ts';

export interface CareDeps {
  /** The version of trivet. */
  readonly version: string;
  /** Stops it; the kernel's rules stay active. */
  readonly signal: AbortSignal;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly log: CareLog;
  readonly clock: OwnClock;
  readonly openDataplane?: (input: DataplaneInput) => Promise<Dataplane>;
}

export interface OpenCare {
  readonly loop: CareLoop;
  readonly dataplane: Dataplane;
  readonly file: StateFile;
  /** The members that an earlier process saved. */
  readonly remembered: Awaited<ReturnType<StateFile['read']>>;
  readonly close: () => Promise<void>;
}

/** Returns with the loop running. Throws CARE_DATAPLANE if no data plane is available. `onApplied`: called after each applied table. */
export async function openCare(settings: CareSettings, deps: CareDeps, onApplied: () => void, onStates?: () => void): Promise<OpenCare> {
  const { log, clock } = deps;
  const { service, check, pace, discovery, trackFile } = settings;
  const file = stateFile({ directory: settings.stateDirectory, service, log, now: Date.now });
  // Without discovery, saved members would never be removed.
  const remembered = discovery === undefined ? undefined : await file.read();
  const open = deps.openDataplane ?? ((input) => openDataplane(settings.dataplane, input));
  const dataplane = await open({ ...settings, log });
  const trust = openTrust(check, log);
  const identity = discovery === undefined || check.kind !== 'https' ? undefined : await openIdentity({ ...discovery, log });
  const isLocal = ownAddresses(clock.now);
  const track = trackFile === undefined ? undefined : openTrackFile(trackFile, log);
  if (track !== undefined && !settings.backends.some(isLocal)) {
    log('warn', `no backend runs on this host, so ${trackFile} is not written until one is discovered`);
  }
  log('info', `started the virtual server ${addressText(service)}`, {
    version: deps.version,
    dataplane: dataplane.kind,
    detail: dataplane.detail,
  });
  const loop = startCareLoop({
    settings: { ...settings, absentMs: discovery?.absentMs ?? 0 },
    remembered: remembered?.members ?? [],
    dataplane,
    openProber: (address) => openProber(address, check, pace, { clock, trust, ...(identity && { identity }) }),
    isLocal,
    log,
    now: clock.now,
    random: Math.random,
    onApplied,
    onStates: (pool) => {
      void track?.show(pool.filter(({ local }) => local).map(({ health }) => health.state));
      onStates?.();
    },
  });
  return {
    loop,
    dataplane,
    file,
    remembered,
    close: async () => {
      await loop.close();
      await dataplane.close();
    },
  };
}
