/** What a control-plane node knows about its cluster: the cluster file that trivet kept, or else kubeadm's own records. */

import { parse } from 'yaml';
import type { KubeNode } from '../../model/api-objects.ts';
import type { Fact } from '../../model/fact.ts';
import { fieldsOf } from '../../model/json.ts';
import { clusterFilePath, clusterSecret } from '../cluster-file/cluster-file.ts';
import { lines, readSections, sections } from '../host/sections.ts';
import { apiCurl, jsonLines } from '../kubeadm/api-curl.ts';
import { briefListFunction, itemsOf, listSeconds, parseList } from '../kubeadm/api-list.ts';
import { type ClusterNode, nodeOf } from './cluster-nodes.ts';

export interface FoundCluster {
  /** A Kubernetes that kubeadm did not set up: k3s. undefined: none. */
  readonly otherKind: string | undefined;
  /** The apiserver that the kubelet here connects to; undefined: this host is no node of kubeadm. */
  readonly kubeletServer: string | undefined;
  /** The host is a control-plane node. */
  readonly isMaster: boolean;
  /** The kept cluster file; undefined if trivet did not build the cluster. */
  readonly file: string | undefined;
  /** The addresses of this host. */
  readonly addresses: readonly string[];
  /** The server of admin.conf. */
  readonly server: string | undefined;
  /** The address of that server's name, as this host resolves it. */
  readonly serverAddress: string | undefined;
  /** The same for kubeadm's controlPlaneEndpoint. */
  readonly namedAddress: string | undefined;
  /** Empty if the API does not answer. */
  readonly nodes: readonly ClusterNode[];
  /** kubeadm's ClusterConfiguration; {} if it cannot be read. */
  readonly configuration: Readonly<Record<string, unknown>>;
}

/** By a file that only they have. */
const otherKinds = [
  ['RKE2', '/etc/rancher/rke2'],
  ['k3s', '/etc/rancher/k3s'],
  ['k0s', '/var/lib/k0s'],
  ['MicroK8s', '/var/snap/microk8s'],
] as const;

/** Uses the apiserver on this host, whose address is in the kubeconfig of the controller manager. */
export const foundCluster: Fact<FoundCluster> = {
  name: 'found-cluster',
  argv: sections({
    other: otherKinds.map(([name, path]) => `[ ! -e ${path} ] || echo ${name}`).join('; '),
    kubelet: "sed -n 's/^ *server: *//p' /etc/kubernetes/kubelet.conf",
    file: `cat ${clusterFilePath}`,
    addresses: "hostname -I | tr ' ' '\\n'",
    server: "sed -n 's/^ *server: *//p' /etc/kubernetes/admin.conf",
    'server-address':
      'getent ahostsv4 "$(sed -n \'s|^ *server: *https://\\([^:/]*\\).*|\\1|p\' /etc/kubernetes/admin.conf)" | head -n 1 | cut -d " " -f 1',
    objects: `local=$(sed -n 's/^ *server: *//p' /etc/kubernetes/controller-manager.conf)
all=$(${apiCurl} -w '\\n' "$local/api/v1/namespaces/kube-system/secrets/${clusterSecret}" "$local/api/v1/namespaces/kube-system/configmaps/kubeadm-config")
printf '%s\\n' "$all"`,
    nodes: `${briefListFunction}api_server=$local; api_list /api/v1/nodes`,
    // In JSON, quotation marks and line ends have a backslash.
    'named-address': String.raw`named=$(printf '%s\n' "$all" | grep -o 'controlPlaneEndpoint: [\"]*[^:\" ]*' | head -n 1 | sed 's/.*[ \"]//')
[ -n "$named" ] && getent ahostsv4 "$named" | head -n 1 | cut -d ' ' -f 1`,
  }),
  timeoutSeconds: listSeconds,
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    const objects = jsonLines(section('objects')).map(fieldsOf);
    const data = (name: string) => fieldsOf(objects.find(({ metadata }) => fieldsOf(metadata).name === name)?.data);
    const kept = data(clusterSecret)['cluster.yaml'];
    const nodes = parseList<KubeNode>(section('nodes'));
    const configuration = data('kubeadm-config').ClusterConfiguration;
    return {
      otherKind: section('other').split('\n')[0] || undefined,
      kubeletServer: section('kubelet') || undefined,
      isMaster: section('server') !== '',
      file: typeof kept === 'string' ? Buffer.from(kept, 'base64').toString() : section('file') || undefined,
      addresses: lines(section('addresses')),
      server: section('server') || undefined,
      serverAddress: section('server-address') || undefined,
      namedAddress: section('named-address') || undefined,
      nodes: nodes.kind === 'silent' || nodes.kind === 'refused' ? [] : itemsOf(nodes, 'the nodes').map(nodeOf),
      configuration: typeof configuration === 'string' ? fieldsOf(parse(configuration)) : {},
    };
  },
};
