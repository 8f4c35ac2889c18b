/** Phase: while hosts have two addresses, the members of etcd connect to one another from those in their certificates. */

import type { Phase } from '../../model/phase.ts';
import { shellProgram, verbCommand } from '../shell-program.ts';
import { memberHosts } from './members-seen-by.ts';

/** In the kernel's routing table. 116 are pod routes. */
const protocol = 117;

/** The routes last until the next boot: by then, the former addresses should be gone. */
export const memberSources: Phase = {
  name: 'member-sources',
  summary: 'connect to other etcd members from the internal address',
  usualSeconds: 1,
  hosts: memberHosts,
  plan: async ({ cluster, host }) => {
    const peers = memberHosts(cluster).filter((other) => other !== host);
    if (peers.length === 0) return [];
    const program = shellProgram('components/etcd/member-sources.sh', {
      own: host.internalAddress,
      peers: peers.map(({ internalAddress }) => internalAddress).join(' '),
      protocol,
    });
    return [
      {
        id: 'member-sources/routes',
        host: host.name,
        title: `connect to the other etcd members from ${host.internalAddress}`,
        action: verbCommand(program, 'set', { timeoutSeconds: 30, hint: 'on that host: ip -4 route; ip -4 address' }),
        undo: {
          argv: ['ip', '-4', 'route', 'flush', 'proto', String(protocol)],
          gone: ['sh', '-c', `! ip -4 route show proto ${protocol} | grep .`],
        },
      },
    ];
  },
};
