/**
 * kubeasz: clusters/NAME/hosts, an inventory in INI, and config.yml beside it.
 * https://github.com/easzlab/kubeasz/tree/master/example
 */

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
  type UnreadOptions,
  unreadNotes,
  variable,
  withEtcd,
} from './ansible-hosts.ts';
import { type Inventory, readInventory, readVariables } from './ansible-inventory.ts';
import type { ForeignCluster, ForeignHost, Note, Tool } from './foreign-cluster.ts';
import { groupNames, podNetworkNote } from './kubespray.ts';
import { directoryKey, onAllHosts } from './own-keys.ts';
import { byDefault, dataDirectory, etcdDirectory, type Hints, itemsOf, notNeeded, ofPlugin, portOf } from './settings.ts';

/** Until version 3 the groups had other names. */
const masterGroups = ['kube_master', 'kube-master'];
const workerGroups = ['kube_node', 'kube-node'];
const balancerGroups = ['ex_lb', 'ex-lb'];

export const kubeasz: Tool = {
  name: 'kubeasz',
  usesKubeadm: false,
  recognises: (file) => {
    const names = groupNames(file);
    const own = /^\s*(CLUSTER_CIDR|SERVICE_CIDR|CLUSTER_NETWORK|SECURE_PORT|MASTER_IP)\s*[=:]/m.test(file.text);
    return names.some((name) => masterGroups.includes(name)) && (own || names.some((name) => balancerGroups.includes(name)));
  },
  read: (main, source) => {
    const config = source.files.find(({ path }) => path === 'config.yml');
    const problems: string[] = [];
    // kubeasz starts ansible-playbook with -e @config.yml.
    const inventory = readInventory(main, source, { read: readNames, extra: config === undefined ? {} : readVariables(config, problems) });
    const roles = rolesByGroup(inventory, [
      ['master', masterGroups],
      ['worker', workerGroups],
      ['etcd', ['etcd']],
    ]);
    const names = Array.from(roles.keys());
    const { hosts, etcd } = withEtcd(names.map((name) => readHost(name, inventory, roles.get(name) ?? [])));
    const variables = inventory.variablesOf(inventory.hostsOf(...masterGroups)[0] ?? '');
    const text = (...keys: readonly string[]) => variable(variables, ...keys);
    const balancers = endpoint(inventory, hosts, variables);
    const version = text('K8S_VER');
    const extraSANs = itemsOf(variables.MASTER_CERT_HOSTS)
      .map(String)
      .filter((name) => !exampleNames.includes(name));
    const range = text('NODE_PORT_RANGE');
    const ports = range === undefined || range === '30000-32767' ? [] : [{ name: 'service-node-port-range', value: range }];
    const read = onAllHosts(names.map(inventory.variablesOf));
    const ownKeys = [
      ...directoryKey('containerd', read, ['CONTAINERD_ROOT_DIR', 'CONTAINERD_STORAGE_DIR']),
      ...directoryKey('kubelet', read, ['KUBELET_ROOT_DIR']),
    ];
    return {
      // Every copy of config.yml says cluster1.
      name: text('CLUSTER_NAME') === 'cluster1' ? folderName(source.folder) : text('CLUSTER_NAME'),
      version: version?.startsWith('_') ? undefined : version,
      hosts: [...hosts, ...balancers.hosts],
      etcd,
      ownKeys,
      endpoint: { ...balancers.endpoint, extraSANs },
      scheme: balancers.scheme,
      network: { podSubnet: text('CLUSTER_CIDR'), serviceSubnet: text('SERVICE_CIDR'), dnsDomain: text('CLUSTER_DNS_DOMAIN') },
      ...(ports.length === 0 ? {} : { kubeadm: { clusterConfiguration: { apiServer: { extraArgs: ports } } } }),
      notes: [
        ...[...problems, ...inventory.problems].map((problem): Note => ({ settings: [], text: problem })),
        ...(config === undefined
          ? [{ settings: ['config.yml'], text: 'is not beside the hosts file: its settings are missing here' }]
          : []),
        ...passwordNotes(inventory, names),
        ...computedNotes(inventory, [...names, ...inventory.hostsOf('lb', ...balancerGroups)]),
        ...balancers.notes,
        podNetworkNote('CLUSTER_NETWORK', text('CLUSTER_NETWORK') ?? 'calico'),
        ...unreadNotes(inventory, names, unread, hints, ownKeys),
        ...otherGroups(inventory),
        ...otherHostNotes(inventory, [...masterGroups, ...workerGroups, ...balancerGroups, 'lb', 'etcd', 'harbor', 'chrony', 'deploy']),
      ],
    };
  },
};

