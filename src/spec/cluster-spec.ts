/** The cluster file's content → ClusterSpec: absolute paths, merged SSH settings, no short forms. */

import { isAbsolute, join, resolve } from 'node:path';
import { withPaths } from '../model/addon.ts';
import type { ClusterSpec, EtcdOptions, PodNetwork, RegistryOptions } from '../model/cluster-spec.ts';
import { readBudgetValue } from '../model/drill-budgets.ts';
import { Failure } from '../model/failure.ts';
import type { Host, PasswordSource, Ssh } from '../model/host.ts';
import { type Login, withExtrasPaths } from '../model/host-extras.ts';
import type { Scheme } from '../model/scheme.ts';
import { withStoragePaths } from '../model/storage.ts';
import { schemeOf } from '../schemes/schemes.ts';
import type { ClusterFile } from './cluster-schema.ts';
import { wholeSize } from './schema-values.ts';
import { serviceSubnetOf, toSchemeOptions } from './scheme-options.ts';

type FileHost = ClusterFile['spec']['hosts'][number];
type FileRegistry = ClusterFile['spec']['registries'][number];
type FileSsh = NonNullable<FileHost['ssh']>;
type FilePassword = NonNullable<FileSsh['password']>;

/** The user and the port for a host whose file names none, by its address. */
export type SshDefaults = (address: string) => Pick<Ssh, 'user' | 'port'>;

export interface PathContext {
  /** Relative paths start here: the cluster file's directory. */
  readonly directory: string;
  /** The value of ~. */
  readonly home: string;
  /** Default: root and 22. */
  readonly sshDefaults?: SshDefaults | undefined;
}

export function toClusterSpec(file: ClusterFile, context: PathContext): ClusterSpec {
  const { spec } = file;
  const path = (text: string) => absolutePath(text, context);
  const [allHosts, absentHosts] = byState(
    spec.hosts.map((host, index) => ({ state: host.state, index, host: toHost(host, spec.ssh ?? {}, path, context.sshDefaults) })),
  );
  const [addons, absentAddons] = byState((spec.addons ?? []).map((one) => (typeof one === 'string' ? { name: one } : one)));
  const [access, absentAccess] = byState((spec.access ?? []).map((one) => ({ ...one, name: one.name.normalize(), role: one.role ?? '' })));
  const hosts = allHosts.map(({ host }) => host);
  const absent = { hosts: absentHosts, addons: absentAddons.map(({ name }) => name), access: absentAccess.map(({ name }) => name) };
  const { kubeadm } = spec.kubernetes;
  const [proxy, ended] = [unlessNone(spec.proxy), endedSettings(spec)];
  const fencing = spec.fencing === 'watchdog' ? { watchdog: '/dev/watchdog' } : unlessNone(spec.fencing);
  const schemeOptions = toSchemeOptions(spec.scheme, spec.controlPlaneEndpoint.address !== undefined, spec.profile);
  if (schemeOptions === undefined) throw new Failure('INTERNAL', 'the schema accepted a scheme that cannot be read');
  const scheme = schemeOf(schemeOptions);
  return {
    name: file.metadata.name,
    hosts,
    kubernetes: {
      version: spec.kubernetes.version,
      ignorePreflightErrors: spec.kubernetes.ignorePreflightErrors,
      kubeadm: {
        cluster: kubeadm.clusterConfiguration,
        init: kubeadm.initConfiguration,
        join: kubeadm.joinConfiguration,
        kubelet: kubeadm.kubeletConfiguration,
        kubeProxy: kubeadm.kubeProxyConfiguration,
      },
      files: spec.kubernetes.files.map((file) => ({ path: file.path, source: path(file.source) })),
    },
    endpoint: {
      domain: spec.controlPlaneEndpoint.domain,
      address: spec.controlPlaneEndpoint.address ?? defaultAddress(scheme, hosts, spec.controlPlaneEndpoint.domain),
      port: spec.controlPlaneEndpoint.port ?? scheme.port.default,
      extraSans: spec.controlPlaneEndpoint.extraSANs,
    },
    schemeOptions,
    etcdOptions: toEtcd(spec.etcd, path),
    profile: spec.profile,
    ...(spec.nodeFailover && { nodeFailover: spec.nodeFailover }),
    ...(fencing && { fencing }),
    ...(spec.replicatedData && { replicatedData: spec.replicatedData }),
    ...(spec.controlPlaneFirst !== undefined && { controlPlaneFirst: spec.controlPlaneFirst }),
    ...(spec.repair !== undefined && { repair: spec.repair }),
    ...(spec.reservedMemory && { reservedMemory: wholeSize(spec.reservedMemory) }),
    ...(spec.security && { security: spec.security }),
    ...(spec.oidc && { oidc: spec.oidc }),
    certificates: spec.certificates,
    dns: spec.dns,
    backup: toBackup(spec.backup, path),
    network: {
      podSubnet: spec.network.podSubnet,
      serviceSubnet: spec.network.serviceSubnet ?? serviceSubnetOf(scheme),
      dnsDomain: spec.network.dnsDomain,
      podNetwork: toPodNetwork(spec.network.cni, path),
      ...(spec.network.tunnel === 'always' ? { tunnel: 'always' } : {}),
      ...(spec.network.tunnelPort && { tunnelPort: spec.network.tunnelPort }),
    },
    ...toBundle(spec.bundle, path),
    containerd: spec.containerd,
    programs: spec.programs,
    directories: spec.directories,
    ...(spec.registries.length === 0 ? {} : { registryOptions: spec.registries.map((registry) => toRegistry(registry, path)) }),
    ...(addons.length > 0 && { addons: addons.map((one) => withPaths(one, path)) }),
    ...(access.length > 0 && { access }),
    ...(Object.values(absent).some(({ length }) => length > 0) && { absent }),
    ...withExtrasPaths({ files: spec.files, proxy: proxy && { ...proxy, login: toLogin(proxy.login, path) } }, path),
    ...(ended.length > 0 && { ended }),
    ...(spec.hooks && { hooks: spec.hooks }),
    lab: spec.lab,
    drillBudgets: toBudgets(spec.drill.budgets),
  };
}

