/** The host that takes the place of another one in `trivet replace OLD NEW`. */

import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { unknownHost } from '../../model/unknown-host.ts';
import type { HostAddress } from '../../spec/edit-hosts.ts';

export interface ReplacingHost {
  readonly host: Host;
  /** undefined: it has a line in the cluster file. */
  readonly address: HostAddress | undefined;
}

/**
 * `by`: the name of a host in the cluster file, NAME=ADDRESS, or an address for the old name; undefined: the host itself. A host without a line
 * inherits roles, labels and SSH settings. trivet sets it up, also in place of an adopted one. Throws USAGE.
 */
export function replacingHost(hosts: readonly Host[], old: string, by: string | undefined): ReplacingHost {
  const listed = hosts.find(({ name }) => name === (by ?? old));
  const former = hosts.find(({ name }) => name === old);
  if (listed !== undefined && former?.roles.some((role) => listed.roles.includes(role)) === false) {
    throw new Failure('USAGE', `${listed.name} (${listed.roles.join(', ')}) cannot take the place of ${old} (${former.roles.join(', ')})`, {
      remedy: `name a new host: trivet replace ${old} NAME=ADDRESS; or trivet remove ${old}`,
    });
  }
  if (listed !== undefined) return { host: notAdopted(listed), address: undefined };
  const [, name = old, address] = /^(?:([a-z0-9][a-z0-9.-]*)=)?(\d+\.\d+\.\d+\.\d+)$/.exec(by ?? '') ?? [];
  if (former === undefined) throw unknownHost(old, 'the cluster file', hosts);
  if (address === undefined) {
    throw new Failure('USAGE', `${by} is not a host`, {
      remedy: `the new host is a name in the cluster file, or NAME=ADDRESS: trivet replace ${old} m4=192.0.2.14`,
    });
  }
  // After an interrupted run, its line may be there already.
  const same = hosts.find((host) => host.name === name && host.address === address);
  if (same !== undefined) return { host: same, address: undefined };
  refuseTaken(hosts, former, { name, address });
  if (former.internalAddress !== former.address) {
    throw new Failure(
      'USAGE',
      `${old} has one address for SSH and another one (${former.internalAddress}) between the hosts, and so needs ${name}`,
      { remedy: withOwnLine(old, former, { name: name === old ? 'NAME' : name, address }, 'ADDRESS') },
    );
  }
  return { host: { ...notAdopted(former), name, address, internalAddress: address }, address: { name, address } };
}

/**
 * A working host leaves after the new one has joined, in a second run, which reads the cluster file again. `file`: undefined if the cluster is given
 * by flags. Throws USAGE.
 */
export function refuseWithoutLine(old: Host, by: HostAddress, file: string | undefined): never {
  const flag = old.roles.includes('master') ? '--master' : '--node';
  throw new Failure(
    'USAGE',
    `${by.name} joins before ${old.name} leaves, so ${file ?? 'your command line'} must name both; nothing was changed`,
    {
      remedy:
        file === undefined
          ? `add ${by.name}=${by.address} to ${flag}; then trivet replace ${old.name} ${by.name}, with the same flags`
          : `trivet cannot edit this file as it is written. ${withOwnLine(old.name, old, by)}`,
    },
  );
}

function refuseTaken(hosts: readonly Host[], former: Host, { name, address }: HostAddress): void {
  const others = hosts.filter((host) => host !== former);
  const owner = others.find((host) => [host.address, host.internalAddress].includes(address));
  if (owner !== undefined) {
    throw new Failure('USAGE', `${address} is the address of ${owner.name} in the cluster file`, {
      host: owner.name,
      remedy: `name the address of the new host; if no host takes the place of ${former.name}: trivet remove ${former.name}`,
    });
  }
  const namesake = others.find((host) => host.name === name);
  if (namesake === undefined) return;
  throw new Failure('USAGE', `${name} is the name of ${namesake.address} in the cluster file`, {
    host: name,
    remedy: `choose another name for the new host, or keep the old one: trivet replace ${former.name} ${address}`,
  });
}

function withOwnLine(old: string, { roles }: Host, { name, address }: HostAddress, internalAddress?: string): string {
  const internal = internalAddress === undefined ? '' : `, internalAddress: ${internalAddress}`;
  const line = `{ name: ${name}, address: ${address}${internal}, roles: [${roles.join(', ')}] }`;
  return `add a line for the new host: - ${line}; then trivet replace ${old} ${name}`;
}

function notAdopted({ adopted: _, ...host }: Host): Host {
  return host;
}