/** Defaults in config.yml. */
const exampleNames = ['10.1.1.1', 'k8s.easzlab.io', 'k8s.test.io'];

function readHost(name: string, inventory: Inventory, roles: ForeignHost['roles']): ForeignHost {
  const variables = inventory.variablesOf(name);
  return {
    name: variable(variables, 'k8s_nodename') ?? (/^[\d.]+$/.test(name) ? undefined : name),
    address: variable(variables, 'ansible_host', 'ansible_ssh_host') ?? name,
    // The name of a host is the address that the others use.
    internalAddress: /^[\d.]+$/.test(name) ? name : undefined,
    roles,
    ssh: ansibleSsh(variables),
  };
}

/** Load balancers with a virtual address: in kubeasz 1 the group lb with MASTER_IP, later ex_lb, which only clients outside the cluster use. */
function endpoint(
  inventory: Inventory,
  nodes: readonly ForeignHost[],
  ofMaster: Variables,
): Pick<ForeignCluster, 'hosts' | 'endpoint' | 'scheme' | 'notes'> {
  const [inner, outer] = [inventory.hostsOf('lb'), inventory.hostsOf(...balancerGroups)];
  const isOld = inner.length > 0 || variable(ofMaster, 'MASTER_IP') !== undefined;
  const [names, group, proxy] = isOld ? [inner, 'lb', 'haproxy'] : [outer, 'ex_lb', 'nginx'];
  const variables = { ...ofMaster, ...names.map(inventory.variablesOf)[0] };
  const address = variable(variables, isOld ? 'MASTER_IP' : 'EX_APISERVER_VIP');
  const urlPort = /:(\d+)\/?$/.exec(variable(variables, 'KUBE_APISERVER') ?? '')?.[1];
  const port = portOf(isOld ? (urlPort ?? variable(variables, 'MASTER_PORT')) : variable(variables, 'EX_APISERVER_PORT'));
  const unused =
    isOld && outer.length > 0 ? [{ settings: [`group ex-lb (${outer.join(', ')})`], text: 'left out: trivet balances only the API' }] : [];
  const none = { hosts: [], endpoint: {}, scheme: undefined, notes: unused };
  // In a cloud, MASTER_IP is the provider's load balancer.
  if (names.length === 0) return isOld ? { ...none, endpoint: { address, port }, scheme: 'external' } : none;
  const hosts = names.map((name) => readHost(name, inventory, ['lb']));
  const rolesOf = (host: ForeignHost) => nodes.find(({ address }) => address === host.address)?.roles;
  if (address !== undefined && hosts.every((host) => rolesOf(host)?.includes('master'))) {
    return { ...none, endpoint: { address, port }, scheme: `vip-on-masters/${proxy}` };
  }
  if (address !== undefined && hosts.length > 1 && hosts.every((host) => rolesOf(host) === undefined)) {
    return { ...none, hosts, endpoint: { address, port }, scheme: `external-pair/${proxy}` };
  }
  const text =
    'left out: trivet needs a virtual address and two load balancers that do nothing else, or the control-plane nodes as load balancers; trivet schemes compares them';
  return {
    ...none,
    notes: [...unused, { settings: [`group ${group} (${names.join(', ')})`, ...(address === undefined ? [] : [address])], text }],
  };
}

function otherGroups({ hostsOf }: Inventory): readonly Note[] {
  const harbor = hostsOf('harbor');
  const chrony = hostsOf('chrony');
  return [
    ...(harbor.length === 0
      ? []
      : [
          { settings: [`group harbor (${harbor.join(', ')})`], text: 'trivet sets up no registry; its images come from an offline bundle' },
        ]),
    ...(chrony.length === 0
      ? []
      : [{ settings: [`group chrony (${chrony.join(', ')})`], text: 'trivet leaves the clocks of the hosts to you' }]),
  ];
}

