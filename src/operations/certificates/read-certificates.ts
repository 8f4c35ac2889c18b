/** Reads the certificates of all hosts that can be reached. */

import { type HostCertificates, hostCertificates } from '../../components/certificates/host-certificates.ts';
import { certificateProblems } from '../../components/certificates/judge-certificates.ts';
import { missingFileProblems } from '../../components/certificates/needed-files.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { formatSshCommand } from '../../local/ssh-login.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';
import { readEach } from '../read-each.ts';

export interface ClusterCertificates {
  /** By host name. */
  readonly hosts: ReadonlyMap<string, HostCertificates>;
  readonly problems: readonly Problem[];
  readonly unreachable: readonly { readonly host: Host; readonly message: string }[];
}

/** Throws KUBERNETES_UNREACHABLE if no host answers, KUBERNETES if no host has certificates, and the failure of a host that rejects the login. */
export async function readCertificates(cluster: Cluster, site: Pick<Site, 'connect' | 'signal'>): Promise<ClusterCertificates> {
  const read = factReader({ ...site, mode: 'apply' });
  const each = await readEach(cluster.hosts, (host) => read(host, hostCertificates(cluster, host)));
  const hosts = new Map([...each.found].flatMap(([{ name }, seen]) => (seen.certificates.length === 0 ? [] : [[name, seen] as const])));
  const unreachable = Array.from(each.unreachable, ([host, { message }]) => ({ host, message }));
  const [first] = unreachable;
  if (first !== undefined && unreachable.length === cluster.hosts.length) {
    throw new Failure('KUBERNETES_UNREACHABLE', 'no host of the cluster can be reached', {
      findings: unreachable.map(({ host, message }) => `${host.name}: ${message}`),
      remedy: formatSshCommand(first.host),
    });
  }
  if (hosts.size === 0) {
    throw new Failure('KUBERNETES', 'no host of this cluster has certificates', {
      findings: unreachable.map(({ host, message }) => `${host.name}: ${message}`),
      remedy: 'trivet up creates the cluster',
    });
  }
  const problems = [...[...hosts].flatMap(([host, seen]) => certificateProblems(host, seen)), ...missingFileProblems(cluster, hosts)];
  return { hosts, problems, unreachable };
}
