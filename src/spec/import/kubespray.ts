/**
 * kubespray: inventory.ini or hosts.yaml, with group_vars.
 * https://github.com/kubernetes-sigs/kubespray/blob/master/docs/ansible/vars.md
 */

import { record } from '../record.ts';
import type { Variables } from './ansible-groups.ts';
import {
  ansibleHints,
  ansibleSsh,
  ansibleVariables,
  computedNotes,
  folderName,
  otherHostNotes,
  passwordNotes,
  registryHint,
  rolesByGroup,
  taintNotes,
  type UnreadOptions,
  unreadNotes,
  variable,
  withEtcd,
} from './ansible-hosts.ts';
import { readInventory } from './ansible-inventory.ts';
import type { ForeignCluster, ForeignHost, Note, ParsedFile, Tool } from './foreign-cluster.ts';
import { kubesprayKeys } from './kubespray-keys.ts';
import { onAllHosts, proxyHint as proxy } from './own-keys.ts';
import { isIni } from './parse-file.ts';
import {
  byDefault,
  dataDirectory,
  etcdDirectory,
  type Hints,
  isOff,
  isTrue,
  itemsOf,
  notNeeded,
  ofPlugin,
  portOf,
  textOf,
} from './settings.ts';
import { taintOf } from './taint-text.ts';

/** Until 2021 the groups had other names. */
const masterGroups = ['kube_control_plane', 'kube-master', 'kube_master'];
const workerGroups = ['kube_node', 'kube-node'];

export const kubespray: Tool = {
  name: 'kubespray',
  usesKubeadm: true,
  recognises: (file) => groupNames(file).some((name) => masterGroups.includes(name)),
  read: (main, source) => {
    const inventory = readInventory(main, source, {
      read: readNames,
      groups: { k8s_cluster: [...masterGroups, ...workerGroups, 'calico_rr'] },
    });
    const roles = rolesByGroup(inventory, [
      ['master', masterGroups],
      ['worker', workerGroups],
      ['etcd', ['etcd']],
    ]);
    const names = Array.from(roles.keys());
    const { hosts, etcd } = withEtcd(names.map((name) => readHost(name, inventory.variablesOf(name), roles.get(name) ?? [])));
    const [first = ''] = inventory.hostsOf(...masterGroups);
    const variables = inventory.variablesOf(first);
    const text = (...keys: readonly string[]) => variable(variables, ...keys);
    const ownKeys = kubesprayKeys(onAllHosts(names.map(inventory.variablesOf)));
    const reached = endpoint(variables);
    return {
      name: folderName(source.folder),
      version: text('kube_version'),
      hosts,
      usesOwnUser: true,
      etcd,
      ...reached,
      ownKeys,
      network: {
        podSubnet: text('kube_pods_subnet'),
        serviceSubnet: text('kube_service_addresses'),
        dnsDomain: text('dns_domain', 'cluster_name'),
      },
      notes: [
        ...inventory.problems.map((problem): Note => ({ settings: [], text: problem })),
        ...passwordNotes(inventory, names),
        ...accessNotes(names.filter((name) => differs(inventory.variablesOf(name)))),
        ...computedNotes(inventory, names),
        ...endpointNotes(variables, reached.endpoint?.address),
        ...networkNotes(variables),
        ...groupNotes(inventory.groups),
        ...otherHostNotes(inventory, [...masterGroups, ...workerGroups, 'etcd', 'bastion', 'calico_rr']),
        ...taintNotes(names, (name) => itemsOf(inventory.variablesOf(name).node_taints)),
        ...unreadNotes(inventory, names, unread, hints, ownKeys),
      ],
    };
  },
};

/** Sections of an INI file, or the groups of a YAML inventory. */
export function groupNames(file: ParsedFile): readonly string[] {
  if (isIni(file)) return Array.from(file.text.matchAll(/^\s*\[([^:\]]+)(?::\w+)?\]/gm), ([, name = '']) => name);
  const names = (value: unknown, depth: number): readonly string[] =>
    Object.entries(record(value)).flatMap(([name, group]) => [name, ...(depth > 5 ? [] : names(record(group).children, depth + 1))]);
  // Other YAML files have an apiVersion.
  return file.documents.flatMap((document) => ('apiVersion' in record(document) ? [] : names(document, 0)));
}

function readHost(name: string, variables: Variables, roles: ForeignHost['roles']): ForeignHost {
  const own = variable(variables, 'ip');
  const address = variable(variables, 'ansible_host', 'ansible_ssh_host') ?? (/^[\d.]+$/.test(name) ? name : undefined);
  return {
    name: /^[\d.]+$/.test(name) ? undefined : name,
    address: address ?? own ?? name,
    internalAddress: own ?? variable(variables, 'access_ip'),
    roles,
    ssh: ansibleSsh(variables),
    labels: Object.fromEntries(
      Object.entries(record(variables.node_labels)).map(([key, value]) => [key, textOf(value) ?? String(value ?? '')]),
    ),
    taints: itemsOf(variables.node_taints)
      .map((taint) => taintOf(String(taint)))
      .filter((taint) => taint !== undefined),
  };
}

