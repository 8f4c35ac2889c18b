/** What Ansible's own variables say about a host: how to connect to it, and which settings have no counterpart. */

import type { Role } from '../../model/host.ts';
import { Secret } from '../../model/secret.ts';
import type { Variables } from './ansible-groups.ts';
import type { Inventory } from './ansible-inventory.ts';
import type { ForeignHost, ForeignSsh, Note, OwnKey } from './foreign-cluster.ts';
import { explain, type Hints, isEmpty, isOff, isTrue, notNeeded, portOf, textOf } from './settings.ts';
import { taintOf } from './taint-text.ts';

/** The first of several names of a variable that has a value, as text. */
export function variable(variables: Variables, ...names: readonly string[]): string | undefined {
  for (const name of names) {
    const text = Object.hasOwn(variables, name) ? textOf(variables[name]) : undefined;
    if (text !== undefined) return text;
  }
  return undefined;
}

const passwordNames = ['ansible_password', 'ansible_ssh_pass', 'ansible_ssh_password'];
const sudoPasswordNames = ['ansible_become_password', 'ansible_become_pass', 'ansible_sudo_pass', 'ansible_sudo_password'];

export function ansibleSsh(variables: Variables): ForeignSsh {
  const password = variable(variables, ...passwordNames, ...sudoPasswordNames);
  return {
    user: variable(variables, 'ansible_user', 'ansible_ssh_user'),
    port: portOf(variable(variables, 'ansible_port', 'ansible_ssh_port')),
    keyFile: variable(variables, 'ansible_ssh_private_key_file', 'ansible_private_key_file'),
    password: password === undefined ? undefined : new Secret(password),
  };
}

/** Variables that ansibleSsh reads. */
export const ansibleVariables: readonly string[] = [
  ...['ansible_host', 'ansible_ssh_host', 'ansible_user', 'ansible_ssh_user', 'ansible_port', 'ansible_ssh_port'],
  ...['ansible_ssh_private_key_file', 'ansible_private_key_file', ...passwordNames, ...sudoPasswordNames],
];

const proxy = 'trivet connects with OpenSSH: write a ProxyJump for these hosts into ~/.ssh/config';
export const ansibleHints: Hints = {
  ansible_ssh_common_args: proxy,
  ansible_ssh_extra_args: proxy,
  ansible_connection: 'trivet always connects by SSH, also to the computer it runs on',
  ansible_become_method: 'trivet logs in as root, or uses sudo',
  'ansible_*': notNeeded,
};

/** Settings that trivet would read if they did not contain an expression. */
export function computedNotes({ computedOf }: Inventory, hosts: readonly string[]): readonly Note[] {
  const settings = Array.from(new Set(hosts.flatMap(computedOf)));
  return settings.length === 0 ? [] : [{ settings, text: 'only Ansible can compute the value: set it in this file by hand' }];
}

/** Hosts outside the groups that the tool's reader knows. */
export function otherHostNotes({ hostsOf }: Inventory, known: readonly string[]): readonly Note[] {
  const used = new Set(hostsOf(...known));
  const others = hostsOf('all').filter((host) => !used.has(host) && host !== 'localhost');
  return others.length === 0 ? [] : [{ settings: others, text: 'left out: in no group of control-plane nodes, workers or etcd' }];
}

export const registryHint =
  'name mirrors, logins and CA certificates in spec.registries; for a registry without TLS, a mirror with http://';

/** Both passwords of a host, if they differ: trivet has one for SSH and sudo. */
export function passwordNotes(inventory: Inventory, hosts: readonly string[]): readonly Note[] {
  const differ = hosts.filter((host) => {
    const variables = inventory.variablesOf(host);
    const [login, sudo] = [variable(variables, ...passwordNames), variable(variables, ...sudoPasswordNames)];
    return login !== undefined && sudo !== undefined && login !== sudo;
  });
  const text = `trivet uses one password for SSH and sudo, and they differ on ${differ.join(', ')}: log in with a key, and give trivet the sudo password`;
  return differ.length === 0 ? [] : [{ settings: ['ansible_become_password'], text }];
}

/** The roles of a host by the groups that it is in. */
export function rolesByGroup(inventory: Inventory, groups: readonly (readonly [Role, readonly string[]])[]) {
  const found = new Map<string, Role[]>();
  for (const [role, names] of groups) {
    for (const host of inventory.hostsOf(...names)) found.set(host, [...(found.get(host) ?? []), role]);
  }
  return found;
}

/** With the same hosts in both groups, etcd is stacked. Otherwise its members keep the role etcd. */
export function withEtcd(hosts: readonly ForeignHost[]): { readonly hosts: readonly ForeignHost[]; readonly etcd: 'external' | undefined } {
  const members = hosts.filter(({ roles }) => roles.includes('etcd'));
  const isStacked = members.length === 0 || hosts.every(({ roles }) => roles.includes('etcd') === roles.includes('master'));
  if (!isStacked) return { hosts, etcd: 'external' };
  return { hosts: hosts.map((host) => ({ ...host, roles: host.roles.filter((role) => role !== 'etcd') })), etcd: undefined };
}

export interface UnreadOptions {
  /** Variables that have been carried over. */
  readonly read: ReadonlySet<string>;
  /** Default values, which the user did not set. Where the default is 'true', switching it off gets a note. */
  readonly usual: Readonly<Record<string, string>>;
  /** Prefixes of names. metallb_enabled or prom_install decides whether the other settings of the application matter. */
  readonly applications: readonly string[];
}

/** Returns notes on the unread variables, without those that are empty or switched off. */
export function unreadNotes(
  inventory: Inventory,
  hosts: readonly string[],
  options: UnreadOptions,
  hints: Hints,
  ownKeys: readonly OwnKey[],
): readonly Note[] {
  const { usual, applications } = options;
  const read = new Set([...options.read, ...ownKeys.flatMap(({ settings }) => settings)]);
  const installed = new Set<string>();
  const left = new Set<string>();
  for (const host of hosts) {
    const variables = inventory.variablesOf(host);
    for (const [name, value] of Object.entries(variables)) {
      if (read.has(name) || isEmpty(value) || (Object.hasOwn(usual, name) && usual[name] === String(value))) continue;
      if (usual[name] === 'true' ? isTrue(value) : isOff(value)) continue;
      const application = applications.find((each) => name.startsWith(`${each}_`));
      if (application === undefined) left.add(name);
      else if (isTrue(variables[`${application}_enabled`]) || isTrue(variables[`${application}_install`])) installed.add(application);
    }
  }
  const text = 'add it to spec.addons, by name or as a chart: trivet explain spec.addons';
  return [...(installed.size === 0 ? [] : [{ settings: Array.from(installed), text }]), ...explain(Array.from(left), hints)];
}

/** `inventory/prod/hosts.yaml` → prod, the usual name of such a folder for a cluster. Not the names that every copy has. */
export function folderName(folder: string): string | undefined {
  return ['', '.', 'inventory', 'inventories', 'sample', 'local', 'ansible', 'example', 'etc'].includes(folder) ? undefined : folder;
}

/** Lists in which something is not `key=value:Effect`. */
export function taintNotes(hosts: readonly string[], taintsOf: (host: string) => readonly unknown[]): readonly Note[] {
  const wrong = hosts.filter((host) => taintsOf(host).some((taint) => taintOf(String(taint)) === undefined));
  return wrong.length === 0
    ? []
    : [{ settings: ['node_taints'], text: `not all taints of ${wrong.join(', ')} are KEY=VALUE:EFFECT: the others are left out` }];
}
