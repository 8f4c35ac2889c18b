/** A ClusterSpec → the data of a cluster file with the same meaning and every setting. */

import { isDeepStrictEqual } from 'node:util';
import type { ClusterSpec, PodNetwork, RegistryOptions } from '../model/cluster-spec.ts';
import type { Host, PasswordSource, Ssh } from '../model/host.ts';
import type { Login } from '../model/host-extras.ts';

/** `shared`: the SSH settings that hosts do not repeat; every host must have these keys. */
export function clusterFileData(spec: ClusterSpec, shared: Partial<Ssh> = commonSsh(spec.hosts)) {
  const { endpoint, network } = spec;
  return {
    apiVersion: 'trivet.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: spec.name },
    spec: {
      kubernetes: kubernetes(spec),
      bundle: bundle(spec),
      containerd: spec.containerd,
      programs: spec.programs,
      directories: spec.directories,
      registries: optional((spec.registryOptions ?? []).map(registry)),
      ...(spec.proxy && { proxy: { ...spec.proxy, login: loginToFile(spec.proxy.login) } }),
      ...(spec.files && { files: spec.files }),
      ...(spec.hooks && { hooks: spec.hooks }),
      lab: spec.lab,
      ssh: sshToFile(shared),
      hosts: spec.hosts.map((host) => hostToFile(host, shared)),
      controlPlaneEndpoint: {
        domain: endpoint.domain,
        // A load balancer may have only a name.
        address: /^[\d.]+$/.test(endpoint.address) ? endpoint.address : undefined,
        port: endpoint.port,
        extraSANs: optional(endpoint.extraSans),
      },
      scheme: spec.schemeOptions,
      etcd: etcd(spec.etcdOptions),
      profile: spec.profile,
      ...(spec.nodeFailover && { nodeFailover: spec.nodeFailover }),
      ...(spec.fencing && { fencing: spec.fencing }),
      ...(spec.replicatedData && { replicatedData: spec.replicatedData }),
      ...(spec.controlPlaneFirst !== undefined && { controlPlaneFirst: spec.controlPlaneFirst }),
      ...(spec.repair !== undefined && { repair: spec.repair }),
      ...(spec.reservedMemory && { reservedMemory: spec.reservedMemory }),
      ...(spec.security && !spec.keepsLevel && { security: spec.security }),
      ...(spec.oidc && { oidc: spec.oidc }),
      ...(spec.access && { access: spec.access }),
      certificates: spec.certificates,
      dns: spec.dns,
      backup: backup(spec.backup),
      network: {
        podSubnet: network.podSubnet,
        serviceSubnet: network.serviceSubnet,
        dnsDomain: network.dnsDomain,
        cni: cni(network.podNetwork),
        ...(network.tunnel === undefined ? {} : { tunnel: network.tunnel }),
        ...(network.tunnelPort && { tunnelPort: network.tunnelPort }),
      },
      drill: { budgets: spec.drillBudgets },
      addons: spec.addons,
    },
  };
}

function cni(network: PodNetwork): string | object {
  if (network.kind === 'addon') return { addon: network.name };
  return network.kind === 'manifest' ? { manifest: network.path } : network.kind;
}

function kubernetes(spec: ClusterSpec) {
  const { version, ignorePreflightErrors, kubeadm, files } = spec.kubernetes;
  const sections = {
    clusterConfiguration: optional(kubeadm.cluster),
    initConfiguration: optional(kubeadm.init),
    joinConfiguration: optional(kubeadm.join),
    kubeletConfiguration: optional(kubeadm.kubelet),
    kubeProxyConfiguration: optional(kubeadm.kubeProxy),
  };
  const any = Object.values(sections).some((value) => value !== undefined);
  return { version, ignorePreflightErrors: optional(ignorePreflightErrors), kubeadm: any ? sections : undefined, files: optional(files) };
}

function bundle({ bundle: path, bundleTrust }: ClusterSpec) {
  if (path === undefined || bundleTrust === undefined) return path;
  const { digest, publicKey } = bundleTrust;
  return { path, digest: digest === undefined ? undefined : `sha256:${digest}`, publicKey };
}

function registry({ host, mirror, login, caFile }: RegistryOptions) {
  return { host, mirror, login: loginToFile(login), caFile };
}

function loginToFile(login: Login | undefined): object | undefined {
  return login && { username: login.username, password: passwordToFile(login.password) };
}

function backup({ everyHours, copies, storage, ...rest }: ClusterSpec['backup']) {
  return { every: everyHours === undefined ? 'never' : `${everyHours}h`, ...rest, copies: storage ? { ...storage, ...copies } : copies };
}

function etcd(options: ClusterSpec['etcdOptions']) {
  const { kind, ...rest } = options;
  const topology = kind === 'stacked' ? 'stacked' : 'external';
  return Object.keys(rest).length === 0 ? topology : { topology, ...rest };
}

function hostToFile(host: Host, shared: Partial<Ssh>) {
  const usual = new Map<string, unknown>(Object.entries(sshToFile(shared)));
  const own = Object.entries(sshToFile(host.ssh)).filter(
    ([key, value]) => value !== undefined && !isDeepStrictEqual(usual.get(key), value),
  );
  return {
    name: host.name,
    address: host.address,
    internalAddress: host.internalAddress === host.address ? undefined : host.internalAddress,
    roles: host.roles,
    interface: host.interface,
    adopted: host.adopted,
    ssh: optional(Object.fromEntries(own)),
    labels: optional(host.labels),
    taints: optional(host.taints),
  };
}

/** The settings that all hosts share. A key that one of them lacks is not among them, since a host cannot unset it. */
function commonSsh(hosts: readonly Host[]): Partial<Ssh> {
  const [first, ...rest] = hosts.map((host) => host.ssh);
  if (first === undefined) return {};
  const shared = Object.entries(first).filter(([key, value]) =>
    rest.every((ssh) => isDeepStrictEqual(Object.entries(ssh).find(([other]) => other === key)?.[1], value)),
  );
  return Object.fromEntries(shared);
}

/** The most common value of each setting, for a short file. A key that one of the hosts lacks is not among them either. */
export function usualSsh(hosts: readonly Host[]): Partial<Ssh> {
  const all = hosts.flatMap((host) => Object.entries(host.ssh));
  const usual = Array.from(Map.groupBy(all, ([key]) => key)).flatMap(([key, entries]) => {
    if (entries.some(([, value]) => value === undefined)) return [];
    const groups = Array.from(Map.groupBy(entries, ([, value]) => JSON.stringify(value)).values());
    return groups
      .toSorted((a, b) => b.length - a.length)
      .slice(0, 1)
      .map(([entry]) => [key, entry?.[1]]);
  });
  return Object.fromEntries(usual);
}

function sshToFile(ssh: Partial<Ssh>) {
  return {
    user: ssh.user,
    port: ssh.port,
    keyFile: ssh.keyFile,
    knownHosts: ssh.knownHosts,
    password: ssh.password === undefined ? undefined : passwordToFile(ssh.password),
  };
}

function passwordToFile(password: PasswordSource) {
  if (password.kind === 'environment') return { env: password.variable };
  return password.kind === 'file' ? { file: password.path } : { prompt: true };
}

/** undefined for what is empty, so that the key is left out. */
function optional<T extends object>(value: T): T | undefined {
  return Object.keys(value).length === 0 ? undefined : value;
}