/** kube-vip holds an address on the control-plane nodes; loadbalancer_apiserver is the user's own; otherwise each node has a proxy. */
function endpoint(variables: Variables): Pick<ForeignCluster, 'endpoint' | 'scheme'> {
  const balancer = record(variables.loadbalancer_apiserver);
  const vip =
    isTrue(variables.kube_vip_enabled) && isTrue(variables.kube_vip_controlplane_enabled) ? textOf(variables.kube_vip_address) : undefined;
  const extraSANs = itemsOf(variables.supplementary_addresses_in_ssl_keys).map(String);
  const domain = variable(variables, 'apiserver_loadbalancer_domain_name');
  // Without an address, kubespray leaves the name to DNS.
  const address =
    textOf(balancer.address) ?? (balancer.port !== undefined || isOff(variables.loadbalancer_apiserver_localhost) ? domain : undefined);
  if (vip !== undefined) {
    const carrier = textOf(variables.kube_vip_interface);
    const scheme = carrier === undefined ? 'vip-on-masters' : { kind: 'vip-on-masters', interface: carrier };
    return { endpoint: { domain, address: vip, extraSANs }, scheme };
  }
  if (address !== undefined) return { endpoint: { domain, address, port: portOf(balancer.port), extraSANs }, scheme: 'external' };
  const proxy = textOf(variables.loadbalancer_apiserver_type);
  const scheme = proxy === 'nginx' || proxy === 'haproxy' ? `local-proxy/${proxy}` : undefined;
  return { endpoint: { extraSANs: domain === undefined ? extraSANs : [...extraSANs, domain] }, scheme };
}

/** Addresses that did not become the endpoint. */
function endpointNotes(variables: Variables, chosen: string | undefined): readonly Note[] {
  const given = { kube_vip_address: variables.kube_vip_address, loadbalancer_apiserver: record(variables.loadbalancer_apiserver).address };
  const settings = Object.entries(given).flatMap(([name, address]) => ([undefined, chosen].includes(textOf(address)) ? [] : [name]));
  const text =
    'left out: the endpoint is kube_vip_address only with kube_vip_enabled and kube_vip_controlplane_enabled. For another one, set controlPlaneEndpoint.address';
  return settings.length === 0 ? [] : [{ settings, text }];
}

const readNames: ReadonlySet<string> = new Set([
  ...ansibleVariables,
  ...['ip', 'access_ip', 'node_labels', 'node_taints', 'kube_version', 'kube_pods_subnet', 'kube_service_addresses', 'dns_domain'],
  ...['cluster_name', 'kube_vip_enabled', 'kube_vip_controlplane_enabled', 'kube_vip_address', 'kube_vip_interface'],
  ...['loadbalancer_apiserver', 'apiserver_loadbalancer_domain_name', 'loadbalancer_apiserver_type', 'loadbalancer_apiserver_localhost'],
  ...['supplementary_addresses_in_ssl_keys', 'kube_network_plugin', 'container_manager'],
]);

/** Whether other hosts reach this one at a different address than the one that its services use. */
function differs(variables: Variables): boolean {
  const [ip, access] = [variable(variables, 'ip'), variable(variables, 'access_ip')];
  return ip !== undefined && access !== undefined && ip !== access;
}

function accessNotes(hosts: readonly string[]): readonly Note[] {
  const text = `trivet uses one address between the hosts: it took ip for ${hosts.join(', ')}`;
  return hosts.length === 0 ? [] : [{ settings: ['access_ip'], text }];
}

function networkNotes(variables: Variables): readonly Note[] {
  const plugin = variable(variables, 'kube_network_plugin') ?? 'calico';
  const runtime = variable(variables, 'container_manager') ?? 'containerd';
  return [
    podNetworkNote('kube_network_plugin', plugin),
    ...(runtime === 'containerd'
      ? []
      : [{ settings: [`container_manager ${runtime}`], text: 'trivet installs containerd, which runs the same images' }]),
  ];
}

/** trivet's own pod network replaces the plugin, unless the user provides its manifests. */
export function podNetworkNote(setting: string, plugin: string): Note {
  const text = `trivet brings its own pod network. To use ${plugin}, add its chart or manifests to spec.addons, and set spec.network to cni: {addon: NAME}`;
  return { settings: [`${setting} ${plugin}`], text };
}

function groupNotes(groups: readonly string[]): readonly Note[] {
  const jump = 'trivet connects with OpenSSH: write a ProxyJump through this host into ~/.ssh/config';
  return [
    ...(groups.includes('bastion') ? [{ settings: ['group bastion'], text: jump }] : []),
    ...(groups.includes('calico_rr') ? [{ settings: ['group calico_rr'], text: 'hosts that are only route reflectors are left out' }] : []),
  ];
}

