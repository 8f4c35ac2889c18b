/** What `trivet bundle create, merge, verify, sign and push` do. */

import type { Architecture, BundleContents } from '../../model/bundle.ts';
import { Failure } from '../../model/failure.ts';
import { runtimeIn } from '../../versions/container-runtime.ts';
import { defaultKubernetesVersion } from '../../versions/versions.ts';
import type { AddonFlags } from '../bundle-addons.ts';
import { interruptible } from '../interruptible.ts';
import { printProgress, secondsSince } from '../print-progress.ts';
import { type OutputFormat, printResult } from '../print-result.ts';

export interface CreateFlags extends AddonFlags {
  readonly from?: string;
  readonly mirror?: string;
  readonly registry?: string;
  readonly kubernetes?: readonly string[];
  readonly arch?: readonly string[];
  readonly release?: readonly string[];
  readonly output?: string;
  readonly refresh?: boolean;
  readonly containerd?: boolean;
}

export interface VerifyFlags {
  readonly publicKey?: string;
  readonly output?: OutputFormat;
}

export const bundleCreate = (flags: CreateFlags) => interruptible((signal) => create(flags, signal));
export const bundleMerge = (paths: readonly string[], output: string) => interruptible((signal) => merge(paths, output, signal));
export const bundleVerify = (path: string, flags: VerifyFlags) => interruptible((signal) => verify(path, flags, signal));
export const bundleSign = (path: string, key: string) => interruptible((signal) => sign(path, key, signal));
export const bundlePush = (registry: string, path: string | undefined) => interruptible((signal) => push(registry, path, signal));

async function create(flags: CreateFlags, signal: AbortSignal): Promise<void> {
  const from = flags.from === 'modules' ? 'source' : flags.from;
  if (from !== undefined && from !== 'release' && from !== 'source') {
    throw new Failure('USAGE', `unknown source ${from}`, { remedy: 'use --from release or --from source' });
  }
  const unknown = flags.release?.find((name) => !/^(buster|bullseye|bookworm|trixie|forky|duke|(old)*stable|testing)$/.test(name));
  if (unknown !== undefined) {
    throw new Failure('USAGE', `--release ${unknown} is not the name of a Debian release, such as trixie (13) or bookworm (12)`, {
      remedy: 'leave --release out: every bundle has programs for all distributions',
    });
  }
  const { createBundle } = await import('../../bundle/create-bundle.ts');
  const started = performance.now();
  const versions = flags.kubernetes;
  const rebuilds = [from, versions, flags.arch, flags.release, flags.containerd, flags.refresh].some((flag) => flag !== undefined);
  const forAddons = await (await import('../bundle-addons.ts')).addonOptions(flags, rebuilds);
  const bundle = await createBundle({
    ...forAddons,
    emit: printProgress(started),
    signal,
    ...(from !== undefined && { from }),
    ...(flags.mirror !== undefined && { mirror: flags.mirror }),
    ...(flags.registry !== undefined && { registry: flags.registry }),
    ...(versions !== undefined && { versions }),
    ...(flags.arch && { architectures: [...new Set(flags.arch.join().split(',').map(architectureOf))].sort() }),
    ...(flags.release !== undefined && { releases: flags.release }),
    ...(flags.output !== undefined && { output: flags.output }),
    ...(flags.containerd !== undefined && { containerd: flags.containerd }),
    ...(flags.refresh && { refresh: new Date().toISOString() }),
  });
  process.stderr.write(`${summary(bundle.contents)}, in ${secondsSince(started)} s\n`);
  process.stdout.write(`${flags.output ?? forAddons.output ?? bundle.directory}\n`);
}

function architectureOf(name: string): Architecture {
  if (/^(amd64|x86[_-]64|x64)$/i.test(name)) return 'amd64';
  if (/^(arm64|aarch64)$/i.test(name)) return 'arm64';
  throw new Failure('USAGE', `--arch ${name}: unknown architecture`, { remedy: 'use --arch amd64, --arch arm64, or --arch amd64,arm64' });
}

async function merge(paths: readonly string[], output: string, signal: AbortSignal): Promise<void> {
  const { mergeBundles } = await import('../../bundle/merge-bundles.ts');
  const started = performance.now();
  const { contents } = await mergeBundles(paths, { output, emit: printProgress(started), signal });
  process.stderr.write(`${summary(contents)}, in ${secondsSince(started)} s\n`);
  process.stdout.write(`${output}\n`);
}

async function verify(path: string, { publicKey, output }: VerifyFlags, signal: AbortSignal): Promise<void> {
  const { verifyBundle } = await import('../../bundle/verify-bundle.ts');
  const started = performance.now();
  const contents = await verifyBundle(path, { signal, ...(publicKey !== undefined && { trust: { publicKey } }) });
  const signed = publicKey === undefined ? '' : ', signed with this key';
  const digest = `sha256:${contents.digest}`;
  await printResult(output, {
    data: { path, digest, signatureVerified: publicKey !== undefined },
    text: () => `${path}: complete${signed}: ${summary(contents)}, read in ${secondsSince(started)} s\ndigest: ${digest}\n`,
  });
}

async function sign(path: string, key: string, signal: AbortSignal): Promise<void> {
  const { signBundle } = await import('../../bundle/sign-bundle.ts');
  const digest = await signBundle(path, { key, emit: printProgress(performance.now()), signal });
  process.stdout.write(`${path}: signed\ndigest: sha256:${digest}\n`);
}

async function push(registry: string, path: string | undefined, signal: AbortSignal): Promise<void> {
  const [{ pushImages }, { createdBundle }] = await Promise.all([
    import('../../bundle/push-images.ts'),
    import('../../bundle/find-bundle.ts'),
  ]);
  const bundle = path ?? (await createdBundle(defaultKubernetesVersion));
  if (bundle === undefined) {
    throw new Failure('USAGE', 'there is no bundle to push', {
      remedy: 'trivet bundle create; or name one: trivet bundle push REGISTRY PATH',
    });
  }
  const started = performance.now();
  const { mirror, hosts, images } = await pushImages(bundle, { registry, emit: printProgress(started), signal });
  const entries = hosts.map((host) => `    - { host: ${host}, mirror: ${mirror} }\n`).join('');
  process.stderr.write(`${images} images, in ${secondsSince(started)} s. For the cluster file:\n`);
  process.stdout.write(`spec:\n  registries:\n${entries}`);
}

/** `Kubernetes v1.37.3, 11 binaries, 4 image archives, 81 packages, containerd 2.3.8, 521 MB` */
function summary({ versions, files }: BundleContents): string {
  const count = (part: string) => files.filter((file) => file.part === part).length;
  const megabytes = Math.round(files.reduce((sum, file) => sum + file.bytes, 0) / 1e6);
  const binaries = count('binary');
  const all = (key: 'kubernetesVersion' | 'architecture') => [...new Set(versions.map((one) => one[key]))].join(' and ');
  const runtimes = new Set(files.flatMap(({ path }) => runtimeIn(path)?.containerd ?? []));
  const containerd = [...runtimes].map((version) => `containerd ${version}, `).join('');
  return `Kubernetes ${all('kubernetesVersion')}, ${binaries} ${binaries === 1 ? 'binary' : 'binaries'}, ${count('image')} image archives, ${count('package')} packages, ${containerd}${megabytes} MB, for ${all('architecture')}`;
}
