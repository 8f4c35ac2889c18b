/** Removes settings that trivet does not accept from the data of a cluster file, and says so, until the file is valid. */

import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import { listOf } from '../../model/json.ts';
import { schemeOf } from '../../schemes/schemes.ts';
import type { PathContext } from '../cluster-spec.ts';
import { type Finding, formatPath, type Path } from '../finding.ts';
import { record, valueAt } from '../record.ts';
import { validate } from '../validate.ts';
import type { Note } from './foreign-cluster.ts';

/** Subnets to choose from if the wanted one does not fit. */
const subnets: Readonly<Record<string, readonly string[]>> = {
  podSubnet: ['10.244.0.0/16', '172.20.0.0/16', '10.60.0.0/16', '100.64.0.0/10'],
  serviceSubnet: ['10.96.0.0/16', '172.21.0.0/16', '10.61.0.0/16', '192.168.0.0/16'],
};

const mostRepairs = 100;

export interface Repaired {
  readonly spec: ClusterSpec;
  readonly notes: readonly Note[];
  /** After the repairs. */
  readonly data: unknown;
}

/** Throws CLUSTER_FILE with what only the user can decide: hosts with the same address, or no control-plane node. */
export function repaired(data: unknown, context: PathContext): Repaired {
  const repairs: (Repair & { readonly why: string })[] = [];
  const tried = new Set<string>();
  let current = data;
  for (;;) {
    const { spec, findings, warnings } = validate(current, { ...context, allowEven: true });
    if (spec !== undefined) {
      const notes = repairs.map(({ setting, done, why }) => ({ settings: [setting], text: `${done(spec)}: ${why}` }));
      return { spec, notes: [...notes, ...warnings.map((text) => ({ settings: [], text }))], data: current };
    }
    const fixed = findings
      .map((finding) => ({ finding, next: withoutSetting(current, finding, tried) }))
      .find(({ next }) => next !== undefined);
    if (fixed?.next === undefined || repairs.length >= mostRepairs) throw refusal(findings, current);
    repairs.push({ ...fixed.next, why: fixed.finding.message });
    current = fixed.next.data;
  }
}

interface Repair {
  readonly data: unknown;
  readonly setting: string;
  /** Given the cluster after all repairs. */
  readonly done: (spec: ClusterSpec) => string;
}

/** undefined if the setting belongs to the identity of a host. */
function withoutSetting(data: unknown, { path }: Finding, tried: Set<string>): Repair | undefined {
  const [, section, key, part] = path;
  if (section === 'network' && typeof key === 'string' && subnets[key] !== undefined) {
    const next = subnets[key].find((subnet) => !tried.has(`${key} ${subnet}`));
    if (next === undefined) return undefined;
    tried.add(`${key} ${next}`);
    const before = valueAt(['spec', 'network', key], data);
    return {
      data: changed(data, ['spec', 'network', key], next),
      setting: `spec.network.${key}`,
      done: () => `${String(before ?? 'the default')} became ${next}`,
    };
  }
  // Only these keys of a host can go.
  if (section === 'hosts' && !['labels', 'taints', 'interface', 'ssh'].includes(String(part))) return undefined;
  if (section === 'etcd' && key !== 'quota')
    return withoutPart(data, 'etcd', [['spec', 'etcd']], () => 'etcd is now stacked on the control-plane nodes');
  // A scheme cannot do without its address, and the port belongs to both.
  if ((section === 'scheme' && key === undefined) || (section === 'controlPlaneEndpoint' && key === 'address')) {
    const places = [['spec', 'controlPlaneEndpoint', 'address'], ['spec', 'scheme'], ['spec', 'controlPlaneEndpoint', 'port']]; // biome-ignore format: one list
    return withoutPart(data, 'lb', places, ({ schemeOptions }) => `the scheme is now ${schemeOf(schemeOptions).variant}`);
  }
  const isArgument = path[5] === 'extraArgs' && path.length > 6;
  // These go as a whole.
  const isWhole = section === 'oidc' || section === 'directories' || (section === 'proxy' && key !== 'noProxy');
  const place = path.slice(0, isWhole ? 2 : section === 'hosts' ? 5 : isArgument ? 7 : 6);
  const value = valueAt(place, data);
  if (place.length < 2 || value === undefined) return undefined;
  // The items of a list move up, so an index would name another one in the new file.
  const item = typeof value === 'string' ? value : (record(value).name ?? record(value).key);
  const setting =
    typeof place.at(-1) === 'number' && item !== undefined
      ? `${formatPath(place.slice(0, -1))} ${String(item).slice(0, 100)}`
      : formatPath(place);
  return { data: changed(data, place, undefined), setting, done: () => 'left out' };
}

/** Removes settings that belong together, with the role that only they use and the hosts that have no other. */
function withoutPart(data: unknown, role: string, places: readonly Path[], instead: Repair['done']): Repair | undefined {
  const given = places.filter((place) => valueAt(place, data) !== undefined);
  if (given.length === 0) return undefined;
  const hosts = listOf(valueAt(['spec', 'hosts'], data)).map((host) => {
    return { ...record(host), name: record(host).name, roles: listOf(record(host).roles).filter((each) => each !== role) };
  });
  const gone = hosts.flatMap(({ name, roles }) => (roles.length === 0 ? [`the host ${String(name)}`] : []));
  const rest = changed(
    data,
    ['spec', 'hosts'],
    hosts.filter(({ roles }) => roles.length > 0),
  );
  return {
    data: given.reduce((current, place) => changed(current, place, undefined), rest),
    setting: [...given.map(formatPath), ...gone].join(', '),
    done: (spec) => `left out, so ${instead(spec)}`,
  };
}

/** A copy with another value at the path; undefined removes it. */
function changed(data: unknown, [key, ...deeper]: Path, value: unknown): unknown {
  if (key === undefined) return value;
  if (Array.isArray(data)) {
    return data.flatMap((item: unknown, index) => {
      if (index !== Number(key)) return [item];
      const next = changed(item, deeper, value);
      return next === undefined ? [] : [next];
    });
  }
  const { [String(key)]: inner, ...rest } = record(data);
  const next = changed(inner, deeper, value);
  return next === undefined ? rest : { ...record(data), [String(key)]: next };
}

function refusal(findings: readonly Finding[], data: unknown): Failure {
  const lines = findings.map(({ path, message }) => {
    const host = path[1] === 'hosts' && path.length > 2 ? valueAt(path.slice(0, 3), data) : undefined;
    return `${host === undefined ? formatPath(path.slice(1)) : String(record(host).name)}: ${message}`;
  });
  return new Failure('CLUSTER_FILE', 'trivet cannot build this cluster', {
    remedy: 'correct the hosts in the file that you named, and run the command again',
    findings: Array.from(new Set(lines)),
  });
}
