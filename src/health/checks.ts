/**
 * All health checks. To add one, write its function and add a line: here for preflight, in cluster-judges.ts
 * for status, in doctor/subjects.ts for doctor.
 */

import { unconfinedAccess } from '../components/access/personal-access.ts';
import { expiredCertificates } from '../components/certificates/expired-certificates.ts';
import { proxyServes } from '../components/containerd/proxy.ts';
import { dataDirectories } from '../components/data-directories/data-directories.ts';
import { etcdHasRoom } from '../components/etcd/etcd-alarms.ts';
import { vrrpPeers } from '../components/keepalived/vrrp-peers.ts';
import { authorityKey } from '../components/kubeadm/authority-key.ts';
import { borrowedAddresses } from '../components/kubeadm/borrowed-addresses.ts';
import { mountedFiles } from '../components/kubeadm/mounted-files.ts';
import { kubernetesVersion } from '../components/kubeadm/running-version.ts';
import { oidcIssuer } from '../components/kubeadm/security/oidc.ts';
import { clusterMembers } from '../components/nodes/cluster-members.ts';
import { proxyMode } from '../components/pod-network/proxy-mode.ts';
import { tunnelReady } from '../components/pod-network/tunnel-ready.ts';
import { encryptionKeys } from '../components/settings/encryption.ts';
import { fixedSettings } from '../components/settings/fixed-settings.ts';
import { kubeletRoom } from '../components/settings/kubelet-room.ts';
import { type Check, checksOf, type Judge } from '../model/check.ts';
import { addonCheck } from './addon-status.ts';
import { amongJoined } from './among-joined.ts';
import { clusterFacts } from './cluster-facts.ts';
import { clusterJudges, healthOf } from './cluster-judges.ts';
import { crashes } from './crashes.ts';
import { examine } from './doctor/examine.ts';
import type { Examined } from './doctor/subject.ts';
import { subjects } from './doctor/subjects.ts';
import { fencingWorks } from './fencing-works.ts';
import { ownRights } from './own-rights.ts';
import { podStart } from './pods/pod-start.ts';
import { podTrafficAndNames, podTrafficInFull } from './pods/pod-traffic.ts';
import { addressRanges } from './preflight/checks/address-ranges.ts';
import { adoptedHosts } from './preflight/checks/adopted-hosts.ts';
import { capacity } from './preflight/checks/capacity.ts';
import { clocks } from './preflight/checks/clocks.ts';
import { containerdVersion } from './preflight/checks/containerd-version.ts';
import { directories } from './preflight/checks/directories.ts';
import { duplicates } from './preflight/checks/duplicates.ts';
import { endpointDomain } from './preflight/checks/endpoint-domain.ts';
import { etcdMembers } from './preflight/checks/etcd-members.ts';
import { etcdTopology } from './preflight/checks/etcd-topology.ts';
import { externalEndpoint } from './preflight/checks/external-endpoint.ts';
import { interfaces } from './preflight/checks/interfaces.ts';
import { internalAddress } from './preflight/checks/internal-address.ts';
import { kernel } from './preflight/checks/kernel.ts';
import { kubeletFlags } from './preflight/checks/kubelet-flags.ts';
import { leftovers } from './preflight/checks/leftovers.ts';
import { nameServers } from './preflight/checks/name-servers.ts';
import { operatingSystem } from './preflight/checks/operating-system.ts';
import { ownKeepalived } from './preflight/checks/own-keepalived.ts';
import { ownPrograms } from './preflight/checks/own-programs.ts';
import { ports } from './preflight/checks/ports.ts';
import { programs } from './preflight/checks/programs.ts';
import { reach } from './preflight/checks/reach.ts';
import { renamedNodes } from './preflight/checks/renamed-nodes.ts';
import { sameCluster } from './preflight/checks/same-cluster.ts';
import { schemeChange } from './preflight/checks/scheme-change.ts';
import { swap } from './preflight/checks/swap.ts';
import { sysctls } from './preflight/checks/sysctls.ts';
import { vip } from './preflight/checks/vip.ts';
import { virtualRouterId } from './preflight/checks/virtual-router-id.ts';
import { gatherSurvey } from './preflight/gather-survey.ts';
import type { Survey } from './preflight/survey.ts';
import { backedUp, backupRoom } from './recent-backup.ts';
import { releasedVolumes } from './released-volumes.ts';
import { recentRepairs } from './repairs.ts';
import { benchmark } from './security/benchmark.ts';
import { dormantPolicies, enforcedPolicies } from './security/network-policies.ts';
import { storedSecrets } from './security/stored-secrets.ts';
import { starved } from './starved.ts';
import { strandedForLong } from './stranded-pods.ts';
import { unfinished } from './unfinished.ts';
import { storageHosts, userData } from './user-data.ts';
import { webhooks } from './webhooks.ts';

