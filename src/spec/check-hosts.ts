/** Hosts: unique names and addresses, and addresses that a host can have. */

import { isHostAddress } from '../model/ipv4.ts';
import type { Draft, DraftHost, Placed } from './draft.ts';
import type { Finding } from './finding.ts';

export function hostFindings(draft: Draft): readonly Finding[] {
  const hosts = draft.listedHosts;
  const byLogin = Map.groupBy(hosts, loginOf);
  return [
    ...repeated(draft, 'name', (host) => host.name),
    // Two hosts behind one address differ in their SSH ports.
    ...repeated(draft, 'address', (host) => host.address && { path: host.address.path, value: loginOf(host) }),
    ...repeated(draft, 'internal address', (host) => {
      const own = host.internalAddress;
      return own && own !== host.address ? { path: own.path, value: own.value.text } : ownOrAddress(host, byLogin.get(loginOf(host)) ?? []);
    }),
    ...hosts.flatMap(dottedName),
    ...hosts.flatMap(roleLabel),
    ...hosts.flatMap((host) => [host.address, host.internalAddress === host.address ? undefined : host.internalAddress].flatMap(unusable)),
  ];
}

function loginOf({ address, sshPort }: DraftHost): string {
  return `${address?.value.text}:${sshPort}`;
}

/** The address as the internal one, unless the same pair is already reported as a repeated address. */
function ownOrAddress(host: DraftHost, withSameLogin: readonly DraftHost[]): Placed<string> | undefined {
  const address = host.address;
  if (address === undefined || host.internalAddress !== address) return undefined;
  return withSameLogin.length > 1 ? undefined : { path: address.path, value: address.value.text };
}

function repeated({ hosts, listedHosts }: Draft, what: string, pick: (host: DraftHost) => Placed<string> | undefined): readonly Finding[] {
  const first = new Map<string, DraftHost>();
  return listedHosts.flatMap((host) => {
    const picked = pick(host);
    if (picked === undefined) return [];
    const other = first.get(picked.value);
    if (other === undefined) {
      first.set(picked.value, host);
      return [];
    }
    const value = picked.value.replace(/:22$/, '');
    const message = `the ${what} ${value} is already used by ${what === 'name' ? `spec.hosts[${other.path.at(-1)}]` : other.label}`;
    const advice = hosts.includes(host) && hosts.includes(other) ? '' : '; apply state: absent first, then delete that entry';
    return [{ path: picked.path, at: 'value', message, expected: `a different ${what} for each host${advice}` } satisfies Finding];
  });
}

/** Kubernetes accepts such names, but they are not host names. */
function dottedName({ name, isAdopted }: DraftHost): readonly Finding[] {
  if (isAdopted || name?.value.includes('.') !== true) return [];
  return [
    { path: name.path, at: 'value', message: `${name.value} contains a dot`, expected: 'a name of lower-case letters, digits and -' },
  ];
}

/** trivet and kubeadm recognise control-plane nodes by it. */
function roleLabel({ path, label, isMaster, labelKeys }: DraftHost): readonly Finding[] {
  const key = 'node-role.kubernetes.io/control-plane';
  if (isMaster || !labelKeys.includes(key)) return [];
  const message = `this label marks control-plane nodes, and ${label} does not have the role master; leave it out`;
  return [{ path: [...path, 'labels', key], at: 'key', message, expected: '' }];
}

function unusable(address: DraftHost['address']): readonly Finding[] {
  if (address === undefined || isHostAddress(address.value.number)) return [];
  const message = `other hosts cannot reach ${address.value.text}`;
  return [{ path: address.path, at: 'value', message, expected: 'an address that is not loopback, link-local, multicast or reserved' }];
}
