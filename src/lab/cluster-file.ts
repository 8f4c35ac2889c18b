/** Renders the cluster file for the hosts of a lab: that of `trivet init`, with the way into the lab and what containers need. */

import { defaultKubernetesVersion } from '../versions/versions.ts';
import { type LabHost, labNetwork } from './lab-plan.ts';

const lowThresholds = `
    kubeadm:
      # The disk of this computer is too full for the kubelet's defaults.
      kubeletConfiguration: {imageGCHighThresholdPercent: 100, evictionHard: {nodefs.available: 1Gi, imagefs.available: 1Gi}}`;

const virtualIp = `  controlPlaneEndpoint: {domain: ${labNetwork.domain}, address: ${labNetwork.vip}, port: 6443}
  scheme: vip-on-masters
`;

/** Returns YAML. Paths are written as JSON strings, which are valid YAML. */
export function clusterFile({
  lab,
  machines,
  keyFile,
  knownHosts,
  bundle,
  version = defaultKubernetesVersion,
  cgroupV1 = false,
  vip = false,
  disk,
}: {
  readonly lab: string;
  readonly machines: readonly LabHost[];
  readonly keyFile: string;
  readonly knownHosts: string;
  readonly bundle: string | undefined;
  /** Of Kubernetes. */
  readonly version?: string;
  /** The hosts share the control groups of this computer, which are version 1. Kubernetes 1.35 and later refuse them, also after an upgrade. */
  readonly cgroupV1?: boolean;
  /** With the scheme vip-on-masters. */
  readonly vip?: boolean | undefined;
  /** Of this computer, as statfs has it. */
  readonly disk?: { readonly bavail: number; readonly blocks: number; readonly bsize: number };
}): string {
  // The kubelet evicts all pods below 15 %, and a host takes up to 4 GB, with add-ons and upgrades.
  const isFull = disk !== undefined && (disk.bavail - 0.15 * disk.blocks) * disk.bsize < machines.length * 4e9;
  const hosts = machines.map(({ name, address, role }) => `    - {name: ${name}, address: ${address}, roles: [${role}]}`);
  return `# Written by: trivet lab up --name ${lab}
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: ${lab}
spec:
  lab: ${lab}
  kubernetes:
    version: ${version}${cgroupV1 ? '\n    ignorePreflightErrors: [SystemVerification]' : ''}${isFull ? lowThresholds : ''}
  ${bundle === undefined ? '# bundle: /path/of/bundle' : `bundle: ${JSON.stringify(bundle)}`}
  ssh: {user: root, keyFile: ${JSON.stringify(keyFile)}, knownHosts: ${JSON.stringify(knownHosts)}}
${vip ? virtualIp : ''}  nodeFailover: fast
  hosts:
${hosts.join('\n')}
`;
}
