/** Checks that the nodes can get each image of an add-on: from the bundle, from their own disks, or from a registry. */

import { containerImages } from '../../components/containerd/container-images.ts';
import { hostScript } from '../../local/host-script.ts';
import { type Addon, imagePattern, kindOf } from '../../model/addon.ts';
import type { Bundle } from '../../model/bundle.ts';
import type { Problem } from '../../model/check.ts';
import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { type AddonInput, addonProblem } from '../named-addon.ts';
import type { UsedImage } from '../objects.ts';

export function bundledImages(bundle: Bundle | undefined): ReadonlySet<string> {
  return new Set(bundle?.manifest.files.flatMap(({ images = [] }) => images));
}

export async function imageProblems(
  { cluster, read }: AddonInput,
  addon: Addon,
  images: readonly UsedImage[],
): Promise<readonly Problem[]> {
  const bundled = bundledImages(cluster.openBundle);
  const hosts = reachableHosts(cluster, nodes(cluster));
  const check = async ([image, uses]: readonly [string, readonly UsedImage[]]): Promise<readonly Lack[]> => {
    if (!imagePattern.test(image)) return [{ image: JSON.stringify(image), why: 'not the name of an image', remedy: 'correct it' }];
    const has = await Promise.all(
      hosts.map(async (one) => (bundled.has(image) && !one.adopted) || (await read(one, containerImages)).has(image)),
    );
    const lacking = hosts[has.indexOf(false)];
    const host = lacking ?? (uses.some(({ always }) => always) ? hosts[0] : undefined);
    if (host === undefined) return [];
    const [verdict, ...words] = (await read(host, inRegistry(cluster, image))).split(' ');
    if (verdict === 'found') return [];
    if (verdict !== 'absent') return [{ image, why: `not checked, as ${words.join(' ')}`, remedy: '' }];
    const lack = (state: string, remedy: string) => [
      { image, why: `${state}, and a pull on ${host.name} would fail (${words.join(' ')})`, remedy },
    ];
    if (lacking === undefined) return lack('pulled at every start', 'set imagePullPolicy: IfNotPresent for its containers');
    if (bundled.has(image))
      return lack('not imported on adopted nodes', 'trivet bundle push REGISTRY; or there: ctr -n k8s.io images import ARCHIVE');
    const flag = kindOf(addon) === 'named' ? `--addon ${addon.name}` : '--image NAME_OR_ARCHIVE';
    return lack('not in the bundle', `trivet bundle create -f FILE ${flag}`);
  };
  const found = (await Promise.all([...Map.groupBy(images, ({ image }) => image)].map(check))).flat();
  return [...Map.groupBy(found, ({ why }) => why)].map(([why, same]) => {
    const remedy = same[0]?.remedy ?? '';
    return addonProblem(remedy === '' ? 'warning' : 'error', addon.name, `${same.map(({ image }) => image).join(', ')}: ${why}`, remedy);
  });
}

interface Lack {
  readonly image: string;
  readonly why: string;
  /** Empty for a warning. */
  readonly remedy: string;
}

function inRegistry({ registryOptions = [] }: Cluster, image: string): Fact<string> {
  const [, registry = '', path, tag] = /^([^/]+)\/([^:@]+)[:@](.+)$/.exec(image) ?? [];
  const options = registryOptions.find(({ host }) => host === registry);
  const base = (options?.mirror ?? `https://${registry.replace(/^docker\.io$/, 'registry-1.docker.io')}`).replace(/\/\/[^/]+/, '$&/v2');
  // This run may be the first to give containerd that mirror or CA.
  const script = `${options === undefined ? '' : 'ctr() { false; }\n'}${hostScript('addons/install/find-image.sh')}`;
  return {
    name: `find-image ${image}`,
    argv: ['sh', '-c', script, 'find-image', image, `${base}/${path}/manifests/${tag}`],
    parse: ({ stdout }) => stdout.trim(),
  };
}
