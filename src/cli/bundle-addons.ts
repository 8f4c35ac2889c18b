/** What `trivet bundle create` takes from the cluster file and from its flags for add-ons. */

import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { namedAddons } from '../addons/named-addons.ts';
import type { CreateOptions } from '../bundle/create-bundle.ts';
import { Failure } from '../model/failure.ts';
import { decodeText } from '../model/text.ts';
import { readClusterSpec } from './cluster-options.ts';

export interface AddonFlags {
  readonly file?: string;
  readonly addon?: readonly string[];
  readonly image?: readonly string[];
  readonly helm?: boolean;
}

/** `rebuilds`: other flags ask for other programs than the bundle of the cluster file has. */
export async function addonOptions(
  { file, addon = [], image = [], helm = false }: AddonFlags,
  rebuilds: boolean,
): Promise<Partial<CreateOptions>> {
  const names = namedAddons.map(({ name }) => name);
  const unknown = addon.find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new Failure('USAGE', `--addon ${unknown}: unknown add-on`, { remedy: `use ${names.join(', ')}; for your own: -f FILE` });
  const asks = helm || addon.length + image.length > 0;
  const usual = await readFile('cluster.yaml').then(decodeText, () => undefined);
  // A script from before add-ons may run beside any cluster.yaml.
  const path = file ?? (usual !== undefined && (asks || /^\s+"?addons"?:/m.test(usual)) ? 'cluster.yaml' : undefined);
  if (path === undefined && !asks) return {};
  const spec = path === undefined ? undefined : await readClusterSpec({ file: path, allowEven: true }, () => undefined);
  const { addons = [], registryOptions: registries = [], bundle, bundleTrust: trust } = spec ?? {};
  return {
    contents: { addons: [...addons, ...addon.map((name) => ({ name }))], images: image, helm, registries },
    ...(spec && { versions: [spec.kubernetes.version] }),
    ...(bundle !== undefined && !rebuilds && { output: bundle }),
    ...(bundle !== undefined && existsSync(bundle) && { base: { path: bundle, trust, whole: !rebuilds } }),
  };
}
