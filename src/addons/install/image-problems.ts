/** Checks that the nodes can get each image of an add-on: from the bundle, from their own disks, or from a registry. */

import { containerImages } from '../../components/containerd/container-images.ts';
import { proxyEnvironment } from '../../components/containerd/proxy.ts';
import { processor } from '../../components/host/architecture.ts';
import { hostScript } from '../../local/host-script.ts';
import { type Addon, imagePattern, kindOf } from '../../model/addon.ts';
import type { Bundle } from '../../model/bundle.ts';
import { bundleFor, partsOf } from '../../model/bundle.ts';
import type { Problem } from '../../model/check.ts';
import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { listed } from '../../model/text.ts';
import { type AddonInput, addonProblem } from '../named-addon.ts';
import type { UsedImage } from '../objects.ts';

export function bundledImages(bundle: Bundle | undefined): ReadonlySet<string> {
  return new Set(partsOf(bundle).flatMap(({ manifest }) => manifest.files.flatMap(({ images = [] }) => images)));
}

export async function imageProblems(
  { cluster, read }: AddonInput,
  addon: Addon,
  images: readonly UsedImage[],
): Promise<readonly Problem[]> {
  const bundled = bundledImages(cluster.openBundle);
  const hosts = reachableHosts(cluster, nodes(cluster));
  const processors = await Promise.all(hosts.map((host) => read(host, processor)));
  /** `present`: the architectures that the image has; empty: one, which is not known. */
  const unfit = (image: string, present: readonly string[]): readonly Lack[] => {
    const lacks = processors.find((one) => !present.includes(one));
    if (lacks === undefined || (present.length === 0 && new Set(processors).size < 2)) return [];
    const names = listed(
      hosts.flatMap(({ name }, index) => (processors[index] === lacks ? name : [])),
      5,
    );
    const what = present.length === 0 ? 'only for one of the architectures of the nodes' : `not for ${lacks}, which ${names} would need`;
    return [{ image, why: `${what}: its pods need a nodeSelector for kubernetes.io/arch`, remedy: '' }];
  };
  const bundledFor = (image: string) =>
    processors.filter(
      (one, index) =>
        processors.indexOf(one) === index &&
        bundleFor(cluster.openBundle, one)?.manifest.files.some((file) => file.images?.includes(image)),
    );
  const check = async ([image, uses]: readonly [string, readonly UsedImage[]]): Promise<readonly Lack[]> => {
    if (!imagePattern.test(image)) return [{ image: JSON.stringify(image), why: 'not the name of an image', remedy: 'correct it' }];
    const has = await Promise.all(
      hosts.map(async (one) => (bundled.has(image) && !one.adopted) || (await read(one, containerImages)).has(image)),
    );
    const lacking = hosts[has.indexOf(false)];
    const host = lacking ?? (uses.some(({ always }) => always) ? hosts[0] : undefined);
    if (host === undefined) return bundled.has(image) ? unfit(image, bundledFor(image)) : [];
    const [verdict, ...words] = (await read(host, inRegistry(cluster, image))).split(' ');
    if (verdict === 'found') return unfit(image, words);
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

function inRegistry(cluster: Cluster, image: string): Fact<string> {
  const { registryOptions = [] } = cluster;
  const [, registry = '', path, tag] = /^([^/]+)\/([^:@]+)[:@](.+)$/.exec(image) ?? [];
  const options = registryOptions.find(({ host }) => host === registry);
  const base = (options?.mirror ?? `https://${registry.replace(/^docker\.io$/, 'registry-1.docker.io')}`).replace(/\/\/[^/]+/, '$&/v2');
  // This run may be the first to give containerd that mirror or CA.
  const script = `${options === undefined && cluster.proxy?.caFile === undefined ? '' : 'ctr() { false; }\n'}${hostScript('addons/install/find-image.sh')}`;
  return {
    name: `find-image ${image}`,
    argv: ['sh', '-c', script, 'find-image', image, `${base}/${path}/manifests/${tag}`],
    ...(cluster.proxy && { stdin: proxyEnvironment(cluster) }),
    parse: ({ stdout }) => stdout.trim(),
  };
}
