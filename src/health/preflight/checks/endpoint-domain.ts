/** Preflight check: /etc/hosts does not map the endpoint's name to another address. */

import type { Judge } from '../../../model/check.ts';
import type { Survey } from '../survey.ts';

export const endpointDomain: Judge<Survey> = ({ cluster, hosts }) => {
  const { domain, address } = cluster.endpoint;
  // An endpoint that has only a name gets no line from trivet: the user's own decides, as DNS would.
  if (address === domain) return [];
  return hosts.flatMap(({ host, hostsFile = [] }) =>
    hostsFile
      .filter((entry) => !entry.ours && entry.address !== address && entry.names.includes(domain))
      .map((entry) => ({
        severity: 'error' as const,
        host: host.name,
        check: 'endpoint-domain',
        message: `/etc/hosts maps ${domain} to ${entry.address}, not to ${address}`,
        remedy: 'remove that line from /etc/hosts: trivet writes its own',
      })),
  );
};
