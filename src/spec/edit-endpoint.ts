/** Edits the scheme and the endpoint in the text of a cluster file. Everything else stays as it is, with its comments. */

import { isMap, isNode, isScalar, stringify, type YAMLMap } from 'yaml';
import type { SchemeOptions } from '../model/scheme.ts';
import { yamlStyle } from '../model/yaml-style.ts';
import { endOf, type NewHost, withNewHosts, withoutHosts } from './edit-hosts.ts';
import { clusterDocument } from './read-yaml.ts';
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

/** undefined: the file is written in a way that a program cannot edit safely. */
export function withEndpoint(text: string, settings: EndpointSettings): string | undefined {
  const { scheme, address, port, serviceSubnet, without, balancers = [] } = settings;
  const { controlPlaneEndpoint, network } = record(record(clusterDocument(text).toJS()).spec);
  const { domain, ...others } = record(controlPlaneEndpoint);
  // kubeadm accepts an address as the endpoint, and an adopted cluster may have one. Only a name can lead elsewhere.
  const kept = typeof domain === 'string' && /^[\d.]+$/.test(domain) ? undefined : domain;
  const endpoint = { domain: settings.domain ?? kept, ...others, address, port };
  const changes: readonly (readonly [key: string, value: unknown])[] = [
    ['scheme', scheme],
    ['controlPlaneEndpoint', endpoint],
    ...(serviceSubnet === undefined ? [] : [['network', { ...record(network), serviceSubnet }] as const]),
  ];
  const edited = changes.reduce<string | undefined>(
    (current, [key, value]) => (current === undefined ? undefined : withKey(current, key, value)),
    text,
  );
  const rest = edited === undefined ? undefined : withoutHosts(edited, without);
  if (rest === undefined || balancers.length === 0) return rest;
  return withNewHosts(
    rest,
    balancers.map((balancer) => ({ ...balancer, role: 'lb' })),
  );
}

/** Sets a key of `spec`, or removes it with an empty map. undefined: as for withEndpoint(). */
export function withKey(text: string, key: string, value: unknown): string | undefined {
  const spec = specOf(text);
  const [first] = spec?.items ?? [];
  if (spec === undefined || !isScalar(first?.key) || !first.key.range) return undefined;
  const lineOf = (offset: number) => text.lastIndexOf('\n', offset - 1) + 1;
  const begin = lineOf(first.key.range[0]);
  const indent = text.slice(begin, first.key.range[0]);
  if (indent.trim() !== '') return undefined;
  const defined = JSON.parse(JSON.stringify(value));
  const isEmpty = typeof defined === 'object' && Object.keys(defined).length === 0;
  const line = isEmpty
    ? ''
    : `${indent}${stringify({ [key]: defined }, { ...yamlStyle, collectionStyle: 'block' })
        .trimEnd()
        .replaceAll('\n', `\n${indent}`)}\n`;
  const pair = spec.items.find((item) => isScalar(item.key) && item.key.value === key);
  const place = pair ?? spec.items.at(-1);
  if (!isScalar(place?.key) || !place.key.range) return undefined;
  const newline = text.indexOf('\n', isNode(place.value) ? endOf(place.value) : place.key.range[1]);
  const rest = newline === -1 ? '' : text.slice(newline + 1);
  // A new key becomes the last one.
  const kept = pair === undefined ? (newline === -1 ? `${text}\n` : text.slice(0, newline + 1)) : text.slice(0, lineOf(place.key.range[0]));
  return kept + line + rest;
}

function specOf(text: string): YAMLMap | undefined {
  const document = clusterDocument(text);
  const spec = document.errors.length > 0 ? undefined : document.get('spec', true);
  return isMap(spec) && spec.flow !== true ? spec : undefined;
}