/** Returns the present entries and the absent ones. */
function byState<T extends { readonly state?: unknown }>(entries: readonly T[]): readonly [Omit<T, 'state'>[], Omit<T, 'state'>[]] {
  const those = (isAbsent: boolean) => entries.flatMap(({ state, ...entry }) => ((state === 'absent') === isAbsent ? [entry] : []));
  return [those(false), those(true)];
}

/** `~/x` from home, anything else from the file's directory. */
export function absolutePath(text: string, context: PathContext): string {
  if (text === '~' || text.startsWith('~/')) return join(context.home, text.slice(1));
  return isAbsolute(text) ? text : resolve(context.directory, text);
}

/**
 * A single control-plane node can be its own endpoint; with more of them an address is required. A load balancer of the user's may have only a
 * name, which DNS resolves.
 */
function defaultAddress({ address }: Scheme, hosts: readonly Host[], domain: string): string {
  if (address.kind === 'user') return domain;
  if (address.kind === 'every-node') return address.default;
  return hosts.find((host) => host.roles.includes('master'))?.internalAddress ?? '';
}

function toHost(host: FileHost, shared: FileSsh, path: (text: string) => string, sshDefaults: SshDefaults | undefined): Host {
  const ssh = { ...shared, ...host.ssh };
  const { user = 'root', port = 22 } = (ssh.user === undefined || ssh.port === undefined ? sshDefaults?.(host.address) : undefined) ?? {};
  return {
    name: host.name,
    address: host.address,
    internalAddress: host.internalAddress ?? host.address,
    roles: host.roles,
    ssh: { ...toSsh(ssh, path), user: ssh.user ?? user, port: ssh.port ?? port },
    labels: host.labels,
    taints: host.taints.map((taint) => ({ key: taint.key, value: taint.value, effect: taint.effect })),
    interface: host.interface,
    ...(host.adopted === true ? { adopted: true } : {}),
  };
}

function toSsh(ssh: FileSsh, path: (text: string) => string): Omit<Ssh, 'user' | 'port'> {
  return {
    keyFile: ssh.keyFile === undefined ? undefined : path(ssh.keyFile),
    password: ssh.password === undefined ? undefined : toPassword(ssh.password, path),
    knownHosts: ssh.knownHosts === undefined ? undefined : path(ssh.knownHosts),
  };
}

function toPassword(password: FilePassword, path: (text: string) => string): PasswordSource {
  return 'prompt' in password ? { kind: 'prompt' } : toStoredPassword(password, path);
}

