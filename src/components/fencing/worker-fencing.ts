/** Phase: the apiservers refuse a worker that was removed while it was off. It needs no program on the host, so it covers adopted ones too. */

import { type LeavingHost, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { removalRecord } from '../host/removal-record.ts';
import { answeringCluster } from '../nodes/living-cluster.ts';
import { shellProgram, verbCommand } from '../shell-program.ts';

/** Before the nodes are deleted: they have the machine ids. */
export const barWorkers: Phase = {
  name: 'bar-workers',
  summary: 'keep workers that are off from registering again',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const off = (cluster.leaving ?? []).filter(isWorkerThatIsOff);
    if (off.length === 0 || (await answeringCluster(cluster, read)).master !== host) return [];
    return off.map((one) => barStep(host, one.host.name));
  },
};

export function barStep(master: Host, name: string): Step {
  const program = shellProgram('components/fencing/bar-worker.sh', {
    node: name,
    server: `https://${master.internalAddress}:6443`,
    record: removalRecord(name),
  });
  return {
    id: `bar-workers/${name}`,
    host: master.name,
    title: `refuse ${name} if it boots again`,
    action: verbCommand(program, 'run', { timeoutSeconds: 60, hint: 'kubectl get validatingadmissionpolicies' }),
  };
}

function isWorkerThatIsOff({ host: { roles }, state }: LeavingHost): boolean {
  return state === 'unreachable' && roles.includes('worker') && !roles.includes('master');
}
