/** Decides what `trivet stop` and `trivet start` do. */

import { apiFor } from '../../components/drain/cluster-objects.ts';
import { interruptedTasks } from '../../components/drain/drain-effects.ts';
import { apiserverView } from '../../health/apiserver-view.ts';
import type { Problem } from '../../model/check.ts';
import { chosenHost } from '../../model/chosen-hosts.ts';
import { masters, nodes, reachableHosts } from '../../model/cluster.ts';
import { Failure, unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { plural, timeOf } from '../../model/text.ts';
import { readCertificates } from '../certificates/read-certificates.ts';
import type { Site } from '../decision.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { refuse } from '../preflight/run-preflight.ts';
import { start, stop } from './stages.ts';
import { lockable, returning, surveyHosts, withoutCrictl } from './survey-hosts.ts';

export interface Expiry {
  readonly host: string;
  readonly name: string;
  /** Milliseconds since 1970. */
  readonly until: number;
}

const options = { duringMaintenance: true } as const;

export interface StopRequest {
  /** For how long the cluster may stay off. */
  readonly days: number;
  readonly powerOff?: boolean;
}

/** The outcome is the first certificate to expire. */
export const decideStop = guarded(async (site, { days, powerOff }: StopRequest, read): Promise<Guarded<Expiry | undefined>> => {
  const states = await surveyHosts(site.cluster, [], read);
  const stateOf = (host: Host) => states.get(host)?.record?.state;
  const skipped = site.cluster.hosts.filter((host) => !states.has(host) || stateOf(host) === 'maintenance');
  const cluster = { ...site.cluster, skipped };
  const [first] = await certificatesOf(site);
  const begun = reachableHosts(cluster, masters(cluster)).every((host) => stateOf(host) === 'stopped');
  const listing = apiFor({ cluster, host: chosenHost(cluster, masters(cluster)[0]?.name ?? ''), read });
  const api = await (begun ? unlessUnreadable(listing) : listing);
  const ready =
    api === undefined ? [] : (await read(api.master, apiserverView(api.master.internalAddress))).nodes.filter((node) => node.ready);
  const problem = (host: string, message: string, remedy: string): Problem => ({ severity: 'error', check: 'stop', host, message, remedy });
  refuse([
    ...withoutCrictl(reachableHosts(cluster, nodes(cluster)), states),
    ...nodes(cluster).flatMap((host) =>
      !begun && !states.has(host) && ready.some(({ name }) => name === host.name)
        ? [problem(host.name, 'it runs, but cannot be reached over SSH', 'repair the connection, or switch it off')]
        : [],
    ),
  ]);
  if (first !== undefined && first.until < Date.now() + days * 86_400_000) {
    const message = `the certificate ${first.name} expires on ${timeOf(first.until)}, within ${plural(days, 'day')}, and a stopped cluster renews none: start it before, or run trivet certs renew after trivet start`;
    site.emit({ kind: 'warning', host: first.host, message });
  }
  // A control-plane node that the file lacks would evict the pods of all others.
  const { move: _, upgrade: __, members: ___, ...checked } = returning;
  const exempt = begun ? returning : checked;
  const backup = begun ? undefined : { at: new Date(), reason: 'before stopping the cluster' };
  // A power cut does not wait for an API that is too busy to list them.
  const destroys = (api && !begun && (await unlessUnreadable(interruptedTasks(api)))) || [];
  return {
    cluster,
    operation: stop(cluster, backup, powerOff),
    outcome: first,
    exempt,
    destroys,
    lockOn: lockable(cluster, states),
    reboots: true,
  };
}, options);

export interface StartRequest {
  /** Hosts that stay off. */
  readonly without: readonly string[];
  readonly returnSeconds: number;
}

/** The outcome is a certificate that has expired. The hosts are then started for its renewal, but not waited for. */
export const decideStart = guarded(async (site, { without, returnSeconds }: StartRequest, read): Promise<Guarded<Expiry | undefined>> => {
  const left = without.map((word) => chosenHost(site.cluster, word));
  const states = await surveyHosts(site.cluster, [], read);
  const off = site.cluster.hosts.filter((host) => !states.has(host) && !left.includes(host)).map(({ name }) => name);
  if (off.length > 0) {
    throw new Failure('CONNECTION_TIMEOUT', `${off.join(', ')} cannot be reached; nothing was started`, {
      remedy: `power them on, and run the same command again. Or let Kubernetes replace their pods: trivet start --without ${off.join(',')}`,
    });
  }
  const stateOf = (host: Host) => states.get(host)?.record?.state ?? 'rebooted';
  const skipped = site.cluster.hosts.filter((host) => left.includes(host) || !['stopped', 'rebooted'].includes(stateOf(host)));
  const cluster = { ...site.cluster, skipped };
  const hosts = reachableHosts(cluster, cluster.hosts);
  const certificates = (await certificatesOf(site)).filter(({ host }) => hosts.some(({ name }) => name === host));
  const early = certificates.find(({ from, now }) => now < from);
  if (early !== undefined) {
    throw new Failure(
      'PREFLIGHT',
      `the clock of ${early.host} shows ${timeOf(early.now)}, before its certificates begin; nothing was started`,
      {
        remedy: 'correct it, and run the same command again; trivet exec -- date -u shows all clocks',
      },
    );
  }
  const expired = certificates.find(({ until, now }) => until <= now);
  const operation = start(
    hosts.filter((host) => stateOf(host) === 'stopped'),
    expired === undefined ? hosts : [],
    returnSeconds,
  );
  // Hosts may not survive a power cut, and a restore needs the others started.
  const lockOn = masters(cluster).filter((host) => states.has(host));
  return { cluster, operation, outcome: expired, exempt: returning, ...(lockOn.length > 0 && { lockOn }) };
}, options);

/** Those that a start depends on, by their end. */
async function certificatesOf(site: Site): Promise<readonly (Expiry & { readonly from: number; readonly now: number })[]> {
  const { hosts } = await readCertificates(site.cluster, site);
  return [...hosts]
    .flatMap(([host, { certificates, now }]) => certificates.map((certificate) => ({ ...certificate, host, now })))
    .filter(({ renewedBy }) => renewedBy !== 'restart' && renewedBy !== 'apiserver')
    .toSorted((one, other) => one.until - other.until);
}
