/** Another tool's cluster → a ClusterSpec that trivet accepts, and notes on what is different in it. */

import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import { parseIpv4 } from '../../model/ipv4.ts';
import { isRecord } from '../../model/json.ts';
import { reveal } from '../../model/secret.ts';
import { everyScheme } from '../../schemes/schemes.ts';
import { defaultKubernetesVersion, knownVersions, minorOf, versionsOfMinor } from '../../versions/versions.ts';
import { record, valueAt } from '../record.ts';
import { labelPattern } from '../schema-values.ts';
import type { ForeignCluster, ForeignHost, ForeignSsh, Note } from './foreign-cluster.ts';
import { ownKeyNote, ownKeysData } from './own-keys.ts';
import { repaired } from './repair.ts';

/** What DNS and ~/.ssh/config say about a host name. */
export interface ResolvedName {
  /** IPv4. */
  readonly address: string;
  /** Settings in ~/.ssh/config for the name, but not for the address. */
  readonly ssh: Omit<ForeignSsh, 'password'>;
  /** Whether connections to the name, but not to the address, go through another host. */
  readonly jumps: boolean;
}

export interface CompleteOptions {
  /** Absolute: relative paths in the new file start here. */
  readonly directory: string;
  /** The value of ~. */
  readonly home: string;
  /** The host names that have an IPv4 address. */
  readonly names: ReadonlyMap<string, ResolvedName>;
  /** The absolute path of a private key, if it is on this computer. */
  readonly findKey: (path: string) => string | undefined;
}

export interface CompletedCluster {
  readonly spec: ClusterSpec;
  readonly notes: readonly Note[];
}

/** Throws CLUSTER_FILE if there are no hosts, or hosts without an address. `path`: the files, for messages. */
export function completeCluster(foreign: ForeignCluster, path: string, options: CompleteOptions): CompletedCluster {
  if (foreign.hosts.length === 0) {
    throw new Failure('CLUSTER_FILE', `${path} names no hosts`, { remedy: `name them: trivet init --from ${path} IP IP IP --worker IP` });
  }
  const notes: Note[] = [];
  const hosts = withWorkers(withNames(withAddresses(foreign, path, options, notes), notes), notes);
  const version = chooseVersion(foreign.version, notes);
  const passwords = passwordVariables(hosts, notes);
  if (foreign.usesOwnUser && hosts.some(({ ssh }) => ssh.user === undefined)) {
    notes.push({
      settings: ['the SSH user'],
      text: `not named for all hosts in ${path}, so trivet logs in as root there. For another one: trivet init --user NAME …`,
    });
  }
  const portless = hosts.filter(({ ssh }) => Number.isNaN(ssh.port)).map((host) => host.name);
  if (portless.length > 0) notes.push({ settings: [`the SSH port of ${portless.join(', ')}`], text: 'not a number: set ssh.port by hand' });
  const name = nameOf(foreign.name ?? '') ?? 'kubernetes';
  if (foreign.name !== undefined && foreign.name !== name) {
    notes.push({
      settings: [`${shown(foreign.name)} → ${name}`],
      text: 'names of clusters have lower-case letters, digits and - in trivet',
    });
  }
  const { ownKeys = [] } = foreign;
  const { etcd: quota, ...own } = ownKeysData(ownKeys);
  const topology = isRecord(foreign.etcd) ? foreign.etcd : { topology: foreign.etcd ?? 'stacked' };
  const data = {
    apiVersion: 'trivet.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name },
    spec: {
      ...own,
      kubernetes: { version, kubeadm: foreign.kubeadm },
      hosts: hosts.map((host) => hostData(host, passwords, options, notes)),
      controlPlaneEndpoint: {},
      scheme: foreign.scheme,
      etcd: quota === undefined ? foreign.etcd : { ...topology, ...record(quota) },
      network: networkOf(foreign, notes),
    },
  };
  const reached = endpointOf(foreign, hosts, options, notes);
  const result = repaired({ ...data, spec: { ...data.spec, ...reached } }, options);
  const all = [...notes, ...result.notes, ...ownKeys.map((key) => ownKeyNote(key, result.data)), ...foreign.notes];
  return {
    spec: result.spec,
    notes: all.filter(({ needs }) => needs === undefined || valueAt(['spec', needs], result.data) !== undefined),
  };
}