function toStoredPassword(password: Exclude<FilePassword, { prompt: true }>, path: (text: string) => string) {
  if ('env' in password) return { kind: 'environment', variable: password.env } as const;
  return { kind: 'file', path: path(password.file) } as const;
}

function toLogin(login: Exclude<FileRegistry['login'], 'none'>, path: (text: string) => string): Login | undefined {
  return login && { username: login.username, password: toStoredPassword(login.password, path) };
}

function toBundle(bundle: ClusterFile['spec']['bundle'], path: (text: string) => string): Pick<ClusterSpec, 'bundle' | 'bundleTrust'> {
  if (bundle === undefined) return { bundle: undefined };
  if (typeof bundle === 'string') return { bundle: path(bundle) };
  const { digest, publicKey } = bundle;
  const trust = {
    ...(digest === undefined ? {} : { digest: digest.replace('sha256:', '') }),
    ...(publicKey === undefined ? {} : { publicKey }),
  };
  return { bundle: path(bundle.path), ...(Object.keys(trust).length === 0 ? {} : { bundleTrust: trust }) };
}

function unlessNone<T extends object>(value: T | 'none' | undefined): T | undefined {
  return value === 'none' ? undefined : value;
}

function endedSettings({ backup, proxy, fencing, registries }: ClusterFile['spec']): readonly string[] {
  const ofRegistries = registries.flatMap(({ host, login, caFile }) =>
    Object.entries({ [`${host} login`]: login, [`${host} caFile`]: caFile }),
  );
  const all = [...Object.entries({ copies: backup.copies, archive: backup.archive, proxy, fencing }), ...ofRegistries];
  return all.flatMap(([key, value]) => (value === 'none' || value === false ? [key] : []));
}

function toRegistry({ host, mirror, login, caFile }: FileRegistry, path: (text: string) => string): RegistryOptions {
  return {
    host,
    mirror: mirror?.replace(/\/$/, ''),
    login: toLogin(unlessNone(login), path),
    caFile: caFile === undefined || caFile === 'none' ? undefined : path(caFile),
  };
}

/** With endpoints it is the user's own etcd; validation ensures that its certificates are named. */
function toEtcd(etcd: ClusterFile['spec']['etcd'], path: (text: string) => string): EtcdOptions {
  if (typeof etcd === 'string') return { kind: etcd === 'stacked' ? 'stacked' : 'hosted' };
  const quota = etcd.quota === undefined ? {} : { quota: wholeSize(etcd.quota) };
  if (etcd.topology === 'stacked') return { kind: 'stacked', ...quota };
  const { endpoints, caFile = '', certFile = '', keyFile = '', onHosts } = etcd;
  if (endpoints === undefined) return { kind: 'hosted', ...quota };
  return {
    kind: 'foreign',
    endpoints,
    caFile: path(caFile),
    certFile: path(certFile),
    keyFile: path(keyFile),
    ...(onHosts === undefined ? {} : { onHosts }),
  };
}

function toBackup(
  { every, keep, keepDays, archive, copies }: ClusterFile['spec']['backup'],
  path: (text: string) => string,
): ClusterSpec['backup'] {
  const { directory, certificate, url, sealFile, credentialsFile } = unlessNone(copies) ?? {};
  return {
    everyHours: every === 'never' ? undefined : Number.parseInt(every, 10),
    keep,
    keepDays,
    copies: directory && certificate ? { directory, certificate } : undefined,
    ...(url && sealFile && { storage: withStoragePaths({ url, sealFile, credentialsFile }, path) }),
    ...(archive && { archive }),
  };
}

/** The schema accepts valid budgets only. */
function toBudgets(budgets: ClusterFile['spec']['drill']['budgets']): ClusterSpec['drillBudgets'] {
  return Object.fromEntries(
    Object.entries(budgets).flatMap(([name, value]) => {
      const limit = readBudgetValue(name, value);
      return limit === undefined ? [] : [[name, limit]];
    }),
  );
}

function toPodNetwork(cni: ClusterFile['spec']['network']['cni'], path: (text: string) => string): PodNetwork {
  if (typeof cni === 'string') return { kind: cni };
  return cni.addon === undefined ? { kind: 'manifest', path: path(cni.manifest ?? '') } : { kind: 'addon', name: cni.addon };
}
