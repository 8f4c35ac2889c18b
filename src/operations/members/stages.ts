/** trivet remove and trivet replace: hosts leave a running cluster, and others may take their place. */

import { approver } from '../../addons/metrics-server/approver.ts';
import { metrics, monitoringNodes } from '../../addons/monitoring/phases.ts';
import { offSite } from '../../archive/recorder/phase.ts';
import { backups } from '../../components/backup/backups.ts';
import { recentBackup } from '../../components/backup/recent-backup.ts';
import { binaries } from '../../components/binaries/binaries.ts';
import { certificateRenewal } from '../../components/certificates/certificate-renewal.ts';
import { clusterFile } from '../../components/cluster-file/cluster-file.ts';
import { runtime } from '../../components/containerd/containerd.ts';
import { images } from '../../components/containerd/images.ts';
import { mountDirectories } from '../../components/data-directories/data-directories.ts';
import { giveUpReplicas, renewReplicas } from '../../components/drain/replicas/spare-claims.ts';
import { etcdAccess, etcdCertificates, etcdMembers } from '../../components/etcd/etcd-phases.ts';
import { etcdRedundancy } from '../../components/etcd/etcd-redundancy.ts';
import { memberSources } from '../../components/etcd/member-sources.ts';
import { fencedBalancers, recordBalancers } from '../../components/fencing/balancer-fencing.ts';
import { fencing } from '../../components/fencing/fencing.ts';
import { barWorkers } from '../../components/fencing/worker-fencing.ts';
import { beforeJoin, ownFiles } from '../../components/hooks/hooks.ts';
import { clearLeftovers } from '../../components/host/clear-leftovers.ts';
import { machine } from '../../components/host/host.ts';
import { releaseVip } from '../../components/keepalived/release-vip.ts';
import { keepLabels } from '../../components/kept-labels/kept-labels.ts';
import { kernelState, restoredKernelState } from '../../components/kernel-state/kernel-state.ts';
import { kubeadmReset } from '../../components/kubeadm/kubeadm-reset.ts';
import { addons } from '../../components/kubeadm-addons/addons.ts';
import { nodeFencing } from '../../components/node-fencing/node-fencing.ts';
import { acceptsWrites } from '../../components/nodes/accepts-writes.ts';
import { finishRemoval } from '../../components/nodes/finish.ts';
import { leaveEtcd } from '../../components/nodes/leave-etcd.ts';
import { awaitWorkloads, cordon, deleteNodes, detachVolumes, drain, leavingHooks } from '../../components/nodes/leaving-nodes.ts';
import { registeredNodes } from '../../components/nodes/registered-nodes.ts';
import { stopServing } from '../../components/nodes/stop-serving.ts';
import { packages } from '../../components/packages/packages.ts';
import { podNetwork } from '../../components/pod-network/pod-network.ts';
import { repairs } from '../../components/repair/repair.ts';
import { settledChecks } from '../../health/checks.ts';
import { cleanedHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { type Operation, parallel, rolling, type Stage, tenthOfWorkers } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import { endpoint } from '../../schemes/endpoint.ts';
import { backupFirst } from '../backup.ts';
import { undoEverything } from '../reset/phases.ts';
import { settings, up } from '../up/stages.ts';
import { copyKeptFiles, copyLastFiles, deleteKeptFiles } from './kept-files.ts';

const { undo, proveGone } = undoEverything(({ leaving }) => cleanedHosts(leaving));

/** The cluster's `leaving` hosts leave it. Each stage does nothing for a host that has passed it. */
const leave: readonly Stage[] = [
  parallel(copyKeptFiles),
  rolling([leavingHooks], []),
  parallel(cordon),
  { ...rolling([drain, detachVolumes, awaitWorkloads], []), atOnce: tenthOfWorkers },
  parallel(acceptsWrites, keepLabels),
  // The point of no return.
  parallel(releaseVip, clearLeftovers),
  parallel(stopServing),
  parallel(leaveEtcd),
  parallel(kubeadmReset),
  parallel(copyLastFiles),
  parallel(undo),
  parallel(deleteKeptFiles),
  parallel(proveGone, barWorkers, giveUpReplicas),
];

/** Last, as a kubelet that still runs would register its node again. */
const forget = parallel(deleteNodes, recordBalancers);

export const remove: Operation = {
  name: 'remove',
  summary: 'take hosts out of the cluster, clean them, and update the others',
  needs: 'quorum',
  settled: settledChecks,
  stages: [
    ...leave,
    forget,
    parallel(machine, approver),
    // The host that has left may have issued the apiservers' certificate for an external etcd.
    parallel(endpoint, etcdCertificates),
    rolling([etcdMembers], [etcdRedundancy]),
    parallel(etcdAccess, registeredNodes, addons),
    // The settings that the cluster was created with are on its first control-plane node.
    ...settings,
    parallel(podNetwork, fencing, certificateRenewal, backups),
    parallel(restoredKernelState, fencedBalancers),
    parallel(finishRemoval, clusterFile, monitoringNodes, offSite, recentBackup),
    parallel(metrics, nodeFencing, repairs),
    parallel(renewReplicas),
  ],
};

/** While the endpoint moves, for hosts that are off: the others keep both endpoints, and the move updates them. */
export const removeWhileMoving: Operation = { ...remove, stages: [...leave, forget] };

/**
 * Also for hosts that were reinstalled, removed while they were off, or have a new address: they leave, and join again. By their nodes, an
 * interrupted run is recognised, so the addresses for etcd are chosen before the nodes are deleted.
 */
export const replace: Operation = {
  name: 'replace',
  summary: 'take hosts out of the cluster, and join others in their place',
  needs: 'quorum',
  settled: settledChecks,
  stages: [...leave, parallel(memberSources), forget, ...up.stages],
};

/**
 * Puts a backup first. A host that stays keeps it, if possible. `joining`: the hosts that take the place of the others. What changes only
 * them is done at the same time as the backup and the removal: one after the other, it took 18 of 77 s. If packages cannot be installed, no
 * host has left.
 */
export function withBackup(operation: Operation, leaving: readonly Host[], joining: readonly Host[] = []): Operation {
  const reason = `before ${operation.name === 'replace' ? 'replacing' : 'removing'} ${leaving.map(({ name }) => name).join(' and ')}`;
  const stages = [backupFirst({ at: new Date(), reason, except: leaving }), ...operation.stages];
  // A host that joins again must be cleaned first.
  const fresh = joining.filter(({ address }) => !leaving.some((host) => host.address === address));
  if (fresh.length === 0) return { ...operation, stages };
  const onlyThere = (phase: Phase): Phase => ({
    ...phase,
    hosts: (cluster) => phase.hosts(cluster).filter((host) => fresh.includes(host)),
  });
  const prepared = stages.map((stage, index) => {
    const phases = preparation[index] ?? [];
    return stage.kind === 'parallel' ? parallel(...stage.phases, ...phases.map(onlyThere)) : stage;
  });
  // As in `up`: a hook may mount the disks that the next stages use.
  const own = rolling([ownFiles, beforeJoin].map(onlyThere), []);
  return { ...operation, stages: [own, parallel(onlyThere(machine)), parallel(onlyThere(mountDirectories)), ...prepared] };
}

/** By stage: beside the backup, and then those of `leave`. The stages of `up` find them done. */
const preparation: readonly (readonly Phase[])[] = [[packages, binaries], [], [], [runtime, kernelState], [], [], [], [], [images]];
