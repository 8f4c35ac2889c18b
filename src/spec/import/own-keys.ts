/** Settings of another tool for which the cluster file has a key. Each gets a note that names the key. */

import { unescape as decoded } from 'node:querystring';
import { merged } from '../../model/json.ts';
import { record, valueAt } from '../record.ts';
import type { Note, OwnKey } from './foreign-cluster.ts';
import { hasPlaceholder, itemsOf, textOf } from './settings.ts';

/** A setting by its name in the other tool. */
export type Lookup = (name: string) => unknown;

/** One key has one value for the cluster: a setting that differs between the hosts, or is computed, reads as undefined. */
export function onAllHosts(hosts: readonly Readonly<Record<string, unknown>>[]): Lookup {
  return (name) => {
    const [first, ...others] = hosts.map((settings) => settings[name]);
    return hasPlaceholder(first) || others.some((other) => JSON.stringify(other) !== JSON.stringify(first)) ? undefined : first;
  };
}

/** The part of `spec` with these keys. */
export function ownKeysData(keys: readonly OwnKey[]): Readonly<Record<string, unknown>> {
  const nested = ({ key, value }: OwnKey): unknown => key.split('.').reduceRight((inner, part) => ({ [part]: inner }), value);
  return keys.map((one) => record(nested(one))).reduce(merged, {});
}

/** `data`: that of the new file, which lacks a key whose value trivet does not accept. */
export function ownKeyNote({ settings, key, remark }: OwnKey, data: unknown): Note {
  if (valueAt(['spec', ...key.split('.')], data) === undefined) return { settings, text: `left out: set spec.${key} by hand` };
  return { settings, text: `now spec.${key}${remark === undefined ? '' : `. ${remark}`}` };
}

/** The first of `names` that is set. `convert`: returns undefined for a value that the key cannot take. */
export function textKey(key: string, read: Lookup, names: readonly string[], convert = (text: string): unknown => text): readonly OwnKey[] {
  const name = names.find((one) => textOf(read(one)) !== undefined);
  const value = name === undefined ? undefined : convert(textOf(read(name)) ?? '');
  return name === undefined || value === undefined ? [] : [{ settings: [name], key, value }];
}

/** The usual place needs no key. */
export function directoryKey(program: 'containerd' | 'kubelet', read: Lookup, names: readonly string[]): readonly OwnKey[] {
  return textKey(`directories.${program}`, read, names, (text) => {
    const path = text.replace(/\/+$/, '');
    return path === `/var/lib/${program}` ? undefined : path;
  });
}

export function quotaKey(read: Lookup, name: string): readonly OwnKey[] {
  return sizeKey('etcd.quota', read, [name]);
}

const units: Readonly<Record<string, number>> = { '': 1, M: 1e6, G: 1e9, Mi: 2 ** 20, Gi: 2 ** 30 };

/** The sum of those that are set: numbers of bytes, or sizes such as 2Gi. */
export function sizeKey(key: string, read: Lookup, names: readonly string[]): readonly OwnKey[] {
  const settings = names.filter((name) => textOf(read(name)) !== undefined);
  const sizes = settings.map((name) => /^([\d.]{1,11})([MG]i?|)$/.exec(textOf(read(name)) ?? ''));
  const bytes = sizes.reduce((sum, size) => sum + Number(size?.[1]) * (units[size?.[2] ?? ''] ?? 0), 0);
  return bytes >= 1e6 ? [{ settings, key, value: `${Math.ceil(bytes / 2 ** 20)}Mi` }] : [];
}

export const proxyHint = 'for the images that containerd pulls, set spec.proxy: trivet explain spec.proxy';

/** From the usual environment variables, in either case. The password is never copied. */
export function proxyKey(read: Lookup): readonly OwnKey[] {
  const given = (...names: readonly string[]) => names.flatMap((name) => [name, name.toUpperCase()]).filter((name) => read(name));
  const addresses = given('https_proxy', 'http_proxy');
  const text = textOf(read(addresses[0] ?? '')) ?? '';
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  // In a password without escapes, a slash or a # would end the name of the host.
  if (url === null || !/^https?:$/.test(url.protocol) || `${url.pathname}${url.search}${url.hash}` !== '/') return [];
  const lists = given('no_proxy', 'additional_no_proxy');
  const noProxy = lists.flatMap((name) => itemsOf(read(name))).flatMap((item) => String(item).match(/[^,\s]+/g) ?? []);
  if (noProxy.includes('*')) return [];
  const login = url.username === '' ? undefined : { username: decoded(url.username), password: { env: 'TRIVET_PROXY_PASSWD' } };
  const password = login ? '. Its password is not stored here: read -rs TRIVET_PROXY_PASSWD && export TRIVET_PROXY_PASSWD' : '';
  return [
    {
      settings: [...addresses.filter((name) => textOf(read(name)) === text), ...lists],
      key: 'proxy',
      value: { url: url.origin, ...(login && { login }), ...(noProxy.length > 0 && { noProxy: [...new Set(noProxy)] }) },
      remark: `Only containerd uses it, to pull images${password}`,
    },
  ];
}
