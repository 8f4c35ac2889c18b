/** A ClusterSpec → the text of a cluster file with the same meaning: the output of `trivet init`. */

import { isDeepStrictEqual } from 'node:util';
import { Document, isMap, isPair, isScalar, isSeq, visit } from 'yaml';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import { yamlStyle } from '../model/yaml-style.ts';
import { schemeOf } from '../schemes/schemes.ts';
import { clusterFileData, usualSsh } from './cluster-file-data.ts';
import type { SshDefaults } from './cluster-spec.ts';
import type { Path } from './finding.ts';
import { descriptionAt } from './known-keys.ts';
import { record, takeOut } from './record.ts';
import { validate } from './validate.ts';

export interface RenderOptions {
  /** Every setting with its description. Default: what differs from the defaults, and the version. */
  readonly full?: boolean;
  /** Path or address of the JSON Schema, for editors. */
  readonly schema?: string;
  /** Of this computer: `root` and port 22 are written where its ssh_config has other values. */
  readonly sshDefaults?: SshDefaults | undefined;
}

/** Where editors find the JSON Schema of the format. */
export const schemaComment = '# yaml-language-server: $schema=';

/** Parsing the text gives the same spec again. */
export function renderClusterFile(spec: ClusterSpec, { full = false, schema, sshDefaults }: RenderOptions = {}): string {
  const data = clusterFileData(spec, usualSsh(spec.hosts));
  const document = new Document(full ? data : shortened(data, spec, sshDefaults), yamlStyle);
  if (full) describe(document, data);
  const hosts = document.getIn(['spec', 'hosts']);
  for (const host of isSeq(hosts) ? hosts.items : []) {
    // One line for each host, unless it has nested settings.
    if (isMap(host)) host.flow = !['ssh', 'labels', 'taints'].some((key) => host.has(key));
  }
  const hint = full ? '' : ' trivet explain spec lists all settings.';
  const editors = schema === undefined ? '' : `${schemaComment}${schema}\n`;
  return `${editors}# trivet plan shows what would be done, trivet up does it.${hint}\n${document.toString(yamlStyle)}`;
}

/** Three control-plane nodes and a worker, with addresses to replace. */
export function exampleClusterFile(options?: RenderOptions): string {
  const host = (name: string, address: string, role: string) => ({ name, address, roles: [role] });
  const hosts = [
    host('m1', '192.0.2.11', 'master'),
    host('m2', '192.0.2.12', 'master'),
    host('m3', '192.0.2.13', 'master'),
    host('w1', '192.0.2.21', 'worker'),
  ];
  const data = {
    apiVersion: 'trivet.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: 'kubernetes' },
    spec: { hosts, nodeFailover: 'fast' },
  };
  const { spec } = validate(data, anywhere);
  return spec === undefined ? '' : renderClusterFile(spec, options);
}

/** For validation; the paths of a spec are absolute. */
const anywhere = { directory: '/', home: '/', allowEven: true };

/** Removes each setting that does not change the meaning of the file. */
function shortened(
  whole: ReturnType<typeof clusterFileData>,
  wholeSpec: ClusterSpec,
  sshDefaults: SshDefaults | undefined,
): Readonly<Record<string, unknown>> {
  // Each attempt validates the file, and one worker of each kind tells as much as thousands.
  const kinds = Map.groupBy(wholeSpec.hosts, ({ name, roles, ssh, adopted }) =>
    roles.join() === 'worker' ? JSON.stringify([ssh, adopted]) : name,
  );
  const sample = new Set(Array.from(kinds.values(), ([first]) => first));
  const isSampled = (_: unknown, index: number) => sample.has(wholeSpec.hosts[index]);
  const spec = { ...wholeSpec, hosts: wholeSpec.hosts.filter(isSampled) };
  const data: Readonly<Record<string, unknown>> = { ...whole, spec: { ...whole.spec, hosts: whole.spec.hosts.filter(isSampled) } };
  const contexts = sshDefaults === undefined ? [anywhere] : [anywhere, { ...anywhere, sshDefaults }];
  const means = (candidate: unknown) =>
    contexts.every((context) => isDeepStrictEqual(plain(validate(candidate, context).spec), plain(spec)));
  const oneWord = { ...data, spec: { ...record(data.spec), scheme: schemeOf(spec.schemeOptions).variant } };
  let short = means(oneWord) ? oneWord : data;
  for (const path of settings(data)) {
    const [, candidate] = takeOut(short, path);
    if (means(candidate)) short = candidate;
  }
  return { ...short, spec: { ...record(short.spec), hosts: whole.spec.hosts } };
}

/** Sections before their keys. The version is not among them: a later release will have another default. */
function settings(data: Readonly<Record<string, unknown>>): readonly Path[] {
  const sections = Object.entries(record(data.spec)).filter(([key]) => key !== 'hosts');
  return sections.flatMap(([key, value]) => {
    const keys = Object.keys(record(value)).map((inner) => ['spec', key, inner]);
    return key === 'kubernetes' ? keys.filter((path) => path.at(-1) !== 'version') : [['spec', key], ...keys];
  });
}

function plain(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value));
}

/** Adds the description of each setting as a comment above it; hosts and raw configuration get one comment. */
function describe(document: Document, data: unknown): void {
  visit(document, {
    Pair: (_, { key, value }, ancestors) => {
      const path = [...ancestors.flatMap((node) => (isPair(node) ? [String(node.key)] : [])), String(key)];
      if (path[0] !== 'spec' || path.length === 1 || !isScalar(key)) return undefined;
      const lines = (descriptionAt(path, data) ?? '').matchAll(/(.{1,110})(?: |$)/g);
      key.commentBefore = Array.from(lines, ([, line]) => ` ${line}`).join('\n') || null;
      key.spaceBefore = path.length === 2 && path[1] !== 'kubernetes';
      return path.length === 2 && isMap(value) ? undefined : visit.SKIP;
    },
  });
}
