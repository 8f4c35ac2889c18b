/** trivet up: creates a highly available cluster, or brings an existing one to the state in the cluster file. */

import { installAddons, networkAddons } from '../../addons/install/phases.ts';
import { ephemeralVolumes, retainedVolumes } from '../../addons/local-path/phases.ts';
import { approver } from '../../addons/metrics-server/approver.ts';
import { metrics, monitoringNodes } from '../../addons/monitoring/phases.ts';
import { offSite } from '../../archive/recorder/phase.ts';
import { keepRevoked } from '../../components/access/grants.ts';
import { personalAccess } from '../../components/access/personal-access.ts';
import { nodeKeys } from '../../components/authorities/node-keys.ts';
import { backups } from '../../components/backup/backups.ts';
import { backupOfUp } from '../../components/backup/recent-backup.ts';
import { binaries } from '../../components/binaries/binaries.ts';
import { certificateRenewal } from '../../components/certificates/certificate-renewal.ts';
import { clusterFile } from '../../components/cluster-file/cluster-file.ts';
import { replacedRuntime, runtime } from '../../components/containerd/containerd.ts';
import { foundersImages, images } from '../../components/containerd/images.ts';
import { mountDirectories } from '../../components/data-directories/data-directories.ts';
import { renewReplicas } from '../../components/drain/replicas/spare-claims.ts';
import { etcdAccess, etcdAuthority, etcdCertificates, etcdMembers } from '../../components/etcd/etcd-phases.ts';
import { etcdRedundancy } from '../../components/etcd/etcd-redundancy.ts';
import { fencedBalancers } from '../../components/fencing/balancer-fencing.ts';
import { fencing, joinersFencing } from '../../components/fencing/fencing.ts';
import { beforeJoin, ownFiles } from '../../components/hooks/hooks.ts';
import { machine } from '../../components/host/host.ts';
import { restoreLabels } from '../../components/kept-labels/kept-labels.ts';
import { kernelState, restoredKernelState } from '../../components/kernel-state/kernel-state.ts';
import { firstMaster } from '../../components/kubeadm/first-master.ts';
import { joinMasters } from '../../components/kubeadm/join-masters.ts';
import { joinWorkers } from '../../components/kubeadm/join-workers.ts';
import { addons } from '../../components/kubeadm-addons/addons.ts';
import { fastFailover, standardFailover, workersFirst } from '../../components/node-failover/node-failover.ts';
import { replaceablePods } from '../../components/node-failover/replaceable-pods.ts';
import { nodeFencing } from '../../components/node-fencing/node-fencing.ts';
import { finish } from '../../components/nodes/finish.ts';
import { staleLearners } from '../../components/nodes/leave-etcd.ts';
import { registeredNodes } from '../../components/nodes/registered-nodes.ts';
import { packages } from '../../components/packages/packages.ts';
import { podNetwork } from '../../components/pod-network/pod-network.ts';
import { firstPatches } from '../../components/priority/first-patches.ts';
import { listLimit } from '../../components/priority/list-limit.ts';
import { liveness } from '../../components/priority/liveness.ts';
import { priority } from '../../components/priority/priority.ts';
import { repairs } from '../../components/repair/repair.ts';
import { removedWorkers } from '../../components/restored/removed-workers.ts';
import { restoredObjects } from '../../components/restored/restored-objects.ts';
import { clusterId } from '../../components/security/cluster-id.ts';
import { fileModes, kubeletCertificates } from '../../components/security/phases.ts';
import { clearAlarm, etcdQuota } from '../../components/settings/clear-alarm.ts';
import { controlPlaneSettings, etcdSettings, kubeletSettings, workerSettings } from '../../components/settings/phases.ts';
import { publishSettings } from '../../components/settings/publish-settings.ts';
import { reservedMemory, workersMemory } from '../../components/settings/reserved-memory.ts';
import { replacedTools } from '../../components/tools/tools.ts';
import { foundedOnce, lostMembers } from '../../components/upgrade/founded-once.ts';
import { joinedServe, settledChecks } from '../../health/checks.ts';
import { podTraffic } from '../../health/pods/pod-traffic.ts';
import { enforcedPolicies } from '../../health/security/network-policies.ts';
import { type Operation, parallel, rolling, type Stage, tenthOfWorkers } from '../../model/operation.ts';
import { endpoint, movableVip } from '../../schemes/endpoint.ts';

/** Changed settings, such as the endpoints of an external etcd: first on the nodes, one control-plane node after another; then one worker, and the others. */
export const settings: readonly Stage[] = [
  parallel(fastFailover),
  { ...rolling([workersFirst], []), atOnce: tenthOfWorkers },
  rolling([controlPlaneSettings, liveness, kubeletSettings, reservedMemory], joinedServe),
  rolling([etcdSettings], [etcdRedundancy, ...joinedServe]),
  { ...rolling([workerSettings, workersMemory], []), atOnce: tenthOfWorkers },
  parallel(restoredObjects, removedWorkers),
  parallel(publishSettings, standardFailover),
];

export const up: Operation = {
  name: 'up',
  summary: 'create the cluster, or apply changes from the cluster file; removes nothing',
  needs: 'quorum',
  settled: [...settledChecks, podTraffic, enforcedPolicies],
  proof: podTraffic,
  stages: [
    { ...rolling([ownFiles, beforeJoin], []), atOnce: tenthOfWorkers },
    parallel(machine),
    parallel(mountDirectories),
    parallel(packages, binaries),
    parallel(runtime, etcdAuthority, kernelState, priority, firstPatches),
    parallel(foundersImages, endpoint, etcdCertificates),
    rolling([etcdMembers, etcdQuota], [etcdRedundancy]),
    parallel(etcdAccess, approver),
    parallel(clearAlarm),
    parallel(firstMaster, images, staleLearners),
    parallel(nodeKeys('node-keys')),
    rolling([replacedRuntime, replacedTools], joinedServe),
    ...settings,
    parallel(restoreLabels),
    parallel(joinersFencing, joinMasters, joinWorkers, registeredNodes, addons),
    parallel(podNetwork, fencing, certificateRenewal, backups, clusterId, fileModes, replaceablePods),
    parallel(restoredKernelState, fencedBalancers, movableVip, networkAddons),
    parallel(finish, clusterFile, monitoringNodes, listLimit, kubeletCertificates, keepRevoked([]), personalAccess, backupOfUp(false)),
    rolling([foundedOnce], [etcdRedundancy, ...joinedServe]),
    parallel(metrics, offSite, nodeFencing, repairs, ephemeralVolumes, lostMembers),
    parallel(installAddons),
    parallel(retainedVolumes, renewReplicas),
    parallel(backupOfUp(true)),
  ],
};
