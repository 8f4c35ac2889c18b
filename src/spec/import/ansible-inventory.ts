/**
 * Ansible's inventories, in INI and YAML, with group_vars and host_vars: the hosts of each group, and the variables of each host.
 * https://docs.ansible.com/ansible/latest/inventory_guide/intro_inventory.html
 */

import { Failure } from '../../model/failure.ts';
import { isRecord, listOf } from '../../model/json.ts';
import { record } from '../record.ts';
import { type Group, readGroups, type Variables } from './ansible-groups.ts';
import type { ParsedFile, Source, SourceFile } from './foreign-cluster.ts';
import { isVault, parseFile } from './parse-file.ts';
import { textOf } from './settings.ts';

export interface Inventory {
  /** The hosts of a group and of its children, in the file's order. */
  readonly hostsOf: (...groups: readonly string[]) => readonly string[];
  readonly groups: readonly string[];
  /** All variables that apply to a host. References such as {{ other }} are replaced where that is possible. */
  readonly variablesOf: (host: string) => Variables;
  /** Files that are encrypted as a whole, and lines that are not understood. */
  readonly problems: readonly string[];
  /** Those of the variables in `read` that have lost a value for this host, because only Ansible can compute it. */
  readonly computedOf: (host: string) => readonly string[];
}

export interface InventoryOptions {
  /** Variables whose values reach the new file. */
  readonly read?: ReadonlySet<string>;
  /** Variables that win over all others, as `ansible-playbook -e` does. */
  readonly extra?: Variables;
  /** Groups that the tool defines itself, with their children. */
  readonly groups?: Readonly<Record<string, readonly string[]>>;
}

/** Throws CLUSTER_FILE if a file with variables is not valid YAML. */
export function readInventory(
  main: ParsedFile,
  source: Source,
  { read = new Set(), extra = {}, groups: implied = {} }: InventoryOptions = {},
): Inventory {
  const problems: string[] = [];
  const groups = readGroups(main, problems, Object.keys(implied));
  for (const [name, children] of Object.entries(implied)) {
    const group: Group = groups.get(name) ?? { hosts: new Map(), children: new Set(), variables: {} };
    for (const child of children) if (groups.has(child)) group.children.add(child);
    groups.set(name, group);
  }
  const depths = depthsOf(groups);
  const all = new Set(Array.from(groups.values()).flatMap(({ hosts }) => Array.from(hosts.keys())));
  const owners = new Set([
    ...['all', ...groups.keys()].map((name) => `group_vars/${name}`),
    ...Array.from(all, (host) => `host_vars/${host}`),
  ]);
  const usable = source.files.filter(({ path }) => isVariableFile(path)).toSorted((a, b) => (a.path < b.path ? -1 : 1));
  const files = new Map(Array.from(owners, (owner) => [owner, variablesAt(owner, usable, problems)]));
  const priority = (name: string) => Number(groups.get(name)?.variables.ansible_group_priority ?? 1);

  const hostsOf = (...names: readonly string[]) => {
    const found = new Set<string>();
    const seen = new Set<string>();
    const visit = (name: string) => {
      if (seen.has(name)) return;
      seen.add(name);
      const { hosts, children } = groups.get(name) ?? { hosts: new Map(), children: new Set<string>() };
      for (const host of hosts.keys()) found.add(host);
      for (const child of children) visit(child);
    };
    if (names.includes('all')) return Array.from(all);
    for (const name of names) visit(name);
    return Array.from(found);
  };
  const members = new Map(Array.from(groups.keys(), (name) => [name, new Set(hostsOf(name))]));

  const givenOf = (host: string): Variables => {
    const own = Array.from(groups.keys()).filter((name) => name !== 'all' && members.get(name)?.has(host) === true);
    const ordered = [
      'all',
      ...own.toSorted((a, b) => (depths.get(a) ?? 0) - (depths.get(b) ?? 0) || priority(a) - priority(b) || (a < b ? -1 : 1)),
    ];
    const sources = [
      ...ordered.map((name) => groups.get(name)?.variables),
      ...ordered.map((name) => files.get(`group_vars/${name}`)),
      ...Array.from(groups.values(), ({ hosts }) => hosts.get(host)),
      files.get(`host_vars/${host}`),
      extra,
    ];
    return Object.fromEntries(sources.flatMap((variables) => Object.entries(variables ?? {})));
  };
  const known = new Map<string, ReturnType<typeof withoutComputed>>();
  const of = (host: string) => {
    const found = known.get(host) ?? withoutComputed(expanded(givenOf(host), host), read);
    known.set(host, found);
    return found;
  };
  return {
    hostsOf,
    groups: Array.from(groups.keys()),
    variablesOf: (host) => of(host).variables,
    computedOf: (host) => of(host).computed,
    problems,
  };
}

