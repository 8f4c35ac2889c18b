/** Subject: no other cluster on the network uses the same virtual router id. */

import { parseKeepalived } from './keepalived-file.ts';
import { error, type Subject } from './subject.ts';

export const virtualRouter: Subject = {
  means: 'Two clusters take part in one election: the address of one of them disappears, or moves back and forth.',
  see: 'tcpdump -ni any ip proto 112',
  judge: ({ hosts, survey }) => {
    const own = new Set(survey.hosts.flatMap(({ host, network }) => [host.address, host.internalAddress, ...(network?.addresses ?? [])]));
    const ids = new Set(hosts.flatMap(({ text }) => parseKeepalived(text('keepalived')).instances.map(({ id }) => id)));
    const others = (survey.vrrp?.adverts ?? []).filter(({ source, virtualRouterId }) => ids.has(virtualRouterId) && !own.has(source));
    return others.map(({ source, virtualRouterId }) =>
      error(
        undefined,
        `${source}, which is not a host of this cluster, uses the virtual router id ${virtualRouterId} too`,
        'set another virtual_router_id, the same on all hosts of this cluster, in /etc/keepalived/keepalived.conf',
      ),
    );
  },
};