/** Check a running cluster: for status, the gates between hosts and the drills. */
export const clusterChecks: readonly Check[] = checksOf(
  async (input) => ({ ...(await clusterFacts(input)), cluster: input.cluster }),
  clusterJudges,
);

const serving = ['apiservers', 'virtual-ip', 'balancers', 'leaders'];

/** For gates between control-plane nodes: clients are served without the node that changes next. Other problems must not block a repair. */
export const servingChecks: readonly Check[] = clusterChecks.filter(({ name }) => serving.includes(name));

/** The same before the joins of an operation. */
export const joinedServe: readonly Check[] = servingChecks.map(amongJoined);

/** For the end of an operation: clients are served everywhere, and no load balancer holds an apiserver back. */
export const settledChecks: readonly Check[] = clusterChecks.filter(({ name }) => name === 'endpoint' || serving.includes(name));

/** For status. They start a container, and connect a pod's network, on each node. */
export const podChecks: readonly Check[] = [podStart, podTrafficAndNames];

/** All checks of a running cluster, including one that was set up by hand: for doctor. */
export const doctorChecks: readonly Check[] = [
  unfinished,
  userData,
  fencingWorks,
  ownRights,
  crashes,
  recentRepairs,
  ...clusterChecks,
  backedUp,
  webhooks,
  starved,
  addonCheck,
  releasedVolumes,
  strandedForLong,
  storageHosts,
  whereRunning(podStart),
  podTrafficInFull,
  dormantPolicies,
  enforcedPolicies,
  storedSecrets,
  unconfinedAccess,
  ...checksOf(
    (input) => examine(input, Object.assign({}, ...Object.values(subjects).map(({ reads }) => reads))),
    Object.fromEntries(
      Object.entries(subjects).map(([check, { judge }]) => [
        check,
        (seen: Examined) => judge(seen).map((problem) => ({ ...problem, check })),
      ]),
    ),
  ),
];

/** For doctor --security. */
export const securityChecks: readonly Check[] = [benchmark, dormantPolicies, enforcedPolicies];

/** Preflight: check whether `up` may begin. */
export const preflightChecks: readonly Check[] = checksOf(gatherSurvey, {
  reachable: ({ unreadable }) => unreadable,
  adopted: adoptedHosts,
  leftovers,
  'same-cluster': sameCluster,
  'renamed-nodes': renamedNodes,
  'etcd-topology': etcdTopology,
  'etcd-members': etcdMembers,
  'scheme-change': schemeChange,
  'operating-system': ofNewHosts(operatingSystem),
  programs,
  containerd: ofNewHosts(containerdVersion),
  kernel: ofNewHosts(kernel),
  sysctls: ofNewHosts(sysctls),
  swap: ofNewHosts(swap),
  'kubelet-flags': ofNewHosts(kubeletFlags),
  directories: ofNewHosts(directories),
  'no-program': ofNewHosts(ownPrograms),
  'name-servers': ofNewHosts(nameServers),
  ports: ofNewHosts(ports),
  capacity,
  clocks,
  duplicates,
  'internal-address': internalAddress,
  interfaces,
  'address-ranges': ofNewHosts(addressRanges),
  vip,
  'virtual-router-id': virtualRouterId,
  'own-keepalived': ownKeepalived,
  'endpoint-domain': ofNewHosts(endpointDomain),
  'external-endpoint': externalEndpoint,
  reach: ofNewHosts(reach),
});

/** Before changed settings are applied. */
export const inputChecks: readonly Check[] = [kubeletRoom, encryptionKeys, mountedFiles, oidcIssuer];

/** Preflight checks that belong to components. They read their own facts, and throw if they cannot. */
export const componentChecks: readonly Check[] = [
  expiredCertificates,
  etcdHasRoom,
  clusterMembers,
  vrrpPeers,
  kubernetesVersion,
  fixedSettings,
  ...inputChecks,
  authorityKey,
  borrowedAddresses,
  tunnelReady,
  proxyServes,
  proxyMode,
  dataDirectories,
  backupRoom,
  unconfinedAccess,
];

/** Leaves out the hosts whose containerd is reported already. */
function whereRunning({ name, run }: Check): Check {
  return {
    name,
    run: async (input) => {
      const running = healthOf(input.hosts, (await clusterFacts(input)).hosts).filter(({ health }) => health.containerd === 'active');
      return run({ ...input, hosts: running.map(({ host }) => host) });
    },
  };
}

/** What trivet installs has requirements; on adopted hosts it installs nothing. */
function ofNewHosts(judge: Judge<Survey>): Judge<Survey> {
  return (survey) => judge({ ...survey, hosts: survey.hosts.filter(({ host }) => host.adopted !== true) });
}