type NamedHost = ForeignHost & { readonly name: string };

function withAddresses(
  { hosts, notes: known }: ForeignCluster,
  path: string,
  { names }: CompleteOptions,
  notes: Note[],
): readonly ForeignHost[] {
  const ipv4 = (text: string | undefined) => (text === undefined || parseIpv4(text) !== undefined ? text : names.get(text)?.address);
  const found = hosts.map((host) => {
    const internal = ipv4(host.internalAddress);
    return { host, address: ipv4(host.address) ?? internal, internal };
  });
  const missing = found.flatMap(({ host, address }) => (address === undefined ? [host] : []));
  if (missing.length > 0) {
    throw new Failure('CLUSTER_FILE', `${missing.length === 1 ? '1 host has' : `${missing.length} hosts have`} no IPv4 address`, {
      remedy: `write the addresses into ${path}, or the names into DNS, /etc/hosts or ~/.ssh/config, and run the command again`,
      findings: [
        ...missing.map(({ name, address }) =>
          name === undefined || name === address ? shown(address) : `${shown(name)}: ${shown(address)}`,
        ),
        ...(known.some(({ settings }) => settings.includes('ansible_host')) ? ['only Ansible can compute ansible_host'] : []),
      ],
    });
  }
  const lost = hosts
    .flatMap(({ address, internalAddress }) => [address, internalAddress ?? address])
    .filter((text) => ipv4(text) === undefined);
  if (lost.length > 0)
    notes.push({ settings: Array.from(new Set(lost), shown), text: 'no IPv4 address, so trivet uses the other address of the host' });
  const jumping = found.filter(({ host }) => names.get(host.address)?.jumps === true).map(({ address }) => address ?? '');
  if (jumping.length > 0) {
    const text = `trivet connects to addresses: add ${jumping.join(' ')} to the Host lines with a ProxyJump or ProxyCommand`;
    notes.push({ settings: ['~/.ssh/config'], text });
  }
  return found.map(({ host, address = '', internal }) => {
    const own = Object.fromEntries(Object.entries(host.ssh).filter(([, value]) => value !== undefined));
    const ssh = { ...names.get(host.address)?.ssh, ...own };
    return { ...host, address, ssh, internalAddress: internal === address ? undefined : internal };
  });
}

/** As plain `trivet init` does. */
function withWorkers(hosts: readonly NamedHost[], notes: Note[]): readonly NamedHost[] {
  if (hosts.some(({ roles }) => roles.includes('worker'))) return hosts;
  notes.push({ settings: ['roles'], text: 'there is no worker, so the control-plane nodes run your pods too' });
  return hosts.map((host) => (host.roles.includes('master') ? { ...host, roles: [...host.roles, 'worker'] } : host));
}

/** The file's text, safe to print. */
function shown(text: string): string {
  return text.replaceAll(/\p{Cc}/gu, ' ').slice(0, 100);
}

/** Names of nodes are DNS labels, each used once. */
function withNames(hosts: readonly ForeignHost[], notes: Note[]): readonly NamedHost[] {
  const short = hosts.map(({ name }) => (name === undefined ? undefined : nameOf(name.split('.')[0] ?? '')));
  const counts = Map.groupBy(short, (name) => name);
  // node1.a.example and node1.b.example
  const wanted = hosts.map(({ name = '' }, index) => ((counts.get(short[index])?.length ?? 0) > 1 ? nameOf(name) : short[index]));
  const used = new Set<string | undefined>([undefined]);
  const taken = new Set(wanted);
  const numbers = new Map<string, number>();
  const numbered = (letter: string): string => {
    const number = (numbers.get(letter) ?? 0) + 1;
    numbers.set(letter, number);
    return taken.has(`${letter}${number}`) ? numbered(letter) : `${letter}${number}`;
  };
  const named = hosts.map((host, index): NamedHost => {
    const letter = host.roles.includes('master') ? 'm' : host.roles.includes('worker') ? 'w' : host.roles.includes('lb') ? 'l' : 'e';
    const own = wanted[index];
    const name = own === undefined || used.has(own) ? numbered(letter) : own;
    // The second control-plane node is m2, also if the first has a name.
    if (index === 0 && name === own) numbers.set(letter, 1);
    used.add(name);
    return { ...host, name };
  });
  const renamed = named.flatMap(({ name }, index) => {
    const before = hosts[index]?.name;
    return before === undefined || before === name ? [] : [`${shown(before)} → ${name}`];
  });
  if (renamed.length > 0) notes.push({ settings: renamed, text: 'names of hosts have lower-case letters, digits and - in trivet' });
  return named;
}

