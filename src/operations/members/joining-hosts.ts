/** The hosts that `trivet join` and `trivet endpoint move` add to the cluster file. */

import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { NewHost } from '../../spec/edit-hosts.ts';
import { hostAddresses } from '../../spec/host-addresses.ts';

/** As in the flags: addresses, ranges, NAME=ADDRESS, USER@ADDRESS:PORT. */
export interface GivenHosts {
  readonly master?: readonly string[] | undefined;
  readonly node?: readonly string[] | undefined;
  readonly lb?: readonly string[] | undefined;
}

/**
 * Hosts without a name get the next free one: m4, w2. Leaves out those that are in the file already: an interrupted run has written their lines.
 * Throws USAGE for an address or a name that belongs to another host.
 */
export function joiningHosts(
  { hosts: listed, absent }: Pick<ClusterSpec, 'hosts' | 'absent'>,
  { master = [], node = [], lb = [] }: GivenHosts,
): readonly NewHost[] {
  const gone = absent?.hosts.map(({ host }) => host) ?? [];
  const names = new Set([...listed, ...gone].map(({ name }) => name));
  const given = [
    ...master.flatMap((text) => parse(text, 'master')),
    ...node.flatMap((text) => parse(text, 'worker')),
    ...lb.flatMap((text) => parse(text, 'lb')),
  ];
  if (given.length === 0) {
    throw new Failure('USAGE', 'no host is given', { remedy: 'trivet join --worker 192.0.2.22, or --master for a control-plane node' });
  }
  return given.flatMap(({ name, address, user, port, role }): readonly NewHost[] => {
    const former = gone.find((host) => host.name === name || [host.address, host.internalAddress].includes(address));
    if (former !== undefined)
      throw new Failure('USAGE', `${former.name} (${former.address}) has state: absent in the cluster file`, {
        host: former.name,
        remedy: 'to keep that host, delete its state and run trivet up; otherwise delete its entry once trivet up has removed it',
      });
    const known = listed.find((host) => [host.address, host.internalAddress].includes(address));
    if (known !== undefined) {
      refuseOther(known, { name, address, role });
      return [];
    }
    if (name !== undefined && names.has(name)) throw nameTaken(listed, name, address);
    const own = name ?? freeName(role.charAt(0), names);
    names.add(own);
    return [{ name: own, address, role, ...(user && { user }), ...(port === undefined ? {} : { port }) }];
  });
}

function parse(text: string, role: NewHost['role']) {
  const found = hostAddresses(text);
  if (found.kind === 'ok') return found.hosts.map((host) => ({ ...host, role }));
  throw new Failure('USAGE', `${found.typed}: ${found.message}`, { remedy: `expected ${found.expected}` });
}

function freeName(letter: string, names: ReadonlySet<string>): string {
  let number = 1;
  while (names.has(`${letter}${number}`)) number += 1;
  return `${letter}${number}`;
}

function nameTaken(listed: readonly Host[], name: string, address: string): Failure {
  const known = listed.find((host) => host.name === name);
  if (known === undefined) return new Failure('USAGE', `two new hosts have the name ${name}`, { remedy: 'give each host its own name' });
  return new Failure('USAGE', `${name} is the name of ${known.address} in the cluster file`, {
    host: name,
    remedy: `choose another name; if the new host takes its place: trivet replace ${name} ${address}; if ${name} has moved: trivet renumber ${name} ${address}`,
  });
}

function refuseOther(
  known: Host,
  given: { readonly name: string | undefined; readonly address: string; readonly role: Host['roles'][number] },
) {
  if ((given.name === undefined || given.name === known.name) && known.roles.includes(given.role)) return;
  throw new Failure('USAGE', `${given.address} is the address of ${known.name} (roles: ${known.roles.join(', ')}) in the cluster file`, {
    host: known.name,
    remedy: `name the address of the new host; to change the role of ${known.name}: trivet remove ${known.name}, then join it again`,
  });
}
