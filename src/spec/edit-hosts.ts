/** Edits the hosts in the text of a cluster file. undefined: as for editSpec(), or there is no such host. */

import { inheritedBy } from '../model/host-extras.ts';
import { listOf } from '../model/json.ts';
import { editSpec, type SpecData } from './edit-spec.ts';
import { record } from './record.ts';

export interface HostAddress {
  readonly name: string;
  readonly address: string;
}

/** Unknown names are ignored. The last host is not removed. */
export function withoutHosts(text: string, names: readonly string[]): string | undefined {
  if (names.length === 0) return text;
  const unwanted = new Set<unknown>(names);
  return editSpec(text, (spec) => {
    const hosts = hostsOf(spec).filter(({ name }) => !unwanted.has(name));
    return hosts.length === 0 ? undefined : { ...spec, hosts };
  });
}

/** Gives a host another name and address, also in files and hooks. Not for one with an `internalAddress`, which is the former host's. */
export function withReplacedHost(text: string, name: string, other: HostAddress): string | undefined {
  return editHost(text, name, (host) => successor(host, other));
}

/** Changes the address between the hosts, and the one for SSH if they are the same. */
export function withAddress(text: string, name: string, address: string): string | undefined {
  return editHost(text, name, (host) => ({
    ...host,
    ...(host.internalAddress !== undefined && { internalAddress: address }),
    ...((host.internalAddress ?? host.address) === host.address && { address }),
  }));
}

/** Removes the mark of an adopted host: from now on, trivet sets it up. */
export function withoutAdopted(text: string, name: string): string | undefined {
  return editHost(text, name, (host) => ({ ...host, adopted: undefined }));
}

/** Adds a copy of a host with another name and address below it, with the same roles, labels and SSH settings. */
export function withCopiedHost(text: string, name: string, other: HostAddress): string | undefined {
  return editSpec(text, (spec) => {
    const hosts = hostsOf(spec);
    const index = hosts.findIndex((host) => host.name === name);
    const copy = hosts[index] && successor(hosts[index], other);
    return copy && { ...spec, hosts: hosts.toSpliced(index + 1, 0, copy) };
  });
}

/** Lets the files and hooks of the host `name` apply to the listed host `heir` too. */
export function withHeir(text: string, name: string, heir: string): string | undefined {
  return editSpec(text, (spec) => {
    const [former, next] = [name, heir].map((one) => hostsOf(spec).find((host) => host.name === one) ?? { name: one });
    return withSelections(spec, inheritedBy(ownWords(next), ownWords(former), selectionsOf(spec).flat()));
  });
}

/** After a replacement: files and hooks that apply to the heir no longer name the host that has left. */
export function withoutFormer(text: string, name: string, heir: string): string | undefined {
  return editSpec(text, (spec) => withSelections(spec, (words) => (words.includes(heir) ? words.filter((word) => word !== name) : words)));
}

export interface NewHost extends HostAddress {
  readonly role: 'master' | 'worker' | 'lb';
  readonly internalAddress?: string;
  /** Of its SSH server, if it is not that of the other hosts. */
  readonly port?: number;
  /** The same for the SSH user. */
  readonly user?: string;
}

/** Adds hosts after the last one. */
export function withNewHosts(text: string, hosts: readonly NewHost[]): string | undefined {
  const added = hosts.map(({ name, address, internalAddress = address, role, port, user }) => ({
    name,
    address,
    ...(internalAddress !== address && { internalAddress }),
    roles: [role],
    ...((user ?? port) !== undefined && { ssh: { user, port } }),
  }));
  return editSpec(text, (spec) => ({ ...spec, hosts: [...hostsOf(spec), ...added] }));
}

/** Files and hooks follow the host's name and addresses. */
function editHost(text: string, name: string, change: (host: SpecData) => SpecData | undefined): string | undefined {
  return editSpec(text, (spec) => {
    const hosts = hostsOf(spec);
    const index = hosts.findIndex((host) => host.name === name);
    const changed = hosts[index] && change(hosts[index]);
    if (changed === undefined) return undefined;
    const [before, after] = [ownWords(hosts[index]), ownWords(changed)];
    return withSelections({ ...spec, hosts: hosts.with(index, changed) }, (words) =>
      words.map((word) => after[before.indexOf(word)] ?? word),
    );
  });
}

function successor(host: SpecData, { name, address }: HostAddress): SpecData | undefined {
  return host.internalAddress === undefined ? { ...host, name, address, adopted: undefined } : undefined;
}

function ownWords({ name, address, internalAddress = address }: SpecData = {}): readonly string[] {
  return [name, address, internalAddress].filter((word) => typeof word === 'string');
}

const hostsOf = (spec: SpecData): readonly SpecData[] => listOf(spec.hosts).map(record);
const wordsOf = (entry: unknown): readonly string[] => listOf(record(entry).hosts).map(String);
const selectionsOf = ({ files, hooks }: SpecData) => [files, ...Object.values(record(hooks))].flatMap(listOf).map(wordsOf);

/** Changes each `hosts` of spec.files and spec.hooks. */
function withSelections(spec: SpecData, change: (words: readonly string[]) => readonly string[]): SpecData {
  const changed = (entries: unknown): unknown =>
    entries && listOf(entries).map((entry) => (wordsOf(entry).length === 0 ? entry : { ...record(entry), hosts: change(wordsOf(entry)) }));
  const hooks = Object.entries(record(spec.hooks)).map(([event, entries]) => [event, changed(entries)]);
  return { ...spec, files: changed(spec.files), hooks: spec.hooks && Object.fromEntries(hooks) };
}