/** undefined if nothing usable is left. */
function nameOf(text: string): string | undefined {
  const plain = text.normalize('NFKD').replaceAll(/\p{M}/gu, '');
  const name = plain.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-').replaceAll(/^-+|-+$/g, '').slice(0, 63).replace(/-+$/, ''); // biome-ignore format: one idea
  return labelPattern.test(name) ? name : undefined;
}

/** trivet builds the newest patch of each minor that it knows. */
function chooseVersion(given: string | undefined, notes: Note[]): string {
  const [plain] = /\d+\.\d+(\.\d+)?/.exec(given ?? '') ?? [];
  const known = plain === undefined ? undefined : versionsOfMinor(plain);
  const version = known?.kubernetes ?? defaultKubernetesVersion;
  if (given === undefined || version === `v${plain}`) return version;
  const minors = knownVersions.map(({ kubernetes }) => minorOf(kubernetes)).join(', ');
  const reason = known === undefined ? `trivet knows ${minors}` : `trivet has the newest patch of ${minorOf(version)}`;
  notes.push({ settings: [`Kubernetes ${shown(given)}`], text: `now ${version}, as ${reason}` });
  return version;
}

/** The variable for each password. Most clusters have one; hosts with another one get their own. */
function passwordVariables(hosts: readonly NamedHost[], notes: Note[]): ReadonlyMap<string, string> {
  const byPassword = Map.groupBy(
    hosts.filter(({ ssh }) => ssh.password !== undefined),
    ({ ssh }) => reveal(ssh.password ?? ''),
  );
  const groups = Array.from(byPassword.values()).toSorted((a, b) => b.length - a.length);
  const variables = groups.map((group, index) => {
    const [first] = group;
    const suffix = index === 0 || first === undefined ? '' : `_${first.name.toUpperCase().replaceAll('-', '_')}`;
    return { group, variable: `TRIVET_PASSWD${suffix}` };
  });
  for (const { group, variable } of variables) {
    const who = variables.length === 1 ? '' : ` of ${group.map(({ name }) => name).join(', ')}`;
    const text = `not stored here. Before trivet plan: read -rs ${variable} && export ${variable}`;
    notes.push({ settings: [`the SSH password${who}`], text });
  }
  return new Map(variables.flatMap(({ group, variable }) => group.map(({ name }) => [name, variable] as const)));
}

function hostData(host: NamedHost, passwords: ReadonlyMap<string, string>, options: CompleteOptions, notes: Note[]) {
  const { name, address, internalAddress, roles, labels, taints } = host;
  const variable = passwords.get(name);
  return {
    name,
    address,
    internalAddress,
    roles,
    interface: host.interface,
    ssh: { ...sshData(host.ssh, options, notes), password: variable === undefined ? undefined : { env: variable } },
    labels: labels === undefined || Object.keys(labels).length === 0 ? undefined : labels,
    taints: taints === undefined || taints.length === 0 ? undefined : taints,
  };
}

