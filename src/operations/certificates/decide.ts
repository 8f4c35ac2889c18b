/** Decides what `trivet certs renew` does. */

import type { HostCertificates } from '../../components/certificates/host-certificates.ts';
import { clientHasExpired } from '../../components/certificates/kubelet-renewal.ts';
import { refuseRenewal } from '../../components/certificates/refuse-renewal.ts';
import { validitySeconds } from '../../components/certificates/renewal-schedule.ts';
import { clusterChecks } from '../../health/checks.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { readCertificates } from './read-certificates.ts';
import { renewCertificates } from './stages.ts';

export interface RenewalOutcome {
  /** By host name. */
  readonly before: ReadonlyMap<string, HostCertificates>;
  /** Names of the hosts whose kubelets have expired certificates. */
  readonly kubelets: readonly string[];
  /** Of the new certificates. */
  readonly validSeconds: number;
}

export const decideRenewal = guarded(async (site, _: undefined): Promise<Guarded<RenewalOutcome>> => {
  const { hosts, unreachable } = await readCertificates(site.cluster, site);
  refuseRenewal(hosts);
  const skipped = unreachable.map(({ host }) => host);
  const expired = [...hosts].flatMap(([host, seen]) => (hasExpired(seen) ? [host] : []));
  const kubelets = [...hosts].flatMap(([host, seen]) => (clientHasExpired(seen) ? [host] : []));
  const anyTime = 'certificates expire during other operations too';
  const urgent = 'without an API, nothing must delay the repair';
  return {
    operation: renewCertificates({ expired, gate: servingChecks }),
    cluster: skipped.length === 0 ? site.cluster : { ...site.cluster, skipped },
    outcome: { before: hosts, kubelets, validSeconds: validitySeconds(site.cluster) },
    exempt: {
      move: anyTime,
      upgrade: anyTime,
      writes: 'a renewal can be interrupted anywhere, and may be what repairs a webhook',
      version: 'certificates do not depend on it',
      inputs: 'it applies no setting',
      ...(expired.length + kubelets.length > 0 && { members: urgent, settings: urgent }),
    },
  };
});

/** Before each host, the others must serve; a worker that is down delays no renewal. */
const servingChecks = clusterChecks.filter(({ name }) => name === 'apiservers' || name === 'leaders');

export function isOurs({ renewedBy }: HostCertificates['certificates'][number]): boolean {
  return renewedBy === 'trivet';
}

function hasExpired({ certificates, now }: HostCertificates): boolean {
  return certificates.some((certificate) => isOurs(certificate) && certificate.until <= now);
}
