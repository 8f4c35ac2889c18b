/** The cluster file of the last complete run. It tells what was applied to objects that earlier releases have left without a record. */

import { basename } from 'node:path';
import { parse, parseDocument } from 'yaml';
import type { Addon } from '../../model/addon.ts';
import type { FieldChange } from '../../model/change.ts';
import type { Cluster } from '../../model/cluster.ts';
import { masters, reachableHosts } from '../../model/cluster.ts';
import type { DnsOptions } from '../../model/cluster-spec.ts';
import { type Fact, parseOnce, type ReadFact } from '../../model/fact.ts';
import { Failure, unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import { isObject } from '../../model/json.ts';
import { refuseNewerClusterFile } from '../../model/stored-format.ts';
import { differences } from '../differences.ts';
import { fieldChange } from '../field-change.ts';
import { clusterFilePath } from './cluster-file.ts';

export interface FormerFile extends Cluster {
  readonly hadManifest: boolean;
}

/** `cluster` with the former DNS options, and the former hosts' names, roles, labels and taints. undefined: no run has completed. */
export async function formerFile(cluster: Cluster, master: Host, read: ReadFact): Promise<FormerFile | undefined> {
  const spec = await read(master, keptSpec);
  if (spec?.hosts === undefined) return undefined;
  const hosts = spec.hosts.map(({ name, roles, labels = {}, taints = [] }) => ({ ...master, name, roles, labels, taints }));
  return { ...cluster, hosts, dns: spec.dns ?? cluster.dns, hadManifest: 'manifest' in Object(spec.network?.cni) };
}

interface KeptSpec {
  readonly hosts?: readonly (Pick<Host, 'name' | 'roles'> & Partial<Host>)[];
  readonly addons?: readonly Addon[];
  readonly access?: readonly unknown[];
  readonly backup?: {
    readonly keep?: number;
    readonly keepDays?: number;
    readonly archive?: boolean;
    readonly copies?: { readonly url?: string; readonly directory?: string };
  };
  readonly fencing?: unknown;
  readonly dns?: DnsOptions;
  readonly network?: { readonly cni?: unknown };
}

/** Of the control-plane nodes that can be read and have one. A host that was off may have an older one. */
export async function keptSpecs(cluster: Cluster, read: ReadFact): Promise<readonly KeptSpec[]> {
  const found = await Promise.all(reachableHosts(cluster, masters(cluster)).map((host) => unlessUnreadable(read(host, keptSpec))));
  return found.filter((spec) => spec !== undefined);
}

export const keptSpec: Fact<KeptSpec | undefined> = {
  name: 'former-file',
  lasting: true,
  argv: ['cat', clusterFilePath],
  secret: true,
  parse: parseOnce(({ code, stdout }, host) => {
    refuseNewerClusterFile(stdout);
    const document = parseDocument(code === 0 ? stdout : '');
    const [error] = document.errors;
    if (error === undefined) return document.toJS()?.spec;
    throw new Failure('DAMAGED_RECORD', `${clusterFilePath} is damaged (line ${error.linePos?.[0].line} is not YAML)`, {
      remedy: 'delete it on that host; trivet up writes it again',
      ...(host && { host: host.name }),
    });
  }),
};

/** What differs between the file of the last run and the one that this run keeps. None for a new cluster. */
export async function fileChanges(cluster: Cluster, read: ReadFact): Promise<readonly FieldChange[]> {
  if (cluster.keptFile === undefined) return [];
  const [former] = await keptSpecs(cluster, read);
  if (!isObject(former)) return [];
  // The kept file leaves absent entries out.
  const { hosts = [], addons = [], access = [] } = cluster.absent ?? {};
  const absent = Object.entries({ hosts: hosts.map(({ host }) => host.name), addons, access }).flatMap(([list, names]) =>
    names.map((name) => `spec.${list}[${name}]`),
  );
  // In the kept file, NAME-values.yaml stands for an add-on's inline values.
  const asWritten = (spec: KeptSpec): JsonObject => {
    const kept = spec.addons?.map(({ valuesFiles = [], ...addon }) => {
      const named = cluster.addons?.find(({ name }) => name === addon.name)?.valuesFiles?.map((path) => basename(path));
      const files = valuesFiles.filter((file) => file !== `${addon.name}-values.yaml` || named?.includes(file));
      return {
        ...addon,
        valuesFiles: files.length > 0 ? files : undefined,
        values: files.length < valuesFiles.length ? '(not shown)' : undefined,
      };
    });
    return JSON.parse(JSON.stringify({ ...spec, addons: kept }));
  };
  return differences(asWritten(former), asWritten(parse(cluster.keptFile).spec), ['spec'])
    .map((one) => fieldChange(one))
    .map((one) => (absent.includes(one.path) ? { path: `${one.path}.state`, from: 'present', to: 'absent' } : one));
}
