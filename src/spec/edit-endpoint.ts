/** Edits the scheme and the endpoint in the text of a cluster file. */

import type { SchemeOptions } from '../model/cluster-spec.ts';
import { type NewHost, withNewHosts, withoutHosts } from './edit-hosts.ts';
import { editSpec } from './edit-spec.ts';
import { record } from './record.ts';

export interface EndpointSettings {
  /** As in the cluster file: `local-care/nft`, or a map. */
  readonly scheme: string | SchemeOptions;
  /** undefined: the one in the file stays, unless it is an address. */
  readonly domain?: string;
  /** undefined: the scheme's default. */
  readonly address: string | undefined;
  readonly port: number | undefined;
  /** Of the running cluster, which cannot change; undefined: the new scheme has the same default. */
  readonly serviceSubnet: string | undefined;
  /** Hosts of role lb that the scheme does not use. */
  readonly without: readonly string[];
  /** Load balancers that the scheme needs, and the file lacks. */
  readonly balancers?: readonly Omit<NewHost, 'role'>[];
}

/** undefined: as for editSpec(). */
export function withEndpoint(text: string, settings: EndpointSettings): string | undefined {
  const { scheme, address, port, serviceSubnet, without, balancers = [] } = settings;
  const edited = editSpec(text, (spec) => {
    const { domain, ...others } = record(spec.controlPlaneEndpoint);
    // kubeadm accepts an address as the endpoint, and an adopted cluster may have one. Only a name can lead elsewhere.
    const kept = typeof domain === 'string' && /^[\d.]+$/.test(domain) ? undefined : domain;
    const endpoint = { domain: settings.domain ?? kept, ...others, address, port };
    return {
      ...spec,
      scheme,
      controlPlaneEndpoint: Object.values(endpoint).some((value) => value !== undefined) ? endpoint : undefined,
      ...(serviceSubnet !== undefined && { network: { ...record(spec.network), serviceSubnet } }),
    };
  });
  const rest = edited && withoutHosts(edited, without);
  if (rest === undefined || balancers.length === 0) return rest;
  return withNewHosts(
    rest,
    balancers.map((balancer) => ({ ...balancer, role: 'lb' })),
  );
}

/** Sets a key of `spec`. undefined: as for editSpec(). */
export function withKey(text: string, key: string, value: unknown): string | undefined {
  return editSpec(text, (spec) => ({ ...spec, [key]: value }));
}