/** How far each group is from the top: the variables of a child win. */
function depthsOf(groups: ReadonlyMap<string, Group>): ReadonlyMap<string, number> {
  const depths = new Map<string, number>();
  const visit = (name: string, depth: number) => {
    if (depth > groups.size || (depths.get(name) ?? -1) >= depth) return;
    depths.set(name, depth);
    for (const child of groups.get(name)?.children ?? []) visit(child, depth + 1);
  };
  for (const name of groups.keys()) visit(name, name === 'all' ? 0 : 1);
  return depths;
}

/** Ansible skips hidden files, backups and, in the folder of a group or host, other extensions (DataLoader.find_vars_files). */
export function isVariableFile(path: string): boolean {
  return /^(group|host)_vars\/[^./][^/]*((\/[^./]+)*\/([^./]+|[^./][^/]*\.(ya?ml|json)))?$/.test(path) && !/~(\/|$)/.test(path);
}

/** `group_vars/all` → its variables. Ansible reads only the first of all, all.yml, all.yaml and all.json. */
function variablesAt(owner: string, files: readonly SourceFile[], problems: string[]): Variables {
  const [first = [], ...others] = ['', '.yml', '.yaml', '.json']
    .map((extension) => files.filter(({ path }) => `${path}/`.startsWith(`${owner}${extension}/`)))
    .filter((found) => found.length > 0);
  problems.push(...others.flat().map(({ path }) => `${path} is not read: Ansible reads ${first[0]?.path} instead`));
  return Object.fromEntries(first.flatMap((file) => Object.entries(readVariables(file, problems))));
}

/** A file with variables. Throws CLUSTER_FILE if it is not valid YAML. */
export function readVariables(file: SourceFile, problems: string[]): Variables {
  if (isVault(file)) {
    problems.push(`${file.path} is encrypted with ansible-vault: its settings are missing here`);
    return {};
  }
  const { documents, problems: findings, repeated } = parseFile(file);
  problems.push(...repeated);
  if (findings.length === 0) return record(documents[0]);
  throw new Failure('CLUSTER_FILE', `${file.path} cannot be read`, { remedy: 'correct the file, and run the command again', findings });
}

/** Replaces `{{ name }}`. Other expressions stay: only Ansible can compute them. */
function expanded(variables: Variables, host: string): Variables {
  const known = new Map<string, unknown>([['inventory_hostname', host]]);
  let depth = 0;
  const lookUp = (name: string): unknown => {
    if (known.has(name)) return known.get(name);
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    // Also ends references in a circle.
    known.set(name, value);
    depth += 1;
    const replaced = depth > 50 ? value : replaceAll(value, 0);
    depth -= 1;
    known.set(name, replaced);
    return replaced;
  };
  const replaceAll = (value: unknown, level: number): unknown => {
    if (typeof value === 'string') return value.includes('{{') ? replace(value) : value;
    if (typeof value !== 'object' || value === null || level > 5) return value;
    if (Array.isArray(value)) return value.map((item) => replaceAll(item, level + 1));
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, replaceAll(inner, level + 1)]));
  };
  const replace = (text: string): unknown => {
    const [, whole = ''] = /^\{\{\s*(\w+)\s*\}\}$/.exec(text.trim()) ?? [];
    if (whole !== '') return lookUp(whole) ?? text;
    return text.replaceAll(/\{\{\s*(\w+)\s*\}\}/g, (reference, name: string) => {
      const value = textOf(lookUp(name)) ?? reference;
      return value.length > 1000 ? reference : value;
    });
  };
  return Object.fromEntries(Object.keys(variables).map((name) => [name, lookUp(name)]));
}

/** Removes expressions and encrypted values from the variables in `read`. Passwords stay: only their presence matters. */
function withoutComputed(
  all: Variables,
  read: ReadonlySet<string>,
): { readonly variables: Variables; readonly computed: readonly string[] } {
  const isComputed = (value: unknown) => typeof value === 'string' && /\{[{%]|\$ANSIBLE_VAULT/.test(value);
  const computed = Object.keys(all).filter(
    (name) =>
      read.has(name) &&
      !/_pass(word)?$/.test(name) &&
      [all[name], ...listOf(all[name]), ...Object.values(record(all[name]))].some(isComputed),
  );
  const rest = (value: unknown) => {
    if (Array.isArray(value)) return value.filter((item) => !isComputed(item));
    return isRecord(value) ? Object.fromEntries(Object.entries(value).filter(([, inner]) => !isComputed(inner))) : undefined;
  };
  return { variables: { ...all, ...Object.fromEntries(computed.map((name) => [name, rest(all[name])])) }, computed };
}