function sshData({ user, port, keyFile }: ForeignSsh, { findKey }: CompleteOptions, notes: Note[]) {
  const found = keyFile === undefined ? undefined : findKey(keyFile);
  const settings = [`the SSH key ${shown(keyFile ?? '')}`];
  if (keyFile !== undefined && found === undefined && !notes.some((note) => note.settings[0] === settings[0])) {
    notes.push({
      settings,
      text: 'not on this computer, so trivet uses the keys of OpenSSH and the SSH agent. To use another one, set ssh.keyFile',
    });
  }
  return { user, port: Number.isNaN(port) ? undefined : port, keyFile: found };
}

function networkOf({ network = {} }: ForeignCluster, notes: Note[]) {
  const subnet = (text: string | undefined, setting: string) => {
    const parts = text?.split(',').map((part) => part.trim()) ?? [];
    const first = parts.find((part) => !part.includes(':'));
    const others = parts.filter((part) => part !== first);
    if (others.length > 0)
      notes.push({ settings: [`${setting} ${shown(others.join(', '))}`], text: 'trivet supports one IPv4 subnet, not IPv6' });
    return first;
  };
  return {
    podSubnet: subnet(network.podSubnet, 'the pod subnet'),
    serviceSubnet: subnet(network.serviceSubnet, 'the service subnet'),
    dnsDomain: network.dnsDomain === undefined ? undefined : dnsName(network.dnsDomain),
  };
}

/** DNS ignores case and a final dot; Kubernetes accepts neither. */
function dnsName(text: string): string {
  return text.toLowerCase().replace(/\.$/, '');
}

/** The endpoint and its scheme. The address of a control-plane node is none: it would not survive the loss of that host. */
function endpointOf({ endpoint = {}, scheme }: ForeignCluster, hosts: readonly NamedHost[], { names }: CompleteOptions, notes: Note[]) {
  const given = endpoint.address;
  const address = given === undefined || parseIpv4(given) !== undefined ? given : names.get(given)?.address;
  const known = (text: string | undefined) => hosts.find((host) => [host.name, host.address, host.internalAddress].includes(text ?? ''));
  const isName = (text: string) => parseIpv4(text) === undefined && known(text) === undefined && !/^localhost$|:/.test(text);
  const name = [endpoint.domain, given].flatMap((text) => (text === undefined ? [] : [dnsName(text)])).find(isName);
  // trivet adds these to the certificates itself.
  const own = new Set([name ?? 'apiserver.cluster.local', address, 'localhost', '127.0.0.1']);
  const extraSANs = Array.from(new Set(endpoint.extraSANs?.map(dnsName))).filter((each) => !own.has(each) && known(each) === undefined);
  const data = { domain: name, port: endpoint.port, extraSANs };
  if (given === undefined) return { controlPlaneEndpoint: data, scheme };
  const settings = [`the endpoint ${shown(given)}`];
  const isLocal = everyScheme.some((one) => [one.name, one.variant].some((each) => each === scheme) && one.address.kind === 'every-node');
  const local = `every node gets a load balancer of its own (scheme ${isLocal ? scheme : 'local-care'})`;
  const instead = (text: string, port?: number) => {
    notes.push({ settings, text });
    return { controlPlaneEndpoint: { ...data, port }, scheme: isLocal ? scheme : undefined };
  };
  const owner = known(address ?? given);
  if (/^(127\.[\d.]+|0\.0\.0\.0|localhost|\[?::1\]?)$/.test(address ?? given)) {
    return instead(`a proxy on each node. Instead, ${local}, with its own address and port`);
  }
  if (owner !== undefined)
    return instead(`the address of ${owner.name}. Instead, ${local}, and the cluster survives the loss of that host`);
  if (address === undefined) {
    return instead(`no IPv4 address yet, so ${local}. For yours, set scheme: external and controlPlaneEndpoint.address`, endpoint.port);
  }
  if (everyScheme.some((one) => one.name === scheme && one.balancer === 'user')) {
    const text =
      'your load balancer (scheme external), which must forward to port 6443 of every control-plane node. If nothing has that address yet, delete the line scheme: then trivet keeps it on the control-plane nodes';
    notes.push({ settings, text, needs: 'scheme' });
  }
  return { controlPlaneEndpoint: { ...data, address }, scheme };
}
