/** `scheme` of the cluster file → the scheme's options, complete with their defaults. */

import type { ClusterSpec, SchemeOptions } from '../model/cluster-spec.ts';
import type { Scheme } from '../model/scheme.ts';
import { defaultScheme, schemeOfShortForm, schemes } from '../schemes/schemes.ts';
import { record } from './record.ts';

/** undefined when the value is not valid. `addressIsGiven`: whether controlPlaneEndpoint has an address. */
export function toSchemeOptions(value: unknown, addressIsGiven: boolean, profile: ClusterSpec['profile']): SchemeOptions | undefined {
  const map = record(schemeMap(value, addressIsGiven));
  return schemes.find(({ name }) => name === map.kind)?.readOptions(map, profile);
}

/** The scheme of a file that may have errors; invalid options are replaced by the defaults. */
export function probableScheme(value: unknown, addressIsGiven: boolean): Scheme | undefined {
  const { kind } = record(schemeMap(value, addressIsGiven));
  const definition = schemes.find(({ name }) => name === kind);
  const options = toSchemeOptions(value, addressIsGiven, 'standard') ?? definition?.readOptions({ kind }, 'standard');
  return options === undefined ? undefined : definition?.bind(options);
}

export function serviceSubnetOf(scheme: Scheme | undefined): string {
  return scheme?.serviceSubnet ?? '10.96.0.0/12';
}

function schemeMap(value: unknown, addressIsGiven: boolean): unknown {
  return typeof value === 'string' ? schemeOfShortForm(value) : (value ?? { kind: defaultScheme(addressIsGiven).name });
}
