/** What a plan was made from: the same on every computer that has the same files. */

import { readFile } from 'node:fs/promises';
import { findHelm } from '../../addons/helm.ts';
import { openAddon } from '../../addons/open-addon.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { partsOf } from '../../model/bundle.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import { Secret } from '../../model/secret.ts';
import { portableClusterFile } from '../../spec/portable-cluster-file.ts';
import type { Site } from '../decision.ts';
import type { Plan } from './plan.ts';

/** Texts by name; they have secrets. `decided`: the cluster of the run. Its bundle counts only if something is uploaded. */
export async function planInputs({ cluster }: Site, decided: Cluster, { steps }: Plan): Promise<ReadonlyMap<string, string>> {
  const { addons = [], controlPlaneFiles = [], extras, registries, podNetworkManifest, backup, absent } = cluster;
  const contentOf = (path: string | undefined) => path && readFile(path, 'base64');
  const bundled = partsOf(decided.openBundle).flatMap(({ manifest }) => manifest.files.map(({ sha256 }) => sha256));
  const all: readonly (readonly [string, unknown])[] = [
    [
      'the cluster file',
      [
        portableClusterFile(cluster),
        cluster.ended,
        absent?.hosts.map(({ host }) => [host.name, host.address]),
        absent?.addons,
        absent?.access,
      ],
    ],
    ...(await Promise.all(
      addons.map(
        async (addon) => [`the add-on ${addon.name}`, (await openAddon(addon, () => findHelm(cluster.openBundle))).digest] as const,
      ),
    )),
    ...controlPlaneFiles.map(({ path, content }) => [`the file ${path} of the control plane`, content] as const),
    ['a file of spec.files', extras?.files.map(({ sha256 }) => sha256)],
    ['a login or CA of the registries or the proxy', [registries, extras?.proxyLogin, extras?.proxyCa]],
    ['the manifest of the pod network', podNetworkManifest],
    ['the seal or the login of the storage', await Promise.all([backup.storage?.sealFile, backup.storage?.credentialsFile].map(contentOf))],
    ...(steps.some(({ kind }) => kind === 'upload') ? [['the bundle', bundled] as const] : []),
  ];
  return new Map(all.map(([name, value]) => [name, JSON.stringify([value], revealed)]));
}

/** A replacer gets the result of toJSON(), so it takes the value from its holder. */
function revealed(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  const own = this[key];
  return own instanceof Secret ? own.reveal() : value;
}

/** SHA-256 of the cluster's CA; undefined for new hosts. */
export async function authorityOf({ cluster, reader }: Site): Promise<string | undefined> {
  const read = reader();
  const traces = await Promise.all(masters(cluster).map((host) => unlessUnreadable(read(host, clusterTraces))));
  return traces.find((one) => one?.caSha256 !== undefined)?.caSha256;
}
