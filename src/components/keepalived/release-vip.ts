/** Phase: a host that leaves the cluster releases the VIP while its peers still know it: afterwards two hosts would hold it. */

import type { Phase } from '../../model/phase.ts';
import { shellFunctions } from '../shell-program.ts';

const release = (): string => `${shellFunctions('hold-connections.sh')}hold_connections "$1" && sleep 0.7
systemctl stop keepalived.service
stopped=$?
admit_connections
exit $stopped`;

export const releaseVip: Phase = {
  name: 'release-vip',
  summary: 'release the virtual IP',
  usualSeconds: 1,
  hosts: ({ leaving = [] }) => leaving.filter(({ state }) => state === 'serving').map(({ host }) => host),
  adopted: true,
  plan: async ({ cluster, host }) =>
    cluster.scheme.vrrp === undefined
      ? []
      : [
          {
            id: 'release-vip/keepalived',
            host: host.name,
            title: 'stop keepalived',
            action: {
              kind: 'command',
              argv: ['sh', '-c', release(), 'release-vip', cluster.endpoint.address],
              check: ['sh', '-c', '! systemctl -q is-active keepalived.service && ! nft list table ip trivet-hand-over > /dev/null 2>&1'],
              timeoutSeconds: 60,
              hint: 'systemctl status keepalived',
            },
          },
        ],
};
