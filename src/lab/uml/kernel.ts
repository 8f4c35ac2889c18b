/** Builds the user-mode-linux kernel for practice hosts from Debian's source, and caches it by recipe. */

import { mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { cacheDirectory } from '../../local/directories.ts';
import { exists } from '../../local/exists.ts';
import { runLocal } from '../../local/run-local.ts';
import type { Emit } from '../../model/event.ts';
import { Failure } from '../../model/failure.ts';
import { buildSandbox } from '../build-sandbox.ts';
import { cachedImage } from '../image.ts';
import { withLock } from '../local-lock.ts';
import { runTool, toolPath } from '../run-tool.ts';
import { buildPackages, buildScript, kernelConfiguration, kernelName, layerFiles, sourceSuite } from './kernel-recipe.ts';

export interface Kernel {
  /** Contains the kernel with its libraries, and additional files for the image. */
  readonly directory: string;
  /** Debian source package and its version. */
  readonly source: string;
}

interface Context {
  readonly emit: Emit;
  readonly signal?: AbortSignal | undefined;
}

export interface KernelDirectories {
  /** Root directory for the kernel process: only the kernel and its libraries. */
  readonly runtime: string;
  /** A layer over the image: modules and units. */
  readonly layer: string;
}

export function kernelDirectories(directory: string): KernelDirectories {
  return { runtime: join(directory, 'runtime'), layer: join(directory, 'layer') };
}

/** Returns the kernel, and builds it if it is not in the cache. Throws LAB if that fails, or if this computer cannot run it. */
export async function cachedKernel(context: Context): Promise<Kernel> {
  if (process.arch !== 'x64') throw new Failure('LAB', 'practice hosts with their own kernel (user-mode-linux) need an x86-64 computer');
  await stat('/dev/net/tun').catch((cause: unknown) => {
    throw new Failure('LAB', '/dev/net/tun is missing, and practice hosts with their own kernel need it', {
      remedy: 'modprobe tun',
      cause,
    });
  });
  const directory = join(cacheDirectory(), 'kernels', kernelName());
  if (!(await exists(directory))) {
    const onWait = () =>
      context.emit({ kind: 'progress', task: 'kernel', message: 'waiting for another process that is building the same kernel' });
    await withLock(`${directory}.lock`, () => buildUnlessThere(directory, context), { onWait, signal: context.signal });
  }
  return { directory, source: (await readFile(join(directory, 'package'), 'utf8')).trim() };
}

async function buildUnlessThere(directory: string, { emit, signal }: Context): Promise<void> {
  if (await exists(directory)) return;
  const root = await cachedImage({ release: 'trixie', packages: buildPackages }, { emit, signal });
  const partial = `${directory}.partial`;
  const log = `${directory}.log`;
  await rm(partial, { recursive: true, force: true });
  await rm(log, { force: true });
  const upper = join(partial, 'upper');
  const work = join(partial, 'work');
  const mounted = join(partial, 'root');
  const build = join(upper, 'build');
  for (const path of [work, mounted, build, join(upper, 'etc/apt/apt.conf.d')]) await mkdir(path, { recursive: true });
  await writeFile(join(build, 'wanted'), `${kernelConfiguration.join('\n')}\n`);
  await writeFile(join(build, 'build'), buildScript);
  await writeFile(join(upper, 'etc/apt/apt.conf.d/99box'), await howTheBoxReachesMirrors(), { mode: 0o600 });
  await writeFile(join(upper, 'etc/resolv.conf'), await readFile('/etc/resolv.conf', 'utf8').catch(() => ''));
  await writeLayer(join(build, 'kernel/layer'));
  emit({ kind: 'progress', task: 'kernel', message: 'building the kernel for practice hosts with their own kernel', usualSeconds: 400 });
  const script =
    'mount -t overlay overlay -o "$1" "$2" && mount -t proc proc "$2/proc" && shift && exec chroot "$1" sh /build/build "$2" "$3"';
  const overlay = `lowerdir=${root},upperdir=${upper},workdir=${work}`;
  await runTool([...buildSandbox, 'sh', '-c', script, 'build', overlay, mounted, String(availableParallelism()), sourceSuite], {
    logFile: log,
    env: { DEBIAN_FRONTEND: 'noninteractive' },
    ...(signal === undefined ? {} : { signal }),
  });
  await rename(join(build, 'kernel'), directory);
  await rm(partial, { recursive: true, force: true });
}

async function writeLayer(layer: string): Promise<void> {
  for (const [path, content] of Object.entries(layerFiles)) {
    await mkdir(dirname(join(layer, path)), { recursive: true });
    await writeFile(join(layer, path), content);
  }
}

/** Copies the settings with which apt reaches the mirrors from this computer: proxies, retries, date checks. */
async function howTheBoxReachesMirrors(): Promise<string> {
  const argv = ['apt-config', 'dump', '--no-empty', '--format', '%F "%v";%n', 'Acquire'];
  const settings = await runLocal(argv, { env: { PATH: toolPath() } }).then(
    ({ stdout }) => stdout,
    () => '',
  );
  const reach = /^Acquire::(https?|ftp|Retries|ForceIPv[46]|Check-Valid-Until|Check-Date)\b/i;
  return settings
    .split('\n')
    .filter((line) => reach.test(line))
    .map((line) => `${line}\n`)
    .join('');
}
