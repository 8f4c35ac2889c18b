/** The data of a cluster file → ClusterSpec, or all its problems. */

import type { ClusterSpec } from '../model/cluster-spec.ts';
import { mostHosts } from '../model/host.ts';
import { clusterSchema } from './cluster-schema.ts';
import { type PathContext, toClusterSpec } from './cluster-spec.ts';
import type { Finding } from './finding.ts';
import { meaningFindings } from './meaning-findings.ts';
import { record } from './record.ts';
import { shapeFindings } from './shape-findings.ts';

export interface ValidateOptions extends PathContext {
  /** Accept an even number of control-plane nodes, with a warning. */
  readonly allowEven: boolean;
}

export interface Validated {
  /** undefined if there are findings. */
  readonly spec: ClusterSpec | undefined;
  readonly findings: readonly Finding[];
  readonly warnings: readonly string[];
}

export function validate(given: unknown, options: ValidateOptions): Validated {
  const data = withDefaultTopology(given);
  const { hosts } = record(record(data).spec);
  if (Array.isArray(hosts) && hosts.length > mostHosts) {
    const message = `${hosts.length} hosts are too many for one cluster`;
    return { spec: undefined, findings: [{ path: ['spec', 'hosts'], at: 'key', message, expected: `at most ${mostHosts}` }], warnings: [] };
  }
  const parsed = clusterSchema.safeParse(data);
  const shape = parsed.success ? [] : shapeFindings(parsed.error.issues, data);
  const meaning = meaningFindings(data, options.allowEven);
  const findings = [...shape, ...meaning.findings];
  const spec = parsed.success && findings.length === 0 ? toClusterSpec(parsed.data, options) : undefined;
  return { spec, findings, warnings: meaning.warnings };
}

/** Whoever only raises the quota need not name the default. The schema cannot say so: the topology selects among its maps. */
function withDefaultTopology(data: unknown): unknown {
  const spec = record(record(data).spec);
  const etcd = record(spec.etcd);
  return Object.keys(etcd).join() === 'quota' ? { ...record(data), spec: { ...spec, etcd: { topology: 'stacked', ...etcd } } } : data;
}
