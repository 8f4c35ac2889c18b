/** Files of this or another cluster on a host. */

import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { clusterNamePath, completedMarker, leftEndpointPath, moveRecordPath, receiptDirectory, receiptPath } from '../../model/receipt.ts';
import { certificatesIn } from '../pem.ts';
import { maintenancePath } from './maintenance-record.ts';
import { lines, readSections, sections } from './sections.ts';

/** The configuration of trivet's own pod network. */
export const cniPath = '/etc/cni/net.d/10-trivet.conflist';

/** A SHA-256 of ca.crt on each line, oldest first. It is beside that file, so that kubeadm reset removes both. */
export const clusterIdPath = '/etc/kubernetes/pki/cluster-id';

export const hashesCommand = `test -e /etc/kubernetes/pki/ca.crt && { grep -h '' ${clusterIdPath} /etc/kubernetes/pki/ca.crt; sha256sum /etc/kubernetes/pki/ca.crt; }`;

/** The first is the id, the last that of the present CA. */
export function hashesIn(text: string): readonly string[] {
  return text.match(/^[0-9a-f]{64}/gm) ?? [];
}

export const authorityHashes: Fact<readonly string[]> = {
  name: 'ca-hashes',
  lasting: true,
  argv: ['sh', '-c', hashesCommand, 'ca-hashes'],
  parse: ({ stdout }) => hashesIn(stdout),
};

export async function hadOtherAuthority(master: Host, read: ReadFact): Promise<boolean> {
  return new Set(await read(master, authorityHashes)).size > 1;
}

/** Of all CAs that the host knows its cluster to have had. */
export function hashesOf(traces: ClusterTraces | undefined): readonly string[] {
  return traces?.caHashes ?? [traces?.caSha256 ?? []].flat();
}

/** The id alone proves nothing, as a host may have kept it from a former cluster: its CA must be known too, or share a key. */
export function isSameCluster(one: ClusterTraces | undefined, reference: ClusterTraces | undefined): boolean {
  if (hashesOf(reference).includes(one?.caHashes?.at(-1) ?? one?.caSha256 ?? '')) return true;
  const known = certificatesIn(reference?.caText);
  return (
    hashesOf(one).some((hash) => hashesOf(reference).includes(hash)) &&
    certificatesIn(one?.caText).some(({ publicKey }) => known.some((other) => other.publicKey.equals(publicKey)))
  );
}

export interface ClusterTraces {
  readonly hasReceipt: boolean;
  /** undefined: trivet never changed this host, or reset it. */
  readonly clusterName: string | undefined;
  /** Files of Kubernetes: kubeconfigs, static pods, etcd's data, the kubelet's configuration. */
  readonly kubernetes: readonly string[];
  /** Configuration files of a pod network. */
  readonly cni: readonly string[];
  /** The cluster's id: the SHA-256 of the file with its first CA certificate. */
  readonly caSha256: string | undefined;
  /** As hashesIn(). Absent: the host has no file with the id. */
  readonly caHashes?: readonly string[];
  /** Contains the present certificates. */
  readonly caText?: string;
  /** SHA-256 of the CA of an external etcd. Absent: the host has no member with data, or that CA is being replaced. */
  readonly etcdCaSha256?: string;
  /** The apiserver that the kubelet connects to. */
  readonly kubeletServer: string | undefined;
  /** The apiserver's image, and the record of an upgrade that is under way. Only compared: the cluster may be upgraded while an operator is asked. */
  readonly version?: string;
  /** It is a node, and trivet never ran kubeadm here. */
  readonly byHand?: true;
  /** Changes when a move of the endpoint begins or ends. Absent: there has been none. */
  readonly endpoint?: string;
  /** The record of a host that is out of service. Only compared. */
  readonly maintenance?: string;
}

export const clusterTraces: Fact<ClusterTraces> = {
  name: 'cluster-traces',
  argv: sections({
    receipt: `ls -d ${receiptPath}`,
    cluster: `cat ${clusterNamePath}`,
    kubernetes:
      'ls -d /etc/kubernetes/*.conf /etc/kubernetes/manifests/*.yaml /var/lib/etcd/member /var/lib/kubelet/config.yaml /var/lib/trivet-etcd/member /etc/trivet/etcd-client/client.key',
    cni: 'ls -d /etc/cni/net.d/*.conf /etc/cni/net.d/*.conflist /etc/cni/net.d/*.json',
    ca: hashesCommand,
    etcd: 'test -d /var/lib/trivet-etcd/member -a ! -e /etc/trivet/pki/keys.trivet-rotation && sha256sum /etc/trivet/pki/etcd/ca.crt',
    version: `cat ${receiptDirectory}/upgrade.json; grep -m 1 'image:' /etc/kubernetes/manifests/kube-apiserver.yaml`,
    endpoint: `cksum ${moveRecordPath} ${leftEndpointPath}`,
    maintenance: `cat ${maintenancePath}`,
    server: "grep -m 1 'server:' /etc/kubernetes/kubelet.conf",
    hand: `test -e /etc/kubernetes/kubelet.conf && test ! -e ${completedMarker} && ! grep -qE '"step":"(first-master|join-masters|join-workers)/' ${receiptPath} && echo yes`,
  }),
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    const caHashes = hashesIn(section('ca'));
    return {
      ...(section('maintenance') === '' ? {} : { maintenance: section('maintenance') }),
      hasReceipt: section('receipt') !== '',
      clusterName: section('cluster') || undefined,
      kubernetes: lines(section('kubernetes')),
      cni: lines(section('cni')),
      caSha256: caHashes[0],
      ...(caHashes.length > 1 && { caHashes }),
      ...(section('ca').includes('BEGIN') && { caText: section('ca') }),
      kubeletServer: /server:\s*(\S+)/.exec(section('server'))?.[1],
      ...(section('etcd') === '' ? {} : { etcdCaSha256: section('etcd').slice(0, 64) }),
      ...(section('endpoint') === '' ? {} : { endpoint: section('endpoint') }),
      ...(section('version') === '' ? {} : { version: section('version') }),
      ...(section('hand') === '' ? {} : { byHand: true }),
    };
  },
};
