/** What a scheme's folder exports: its options in the cluster file, and the scheme that they configure. */

import type { z } from 'zod';
import type { ClusterSpec, SchemeOptions } from '../model/cluster-spec.ts';
import type { Scheme } from '../model/scheme.ts';

export interface SchemeDefinition {
  readonly name: string;
  /** The map that `scheme` may be in the cluster file. */
  readonly schema: z.ZodObject;
  /** The option that may follow a slash, as in vip-on-masters/haproxy, and its values, the default first. Absent: none. */
  readonly variants?: { readonly option: string; readonly values: readonly string[] };
  /** Validates the map and fills in the defaults; undefined: not valid. */
  readonly readOptions: (map: unknown, profile: ClusterSpec['profile']) => SchemeOptions | undefined;
  readonly bind: (options: SchemeOptions) => Scheme;
}

type Derived = 'name' | 'variant' | 'nodeLocal' | 'apiserverBindAddress';
/** Schemes define these only if they need them. */
type Optional = 'bindsApiservers' | 'packages' | 'certificateNames' | 'ports' | 'vipHosts' | 'hosts' | 'plan';
export type SchemeParts = Omit<Scheme, Derived | Optional> & Partial<Pick<Scheme, Optional>>;

type Schema = z.ZodObject & z.ZodType<SchemeOptions>;

interface DefineScheme<S extends Schema> extends Pick<SchemeDefinition, 'name' | 'variants'> {
  readonly schema: S;
  /** Fills in defaults that the schema cannot, such as those of the cluster's profile. Absent: there are none. */
  readonly complete?: (options: z.output<S>, profile: ClusterSpec['profile']) => SchemeOptions;
  readonly scheme: (options: z.output<S>) => SchemeParts;
}

export function defineScheme<S extends Schema>({ scheme, complete, ...rest }: DefineScheme<S>): SchemeDefinition {
  const { name, schema, variants } = rest;
  return {
    ...rest,
    readOptions: (map, profile) => {
      const { data } = schema.safeParse(map);
      return data === undefined || complete === undefined ? data : complete(data, profile);
    },
    bind: (options) => {
      const parts = { ...nothing, ...scheme(schema.parse(options)) };
      return {
        ...parts,
        name,
        variant: variants === undefined ? name : `${name}/${String(options[variants.option])}`,
        nodeLocal: parts.address.kind === 'every-node',
        apiserverBindAddress: (host) => (parts.bindsApiservers ? host.internalAddress : undefined),
      };
    },
  };
}

const nothing: Pick<Scheme, Optional> = {
  bindsApiservers: false,
  packages: () => [],
  certificateNames: () => [],
  ports: () => [],
  vipHosts: () => [],
  hosts: () => [],
  plan: async () => [],
};
