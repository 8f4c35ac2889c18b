/** The new scheme and endpoint of `trivet endpoint move --to`, as a change of the cluster file. */

import { readFile } from 'node:fs/promises';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import type { Scheme } from '../../model/scheme.ts';
import { decodeText } from '../../model/text.ts';
import { schemeOf, schemeOfShortForm, schemes, shortFormsOf } from '../../schemes/schemes.ts';
import { type EndpointSettings, withEndpoint } from '../../spec/edit-endpoint.ts';
import { serviceSubnetOf } from '../../spec/scheme-options.ts';
import { type FileChange, planFileChange } from '../local-files/edit-cluster-file.ts';
import { joiningHosts } from '../members/joining-hosts.ts';
import { spareLocalAddresses } from './find-route.ts';

export interface MoveTarget {
  /** As for `trivet up --scheme`. */
  readonly to: string;
  readonly vip: string | undefined;
  /** New load balancer hosts, as in the flag. */
  readonly lb?: readonly string[] | undefined;
  /** A new name for the endpoint. Absent: it keeps its own, unless that is an address. */
  readonly domain?: string | undefined;
}

/** Throws USAGE, or CLUSTER_FILE if the cluster cannot have this endpoint. */
export async function planEndpointChange(file: string, spec: ClusterSpec, { to, vip, lb, domain }: MoveTarget): Promise<FileChange> {
  const scheme = schemeNamed(to, spec.profile);
  const { address, port } = scheme;
  const current = schemeOf(spec.schemeOptions);
  if (vip !== undefined && address.kind === 'every-node' && address.fixed) {
    throw new Failure('USAGE', `${to} always uses ${address.default}`, { remedy: 'leave out --vip' });
  }
  // The file of an interrupted move may have options, a port or an address that the flags cannot repeat.
  if (scheme.variant === current.variant && (vip ?? spec.endpoint.address) === spec.endpoint.address && lb === undefined) {
    const text = decodeText(await readFile(file));
    return { path: file, before: text, after: text };
  }
  const chosen = vip ?? (roleOf(scheme) !== undefined && roleOf(scheme) === roleOf(current) ? spec.endpoint.address : undefined);
  if (chosen === undefined && address.kind !== 'every-node') {
    throw new Failure('USAGE', `${to} needs an address`, {
      remedy: `trivet endpoint move --to ${to} --vip ADDRESS: ${address.kind === 'user' ? 'that of your load balancer' : 'an unused one on the network of the hosts that share it'}`,
    });
  }
  if (lb !== undefined && roleOf(scheme) !== 'lb') {
    throw new Failure('USAGE', `${to} uses no load balancer hosts`, { remedy: 'leave out --lb' });
  }
  if (lb === undefined && roleOf(scheme) === 'lb' && balancerNames(spec).length === 0) {
    throw new Failure('USAGE', `${to} needs at least two hosts for its load balancers`, {
      remedy: `trivet endpoint move --to ${to} --vip ${chosen} --lb IP,IP`,
    });
  }
  const settings: Omit<EndpointSettings, 'address'> = {
    scheme: to,
    ...(domain === undefined ? {} : { domain }),
    // A balancer beside the apiservers has a port of its own, which the others need not keep.
    port: port.kind === 'any' && roleOf(current) !== 'master' && spec.endpoint.port !== port.default ? spec.endpoint.port : undefined,
    serviceSubnet: serviceSubnetOf(scheme) === spec.network.serviceSubnet ? undefined : spec.network.serviceSubnet,
    without: roleOf(scheme) === 'lb' ? [] : balancerNames(spec),
    balancers: lb === undefined ? [] : joiningHosts(spec, { lb }),
  };
  const fixed = address.kind === 'every-node' && address.fixed;
  const candidates = chosen === undefined && !fixed ? [undefined, ...spareLocalAddresses] : [chosen];
  return firstValid(
    file,
    `with ${to}`,
    candidates.map((candidate) => ({ ...settings, address: candidate })),
  );
}

/** Returns the first change that leaves a valid cluster file; throws the last problem. */
export async function firstValid(file: string, what: string, candidates: readonly EndpointSettings[]): Promise<FileChange> {
  let last: unknown;
  for (const settings of candidates) {
    try {
      const change = await planFileChange(file, what, (text) => withEndpoint(text, settings));
      if (change !== undefined) return change;
      throw new Failure('USAGE', `${file} cannot be edited`, {
        remedy: `set spec.scheme and spec.controlPlaneEndpoint in ${file} yourself, then: trivet endpoint move`,
      });
    } catch (error) {
      if (!(error instanceof Failure) || error.code !== 'CLUSTER_FILE') throw error;
      last = error;
    }
  }
  throw last;
}

export function balancerNames({ hosts }: ClusterSpec): readonly string[] {
  return hosts.filter(({ roles }) => roles.includes('lb')).map(({ name }) => name);
}

/** The role of the hosts that share the address; undefined: no address moves. */
export function roleOf({ address }: Scheme): 'master' | 'lb' | undefined {
  return address.kind === 'one-host' ? address.role : undefined;
}

function schemeNamed(name: string, profile: ClusterSpec['profile']): Scheme {
  const options = schemes.flatMap((definition) => definition.readOptions(schemeOfShortForm(name), profile) ?? [])[0];
  if (options !== undefined) return schemeOf(options);
  throw new Failure('USAGE', `there is no scheme ${name}`, { remedy: `one of ${schemes.flatMap(shortFormsOf).join(', ')}` });
}
