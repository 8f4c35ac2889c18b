/** Edits the hosts in the text of a cluster file. Comments, order and layout of everything else stay as they are. */

import { isCollection, isMap, isNode, isScalar, isSeq, type Node, stringify, type YAMLSeq } from 'yaml';
import { yamlStyle } from '../model/yaml-style.ts';
import { clusterDocument } from './read-yaml.ts';

export interface HostAddress {
  readonly name: string;
  readonly address: string;
}

/** Removes the lines of hosts. undefined: the file is written in a way that a program cannot edit safely. Unknown names are ignored. */
export function withoutHosts(text: string, names: readonly string[]): string | undefined {
  if (names.length === 0) return text;
  const hosts = hostsOf(text);
  const unwanted = new Set<unknown>(names);
  const items = hosts?.items.filter((item) => unwanted.has(nameOf(item))) ?? [];
  if (hosts === undefined || (items.length > 0 && items.length === hosts.items.length)) return undefined;
  let edited = text;
  // From the end, so that the places of the others stay the same.
  for (const item of items.toReversed()) {
    const lines = isMap(item) ? linesOf(text, item) : undefined;
    if (lines === undefined) return undefined;
    edited = edited.slice(0, lines.start) + edited.slice(lines.end);
  }
  return edited;
}

/** Gives a host another name and address. `internalAddress` is removed, as it belonged to the former host. */
export function withReplacedHost(text: string, name: string, other: HostAddress): string | undefined {
  const item = hostsOf(text)?.items.find((candidate) => nameOf(candidate) === name);
  if (!isMap(item) || item.has('internalAddress')) return undefined;
  const places = (['name', 'address'] as const).flatMap((key) => {
    const value = item.get(key, true);
    return isScalar(value) && value.range ? [{ start: value.range[0], end: value.range[1], value: scalar(other[key]) }] : [];
  });
  if (places.length !== 2) return undefined;
  const replaced = places
    .toSorted((one, two) => two.start - one.start)
    .reduce((edited, { start, end, value }) => edited.slice(0, start) + value + edited.slice(end), text);
  return withoutAdopted(replaced, other.name);
}

/** Changes the address between the hosts, and the one for SSH if they are the same. undefined: as for withoutHosts(). */
export function withAddress(text: string, name: string, address: string): string | undefined {
  const item = hostsOf(text)?.items.find((candidate) => nameOf(candidate) === name);
  if (!isMap(item)) return undefined;
  const former = item.get('internalAddress') ?? item.get('address');
  const places = (['address', 'internalAddress'] as const).flatMap((key) => {
    const value = item.get(key, true);
    return isScalar(value) && value.value === former && value.range ? [{ start: value.range[0], end: value.range[1] }] : [];
  });
  if (places.length === 0) return undefined;
  return places
    .toSorted((one, two) => two.start - one.start)
    .reduce((edited, { start, end }) => edited.slice(0, start) + address + edited.slice(end), text);
}

/** Removes the mark of an adopted host: from now on, trivet sets it up. */
export function withoutAdopted(text: string, name: string): string | undefined {
  const item = hostsOf(text)?.items.find((candidate) => nameOf(candidate) === name);
  if (!isMap(item)) return undefined;
  if (!item.has('adopted')) return text;
  const index = item.items.findIndex(({ key }) => isScalar(key) && key.value === 'adopted');
  const [before, mark] = [item.items[index - 1]?.value, item.items[index]?.value];
  if (!(isScalar(before) || isCollection(before)) || !isScalar(mark)) return undefined;
  return text.slice(0, endOf(before)) + text.slice(endOf(mark));
}

/** Adds a copy of a host with another name and address below it, with the same roles, labels and SSH settings. */
export function withCopiedHost(text: string, name: string, other: HostAddress): string | undefined {
  const item = hostsOf(text)?.items.find((candidate) => nameOf(candidate) === name);
  const lines = isMap(item) ? linesOf(text, item) : undefined;
  const replaced = withReplacedHost(text, name, other);
  if (lines === undefined || replaced === undefined) return undefined;
  const before = text.slice(0, lines.end);
  const copy = replaced.slice(lines.start, lines.end + replaced.length - text.length);
  return `${before}${before.endsWith('\n') ? '' : '\n'}${copy}${text.slice(lines.end)}`;
}

export interface NewHost extends HostAddress {
  readonly role: 'master' | 'worker' | 'lb';
  readonly internalAddress?: string;
  /** Of its SSH server, if it is not that of the other hosts. */
  readonly port?: number;
  /** The same for the SSH user. */
  readonly user?: string;
}

/** Adds hosts after the last one, in short form. */
export function withNewHosts(text: string, hosts: readonly NewHost[]): string | undefined {
  const last = hostsOf(text)?.items.at(-1);
  const lines = isMap(last) ? linesOf(text, last) : undefined;
  if (lines === undefined) return undefined;
  const before = text.slice(0, lines.end);
  const added = hosts
    .map(({ name, address, internalAddress = address, role, port, user }) => {
      const internal = internalAddress === address ? '' : `, internalAddress: ${internalAddress}`;
      const login = [...(user === undefined ? [] : [`user: ${scalar(user)}`]), ...(port === undefined ? [] : [`port: ${port}`])];
      const ssh = login.length === 0 ? '' : `, ssh: { ${login.join(', ')} }`;
      return `${lines.indent}- { name: ${scalar(name)}, address: ${address}${internal}, roles: [${role}]${ssh} }\n`;
    })
    .join('');
  return `${before}${before.endsWith('\n') ? '' : '\n'}${added}${text.slice(lines.end)}`;
}

/** With quotes where a flow map needs them. */
function scalar(text: string): string {
  return /^[\w.-]+$/.test(text) ? stringify(text, yamlStyle).trimEnd() : JSON.stringify(text);
}

function hostsOf(text: string): YAMLSeq | undefined {
  const document = clusterDocument(text);
  const hosts = document.errors.length > 0 ? undefined : document.getIn(['spec', 'hosts'], true);
  return isSeq(hosts) && hosts.flow !== true ? hosts : undefined;
}

function nameOf(item: unknown): unknown {
  return isMap(item) ? item.get('name') : undefined;
}

/** The complete lines of a list item; undefined if it does not begin on the line of its dash. */
function linesOf(text: string, item: Node): { readonly start: number; readonly end: number; readonly indent: string } | undefined {
  const begin = item.range?.[0];
  if (begin === undefined) return undefined;
  const start = text.lastIndexOf('\n', begin - 1) + 1;
  const [, indent] = /^([ ]*)-[ ]+$/.exec(text.slice(start, begin)) ?? [];
  const newline = text.indexOf('\n', endOf(item));
  return indent === undefined ? undefined : { start, end: newline === -1 ? text.length : newline + 1, indent };
}

/** The offset after the last value: the range of a block includes comments that may belong to the next item. */
export function endOf(node: Node): number {
  // The range of a text after | or > includes its last line break.
  if (isScalar(node) && node.type?.startsWith('BLOCK')) return (node.range?.[1] ?? 1) - 1;
  if (!isCollection(node) || node.flow === true) return node.range?.[1] ?? 0;
  const last = node.items.at(-1);
  const value = isMap(node) && last !== undefined && typeof last === 'object' && last !== null && 'value' in last ? last.value : last;
  return isNode(value) ? endOf(value) : (node.range?.[1] ?? 0);
}
