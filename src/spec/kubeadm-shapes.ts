/** The types of raw kubeadm configuration. kubeadm would refuse them only on the hosts, and ignore unknown keys there. */

import { didYouMean } from '../model/did-you-mean.ts';
import { describeValue, type Finding, type Path } from './finding.ts';
import { kubeadmFields } from './kubeadm-fields.ts';
import { record } from './record.ts';

/** The key below spec.kubernetes.kubeadm for each kind of document. */
export const kubeadmSections: Readonly<Record<string, string>> = {
  ClusterConfiguration: 'clusterConfiguration',
  InitConfiguration: 'initConfiguration',
  JoinConfiguration: 'joinConfiguration',
  KubeletConfiguration: 'kubeletConfiguration',
  KubeProxyConfiguration: 'kubeProxyConfiguration',
};

/** `kubeadm`: the value of spec.kubernetes.kubeadm. Paths begin there. */
export function kubeadmShapeFindings(kubeadm: Readonly<Record<string, unknown>>): readonly Finding[] {
  return Object.entries(kubeadmSections).flatMap(([kind, section]) => fieldFindings(record(kubeadm[section]), kind, [section]));
}

function fieldFindings(value: Readonly<Record<string, unknown>>, kind: string, path: Path): readonly Finding[] {
  const fields = kubeadmFields[kind] ?? {};
  return Object.entries(value).flatMap(([key, inner]): readonly Finding[] => {
    if (Object.hasOwn(fields, key)) return typeFindings(inner, fields[key] ?? 'any', [...path, key]);
    const suggestion = didYouMean(key, Object.keys(fields));
    const message = `${kind} has no such field`;
    return [{ path: [...path, key], at: 'key', message, expected: '', ...(suggestion === undefined ? {} : { suggestion }) }];
  });
}

function typeFindings(value: unknown, type: string, path: Path): readonly Finding[] {
  // Kubernetes reads null as a field that is not set.
  if (type === 'any' || value === null) return [];
  const wrong = (expected: string): readonly Finding[] => [
    { path, at: 'value', message: `${describeValue(value)} is not valid`, expected },
  ];
  if (type.startsWith('[]')) {
    const item = type.slice('[]'.length);
    if (!Array.isArray(value)) return wrong(`a list${listExample(value, item)}`);
    return value.flatMap((inner: unknown, index) => itemFindings(inner, item, [...path, index]));
  }
  if (type === 'string') return typeof value === 'string' ? [] : wrong(`text${typeof value === 'object' ? '' : `: "${String(value)}"`}`);
  if (type === 'duration') return typeof value === 'string' && goDuration.test(value) ? [] : wrong(durationExample(value));
  if (type === 'number' || type === 'boolean') {
    const isQuoted = typeof value === 'string' && (type === 'number' ? /^\d+$/ : /^(true|false)$/).test(value);
    return typeof value === type ? [] : wrong(isQuoted ? `${value} without quotes` : type === 'number' ? 'a number' : 'true or false');
  }
  if (typeof value !== 'object' || Array.isArray(value)) return wrong('a map');
  if (!type.startsWith('map ')) return fieldFindings(record(value), type, path);
  return Object.entries(value).flatMap(([key, inner]) => typeFindings(inner, type.slice('map '.length), [...path, key]));
}

/** What time.ParseDuration accepts. It knows no days. */
const goDuration = /^[-+]?(0|((\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h))+)$/;

function durationExample(value: unknown): string {
  const [, count, unit = ''] = /^(\d+) ?(d|w|y)[a-z]*$/i.exec(String(value)) ?? [];
  const days: Readonly<Record<string, number>> = { d: 1, w: 7, y: 365 };
  return count === undefined ? 'a duration such as 30s' : `a duration in hours: ${Number(count) * 24 * (days[unit.toLowerCase()] ?? 1)}h`;
}

/** Lists of named items are merged by name: with an item that has none, the user's list would replace trivet's. */
function itemFindings(value: unknown, type: string, path: Path): readonly Finding[] {
  if (type === 'any') return [];
  const named = Object.hasOwn(kubeadmFields[type] ?? {}, 'name');
  const { name } = record(value);
  if (value === null || (named && (typeof name !== 'string' || name === ''))) {
    const message = named ? 'an item needs a name' : 'an item may not be empty';
    return [{ path, at: 'value', message, expected: named ? `an item such as ${itemExample(value, type)}` : '' }];
  }
  if (type === 'Arg' && /^-/.test(String(name))) {
    const message = `kubeadm adds the dashes itself: write ${String(name).replace(/^-+/, '')}`;
    return [{ path: [...path, 'name'], at: 'value', message, expected: '' }];
  }
  // Such as cluster-signing-duration: with another value the component does not start.
  const duration = type === 'Arg' && /-duration$/.test(String(name)) && typeof record(value).value === 'string';
  return duration ? typeFindings(record(value).value, 'duration', [...path, 'value']) : typeFindings(value, type, path);
}

/** What was probably meant. Arguments were a map before v1beta4. */
function listExample(value: unknown, item: string): string {
  const entries = Object.entries(record(value)).filter(([, inner]) => typeof inner !== 'object');
  if ((item === 'Arg' || item === 'EnvVar') && entries.length > 0) {
    return `: [${entries.map(([name, inner]) => namedValue(name, inner)).join(', ')}]`;
  }
  return item === 'string' && typeof value === 'string' && value !== '' ? `: [${value.split(/[\s,]+/).join(', ')}]` : '';
}

function itemExample(value: unknown, type: string): string {
  if (type === 'HostPathMount') return '{name: audit, hostPath: /var/log/audit, mountPath: /var/log/audit}';
  // --profiling=false, or {profiling: "false"}.
  const [, name = 'profiling', given = 'false'] = /^-*([\w-]+)=(.*)$/.exec(String(value)) ?? [];
  const [[key, inner] = [name, given]] = Object.entries(record(value));
  return namedValue(key, typeof inner === 'object' ? '' : inner);
}

function namedValue(name: string, value: unknown): string {
  return `{name: ${name.replace(/^-+/, '')}, value: ${JSON.stringify(String(value))}}`;
}
