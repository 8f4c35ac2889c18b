/** trivet join --print: the kubeadm command that joins a host by hand, and what else the host needs. */

import { createHash, X509Certificate } from 'node:crypto';
import { certificateKey, clusterCa, joinToken } from '../../components/kubeadm/join-secrets.ts';
import { uploadCertsDocuments } from '../../components/kubeadm/kubeadm-config.ts';
import { keysPath } from '../../components/kubeadm/security/key-file.ts';
import { apiserverManifest, policiesOf, securityIn } from '../../components/kubeadm/security/level.ts';
import { type Cluster, isNodeLocal } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

export interface PrintedJoin {
  /** With secrets that are valid for an hour. */
  readonly command: string;
  /** What must be done before and after it. Each line ends with a newline. */
  readonly notes: string;
}

/**
 * `master`: a complete control-plane node. Creates a token there, and for a control-plane node uploads the certificates. Throws USAGE where
 * only hosts that trivet sets up can reach the API.
 */
export async function printedJoin(cluster: Cluster, master: Host, role: 'worker' | 'master', read: ReadFact): Promise<PrintedJoin> {
  const { endpoint, scheme, kubernetes, network } = cluster;
  // kubeadm continues with the port that the cluster publishes.
  if (scheme.nodeLocal && endpoint.port !== 6443) {
    throw new Failure('USAGE', `with the scheme ${scheme.name}, only hosts that trivet sets up reach the API at port ${endpoint.port}`, {
      remedy: role === 'worker' ? 'trivet join --node ADDRESS' : 'trivet join --master ADDRESS',
    });
  }
  const [token, ca = '', key] = await Promise.all([
    read(master, joinToken),
    read(master, clusterCa),
    role === 'master' ? read(master, certificateKey(uploadCertsDocuments(cluster))) : undefined,
  ]);
  const address = scheme.nodeLocal ? master.internalAddress : endpoint.address;
  const gains = [
    ...(network.podNetwork.kind === 'builtin' ? ['the pod network'] : []),
    ...(scheme.nodeLocal ? [`the highly available endpoint instead of ${master.name}`] : []),
  ];
  const { level, encrypts } = securityIn(role === 'master' ? await read(master, apiserverManifest) : '');
  const copies = [...(encrypts ? [keysPath] : []), ...(level === 'none' ? [] : [policiesOf(level)])];
  const needs = [
    `containerd, kubelet and kubeadm ${kubernetes.version}`,
    'network plugins in /opt/cni/bin',
    ...copies.map((path) => `a copy of ${path} from ${master.name}`),
    ...(isNodeLocal(cluster) && !scheme.nodeLocal
      ? [`your load balancer at ${endpoint.address}:${endpoint.port}, like the other nodes`]
      : []),
    // An adopted cluster may have an address instead of a name.
    ...(endpoint.domain === endpoint.address ? [] : [`this line in /etc/hosts:\n  ${address} ${endpoint.domain}`]),
  ];
  const notes = [
    `valid for one hour; the host needs ${needs.slice(0, -1).join(', ')}, and ${needs.at(-1)}`,
    `then add the host to the cluster file, and run trivet up${gains.length === 0 ? '' : `, which gives it ${gains.join(' and ')}`}:`,
    `  - { name: NAME, address: ADDRESS, roles: [${role}], adopted: true }`,
  ];
  return {
    command: joinCommand({
      server: `${endpoint.domain}:${endpoint.port}`,
      token: token.reveal(),
      caHash: caHash(ca),
      certificateKey: key?.reveal(),
    }),
    notes: notes.map((line) => `${line}\n`).join(''),
  };
}

export interface JoinCommandInput {
  readonly server: string;
  readonly token: string;
  readonly caHash: string;
  /** For a control-plane node. */
  readonly certificateKey: string | undefined;
}

export function joinCommand({ server, token, caHash: hash, certificateKey: uploaded }: JoinCommandInput): string {
  const control = uploaded === undefined ? '' : ` --control-plane --certificate-key ${uploaded}`;
  return `kubeadm join ${server} --token ${token} --discovery-token-ca-cert-hash sha256:${hash}${control}`;
}

/** SHA-256 of the CA's public key, by which kubeadm verifies the cluster. */
export function caHash(certificate: string): string {
  return createHash('sha256')
    .update(new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'der' }))
    .digest('hex');
}