const unread: UnreadOptions = {
  read: readNames,
  usual: {
    kube_proxy_mode: 'nftables',
    kube_apiserver_port: '6443',
    kube_network_node_prefix: '24',
    kube_api_anonymous_auth: 'true',
    kubelet_fail_swap_on: 'true',
    kubelet_rotate_certificates: 'true',
    containerd_storage_dir: '/var/lib/containerd',
    docker_daemon_graph: '/var/lib/docker',
    etcd_data_dir: '/var/lib/etcd',
    kube_log_level: '2',
    event_ttl_duration: '1h0m0s',
  },
  applications: [
    ...[
      'argocd',
      'cephfs_provisioner',
      'cert_manager',
      'gateway_api',
      'helm',
      'ingress_alb',
      'ingress_nginx',
      'krew',
      'local_path_provisioner',
    ],
    ...['local_volume_provisioner', 'metallb', 'metrics_server', 'node_feature_discovery', 'ntp', 'rbd_provisioner', 'registry'],
  ],
};

const kubeadm = 'raw kubeadm configuration belongs in spec.kubernetes.kubeadm: trivet explain spec.kubernetes.kubeadm';
const mirror = 'images and programs come from an offline bundle: trivet bundle create has --mirror and --registry';
const files =
  'spec.security has defaults for the audit log and the key of the Secrets; for your own, see examples/audit-and-encryption.yaml';
const reserved = 'for memory, set spec.reservedMemory; for the rest, spec.kubernetes.kubeadm.kubeletConfiguration';
const ipv4 = 'trivet supports IPv4 only';
const hints: Hints = {
  ...ansibleHints,
  kube_proxy_mode: 'for another mode than nftables, add spec.kubernetes.kubeadm.kubeProxyConfiguration: {mode: …}',
  kube_apiserver_port: 'the apiservers of trivet listen on port 6443',
  kube_apiserver_ip: notNeeded,
  kubernetes_audit: byDefault,
  kube_encrypt_secret_data: byDefault,
  'kube_pod_security_*': 'spec.security warns of pods below baseline, and as strict enforces restricted; the label of a namespace wins',
  ...Object.fromEntries(['system_reserved*', 'kube_reserved*', '*_reserved'].map((name) => [name, reserved])),
  'kubernetes_audit*': files,
  'audit_*': files,
  'kube_encrypt*': files,
  kubeadm_certificate_key: notNeeded,
  kubeadm_patches_dir: notNeeded,
  containerd_storage_dir: dataDirectory,
  docker_daemon_graph: dataDirectory,
  kubelet_root_dir: dataDirectory,
  etcd_data_dir: etcdDirectory,
  etcd_quota_backend_bytes: 'set spec.etcd.quota',
  '*_dir': notNeeded,
  ipv6_stack: ipv4,
  enable_dual_stack_networks: ipv4,
  '*_ipv6': notNeeded,
  kube_api_anonymous_auth: 'left out: the health checks of the apiservers need anonymous requests',
  'kubeadm_*': kubeadm,
  'kube_kubeadm_*': kubeadm,
  'kubelet_*': kubeadm,
  kube_oidc_ca_file: 'put the text of this file into spec.oidc.certificate',
  'kube_oidc_*': 'left out: see trivet explain spec.oidc',
  '*_feature_gates': kubeadm,
  kube_apiserver_node_port_range: kubeadm,
  kube_network_node_prefix: kubeadm,
  https_proxy_cert_file: 'copy this file to your computer, and name it in spec.proxy.caFile',
  http_proxy: proxy,
  https_proxy: proxy,
  no_proxy: proxy,
  additional_no_proxy: proxy,
  '*_image_repo': mirror,
  'containerd_registr*': registryHint,
  '*_insecure_registries': registryHint,
  docker_registry_mirrors: registryHint,
  files_repo: mirror,
  registry_host: mirror,
  enable_nodelocaldns: 'trivet runs no DNS cache on the nodes',
  'calico_*': ofPlugin,
  'cilium_*': ofPlugin,
  'flannel_*': ofPlugin,
  'kube_ovn_*': ofPlugin,
  'kube_router_*': ofPlugin,
  macvlan_interface: ofPlugin,
  enable_nat_default_gateway: ofPlugin,
  'kube_vip_*': 'trivet uses keepalived instead of kube-vip',
  ...Object.fromEntries(
    [
      ...['auto_renew_certificates*', 'coredns_*', 'dns_mode', 'docker_*', 'download_*', 'etcd_deployment_type', 'etcd_member_name'],
      ...['k8s_image_pull_policy', 'kube_cert_group', 'kube_owner', 'kube_proxy_nodeport_addresses'],
      ...['loadbalancer_apiserver_*', 'ndots', 'nodelocaldns_*', 'resolvconf_mode', 'retry_stagger', 'skydns_*'],
    ].map((name) => [name, notNeeded]),
  ),
};
