/** Phases for `nodeFailover: fast`. Every node must report often enough before the first controller manager expects that, and until the last one has stopped to. */

import { masters } from '../../model/cluster.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Phase } from '../../model/phase.ts';
import { watcherSteps } from '../etcd/watcher-steps.ts';
import { watcherUnit } from '../etcd/watcher-unit.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { currentSettings } from '../settings/cluster-settings.ts';
import { workerSettings } from '../settings/phases.ts';
import { wantedSettings } from '../settings/settings.ts';
import { shellProgram } from '../shell-program.ts';
import { stoppedStep } from '../steps.ts';

const unitName = 'trivet-node-lease.service';
const program = '/usr/local/lib/trivet/node-lease';

export const nodeLease: Phase = {
  name: 'node-lease',
  summary: 'with nodeFailover: fast, keep control-plane nodes Ready while their apiserver restarts',
  usualSeconds: 1,
  hosts: (cluster) => (cluster.nodeFailover === 'fast' ? masters(cluster) : []),
  adopted: true,
  plan: async ({ host }) => {
    const title = 'renew the lease of the node while its kubelet is late';
    const unit = watcherUnit({ description: title.replace('renew', 'renews'), program });
    const script = shellProgram('components/node-failover/node-lease.sh', { node: host.name });
    return watcherSteps(host, { id: 'node-lease', title, program, script, unitName, unit });
  },
};

export const noNodeLease: Phase = {
  ...nodeLease,
  name: 'no-node-lease',
  summary: "without nodeFailover: fast, leave the nodes' leases to the kubelets",
  hosts: (cluster) => (cluster.nodeFailover === 'fast' ? [] : masters(cluster)),
  plan: async ({ host }) => [stoppedStep(host, unitName, 'leave the lease of the node to its kubelet')],
};

/** Other changes reach the workers after the control plane. */
export const workersFirst: Phase = {
  ...workerSettings,
  name: 'worker-leases',
  summary: 'on the way to nodeFailover: fast, let the workers report more often',
  hosts: (cluster) => (cluster.nodeFailover === 'fast' ? workerSettings.hosts(cluster) : []),
  plan: async (input) => {
    const { cluster, read } = input;
    const master = await completedMaster(cluster, read);
    const before = master && (await unlessUnreadable(currentSettings(cluster, master, read)));
    const changes = before && before.kubelet.nodeLeaseDurationSeconds !== wantedSettings(cluster, before).kubelet.nodeLeaseDurationSeconds;
    return changes ? workerSettings.plan(input) : [];
  },
};
