/** Phase: a control-plane node that leaves shuts its apiserver down while that still has etcd. Afterwards its clients' requests would fail. */

import type { Phase } from '../../model/phase.ts';
import { maintenanceProgram } from '../maintenance/maintenance-program.ts';

export const stopServing: Phase = {
  name: 'stop-serving',
  summary: 'let clients and controllers move to the other control-plane nodes',
  usualSeconds: 10,
  hosts: ({ leaving = [] }) => leaving.flatMap(({ host, state }) => (state === 'serving' && host.roles.includes('master') ? [host] : [])),
  adopted: true,
  plan: async ({ cluster, host }) => {
    const { argv } = maintenanceProgram({ ...cluster, hosts: [host] }, host);
    return [
      {
        id: 'stop-serving/apiserver',
        host: host.name,
        title: 'stop the kubelet, the controllers and the apiserver',
        action: {
          kind: 'command',
          argv: argv('stop_serving'),
          // An apiserver without etcd may not end. It has no clients, and is removed with the other pods.
          check: argv('has_stopped', 'kubelet.service'),
          timeoutSeconds: 300,
          hint: 'systemctl status kubelet',
        },
      },
    ];
  },
};