const readNames: ReadonlySet<string> = new Set([
  ...ansibleVariables,
  ...['k8s_nodename', 'K8S_VER', 'CLUSTER_NAME', 'CLUSTER_CIDR', 'SERVICE_CIDR', 'CLUSTER_DNS_DOMAIN', 'CLUSTER_NETWORK'],
  ...['MASTER_CERT_HOSTS', 'NODE_PORT_RANGE', 'LB_ROLE', 'EX_APISERVER_VIP', 'EX_APISERVER_PORT', 'NEW_INSTALL'],
  ...['MASTER_IP', 'MASTER_PORT', 'KUBE_APISERVER'],
]);

const unread: UnreadOptions = {
  read: readNames,
  usual: {
    PROXY_MODE: 'nftables',
    SECURE_PORT: '6443',
    CONTAINER_RUNTIME: 'containerd',
    MAX_PODS: '110',
    NODE_CIDR_LEN: '24',
    CONTAINERD_STORAGE_DIR: '/var/lib/containerd',
    CONTAINERD_ROOT_DIR: '/var/lib/containerd',
    DOCKER_STORAGE_DIR: '/var/lib/docker',
    KUBELET_ROOT_DIR: '/var/lib/kubelet',
    ETCD_DATA_DIR: '/var/lib/etcd',
  },
  applications: [
    ...['argocd', 'headlamp', 'dashboard', 'higress', 'ingress_nginx', 'kubeapps', 'kubeblocks', 'local_path_provisioner', 'metricsserver'],
    ...['minio', 'nacos', 'network_check', 'nfs_provisioner', 'node_problem_detector', 'openebs', 'prom', 'rocketmq'],
  ],
};

const hints: Hints = {
  ...ansibleHints,
  CONTAINER_RUNTIME: 'trivet installs containerd, which runs the same images',
  PROXY_MODE: 'for another mode than nftables, add spec.kubernetes.kubeadm.kubeProxyConfiguration: {mode: …}',
  SECURE_PORT: 'the apiservers of trivet listen on port 6443',
  NODE_CIDR_LEN: 'add node-cidr-mask-size to spec.kubernetes.kubeadm.clusterConfiguration.controllerManager.extraArgs',
  MAX_PODS: 'add spec.kubernetes.kubeadm.kubeletConfiguration: {maxPods: …}',
  KUBE_RESERVED_ENABLED: 'add kubeReserved to spec.kubernetes.kubeadm.kubeletConfiguration',
  SYS_RESERVED_ENABLED: 'new clusters reserve memory by the size of each node; for another amount, set spec.reservedMemory',
  ENABLE_CLUSTER_AUDIT: byDefault,
  ENABLE_LOCAL_DNS_CACHE: 'trivet runs no DNS cache on the nodes',
  ENABLE_MIRROR_REGISTRY: registryHint,
  '*_STORAGE_DIR': dataDirectory,
  '*_ROOT_DIR': dataDirectory,
  ETCD_DATA_DIR: etcdDirectory,
  ETCD_WAL_DIR: etcdDirectory,
  INSECURE_REG: registryHint,
  'CALICO_*': ofPlugin,
  'calico_*': ofPlugin,
  'cilium_*': ofPlugin,
  'flannel_*': ofPlugin,
  'FLANNEL_*': ofPlugin,
  'kube_ovn_*': ofPlugin,
  'kube_router_*': ofPlugin,
  DIRECT_ROUTING: ofPlugin,
  FIREWALL_ENABLE: ofPlugin,
  IP_AUTODETECTION_METHOD: ofPlugin,
  OVERLAY_TYPE: ofPlugin,
  OVN_DB_NODE: ofPlugin,
  ...Object.fromEntries(
    [
      ...[
        '*_dir',
        '*_DIR',
        '*_ver',
        '*Ver',
        'CA_EXPIRY',
        'CERT_EXPIRY',
        'CONTAINERD_*',
        'CONTEXT_NAME',
        'DOCKER_*',
        'ENABLE_SETTING_HOSTNAME',
      ],
      ...[
        'HARBOR_*',
        'K8S_NODENAME',
        'DEPLOY_MODE',
        '*_SVC_IP',
        'INSTALL_SOURCE',
        'LOCAL_DNS_CACHE',
        'SANDBOX_IMAGE',
        'busybox_ver',
        'dns_install',
        'local_path_*',
        'nfs_*',
      ],
    ].map((name) => [name, notNeeded]),
  ),
};
