/** All schemes. To add one, create its folder and add a line here. */

import type { SchemeOptions } from '../model/cluster-spec.ts';
import { Failure } from '../model/failure.ts';
import type { Scheme } from '../model/scheme.ts';
import { external } from './external/external.ts';
import { externalPair } from './external-pair/external-pair.ts';
import { localCare } from './local-care/local-care.ts';
import { localProxy } from './local-proxy/local-proxy.ts';
import type { SchemeDefinition } from './scheme-definition.ts';
import { vipOnMasters } from './vip-on-masters/vip-on-masters.ts';

/** In the order of `trivet schemes`. */
export const schemes: readonly [SchemeDefinition, ...SchemeDefinition[]] = [localCare, vipOnMasters, externalPair, external, localProxy];

/** The scheme of a cluster file without `scheme`. */
export function defaultScheme(addressIsGiven: boolean): SchemeDefinition {
  return addressIsGiven ? vipOnMasters : localCare;
}

export function schemeOf(options: SchemeOptions): Scheme {
  const definition = schemes.find(({ name }) => name === options.kind);
  if (definition === undefined) throw new Failure('INTERNAL', `there is no scheme ${options.kind}`);
  return definition.bind(options);
}

/** `vip-on-masters/haproxy` → the equivalent map, not validated. */
export function schemeOfShortForm(word: string): SchemeOptions {
  const [kind = '', ...rest] = word.split('/');
  const definition = schemes.find(({ name }) => name === kind);
  if (rest.length === 0 || definition === undefined) return { kind };
  return definition.variants === undefined ? { kind: word } : { kind, [definition.variants.option]: rest.join('/') };
}

/** The short forms of a scheme: `local-proxy`, `local-proxy/haproxy`, `local-proxy/nginx`. */
export function shortFormsOf({ name, variants }: SchemeDefinition): readonly string[] {
  return [name, ...(variants?.values ?? []).map((value) => `${name}/${value}`)];
}

/** Every scheme in each of its variants, with its other options at their defaults. */
export const everyScheme: readonly Scheme[] = schemes.flatMap((definition) =>
  (definition.variants === undefined ? [definition.name] : shortFormsOf(definition).slice(1)).flatMap((word) => {
    const options = definition.readOptions(schemeOfShortForm(word), 'standard');
    return options === undefined ? [] : [definition.bind(options)];
  }),
);
