/** Phase: takes back a restore that has replaced no data. */

import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { etcdUnit } from '../etcd/etcd-paths.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { stepOf } from '../steps.ts';
import type { StaticMembers } from './restore-program.ts';
import { clean } from './restore-steps.ts';

interface Abandoned {
  /** Those that have its record. */
  readonly hosts: readonly Host[];
  readonly staticMembers: StaticMembers;
  /** Whether what it may have stopped starts again. */
  readonly starts: boolean;
}

export function abandonPhase({ hosts, staticMembers, starts }: Abandoned): Phase {
  const name = 'abandon-restore';
  return {
    name,
    summary: 'start the control plane with its present data, and delete what the restore has left',
    usualSeconds: 2,
    hosts: () => hosts,
    adopted: true,
    plan: async ({ cluster, host, read }) => {
      const step = stepOf(host, name);
      const isControlPlane = masters(cluster).includes(host) && (await read(host, kubernetesState)).completed;
      const units = [
        ...(cluster.etcd.name === 'hosted' && host.roles.includes('etcd') ? [etcdUnit] : []),
        ...(isControlPlane ? ['kubelet.service', 'trivet-fence.service'] : []),
      ];
      const each = (command: string) => [
        'sh',
        '-c',
        `for unit; do ! systemctl -q is-enabled $unit || ${command} $unit || exit; done`,
        name,
        ...units,
      ];
      const start = step('start', 'start what the restore has stopped', {
        kind: 'command',
        argv: each('systemctl start'),
        check: each('systemctl -q is-active'),
        timeoutSeconds: 600,
      });
      return [...(starts ? [start] : []), ...clean(cluster, host, step, staticMembers)];
    },
  };
}
