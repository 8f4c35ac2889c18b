/** Creates a lab, or boots its hosts that are off. Does not change running hosts. */

import { mkdir, readFile, statfs, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { exists } from '../local/exists.ts';
import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import { defaultKubernetesVersion } from '../versions/versions.ts';
import { bootHost } from './boot.ts';
import type { Cgroups } from './cgroups.ts';
import { clusterFile } from './cluster-file.ts';
import { etcdDiskLimits } from './etcd-disk.ts';
import { checkExtras, packagesOfExtras, setUpExtras } from './extras.ts';
import { ensureHostDisk, knownHostsLine } from './host-disk.ts';
import { cachedImage } from './image.ts';
import type { ImageRecipe, Release } from './image-recipe.ts';
import { killHost } from './kill-host.ts';
import { checkClaim, claimLab, labLockFile } from './lab-claims.ts';
import { labDirectories } from './lab-directories.ts';
import { type Lab, readLabFile, writeLabFile } from './lab-file.ts';
import { checkLabName, labHostId } from './lab-names.ts';
import { gatewayOf, type LabHost, type LabShape, labNetwork, planHosts } from './lab-plan.ts';
import { waitForSsh } from './lab-ssh.ts';
import { hasCgroupV1, localCgroups } from './local-cgroups.ts';
import { withLock } from './local-lock.ts';
import { cableIsUp, connectHost, ensureSwitch } from './network.ts';
import { runTool } from './run-tool.ts';
import { ensureTools, requireRoot } from './tools.ts';
import { cachedKernel } from './uml/kernel.ts';

export interface LabUpInput {
  /** The cluster file gets the scheme vip-on-masters instead of the default. */
  readonly vip?: boolean | undefined;
  readonly name: string;
  readonly shape: LabShape;
  /** Debian release; default trixie (13). */
  readonly release?: Release;
  /** Debian packages to install on the hosts, by name or as absolute paths of .deb files; default none. */
  readonly packages?: readonly string[];
  /** Programs of real hosts that run on all of them, such as docker or ufw: see extras.ts. Default none. */
  readonly extras?: readonly string[];
  /** Size in MB of a separate disk for etcd on every control-plane node and etcd host; default none. */
  readonly etcdDiskMb?: number;
  /** Bundle to set in the cluster file. */
  readonly bundle?: string;
  readonly emit: Emit;
  readonly signal?: AbortSignal;
}

export interface LabUpResult {
  readonly lab: Lab;
  /** Absolute path of the cluster file. */
  readonly clusterFile: string;
  /** Hosts that were booted; none if the lab was already running. */
  readonly booted: readonly string[];
}

/** Throws USAGE, LAB or TOOL_MISSING. Can be interrupted at any point: the next `up` continues, and `down` deletes everything. */
export async function labUp(input: LabUpInput): Promise<LabUpResult> {
  const { emit, signal } = input;
  const name = checkLabName(input.name);
  const hosts = planHosts(input.shape);
  checkDiskSize(input.etcdDiskMb);
  const extras = checkExtras(input.extras ?? []);
  requireRoot();
  await checkClaim(name);
  await ensureTools(emit, signal);
  const onWait = () => emit({ kind: 'progress', task: 'lab', message: `waiting for another process that is changing lab ${name}` });
  return withLock(labLockFile(name), () => bringUp({ ...input, extras }, hosts), { onWait, signal });
}

async function bringUp(input: LabUpInput, hosts: readonly LabHost[]): Promise<LabUpResult> {
  const { name, extras = [], emit, signal } = input;
  const earlier = await readLabFile(name);
  if (earlier !== undefined) checkShape(earlier, input, hosts);
  const { release = 'trixie', packages = [] } = input;
  const recipe = { release, packages: [...packages, ...packagesOfExtras(extras)] };
  const images = { ...earlier?.images };
  for (const { release: own } of hosts)
    if (own !== undefined) images[own] ??= await cachedImage({ ...recipe, release: own }, { emit, signal });
  const image = earlier?.image ?? Object.values(images)[0] ?? (await cachedImage(recipe, { emit, signal }));
  const kernel = earlier?.kernel ?? (await kernelOf(hosts, recipe, { emit, signal }));
  signal?.throwIfAborted();
  await claimLab(name);
  const directories = labDirectories(name);
  await mkdir(directories.machines, { recursive: true });
  const bundle = input.bundle === undefined ? earlier?.bundle : resolve(input.bundle);
  const created = earlier?.created ?? new Date().toISOString();
  const optional = { ...(bundle === undefined ? {} : { bundle }), ...(kernel === undefined ? {} : { kernel }), ...diskOf(input) };
  const lab: Lab = {
    formatVersion: 1,
    name,
    created,
    release,
    packages,
    ...(extras.length > 0 && { extras }),
    image,
    ...(Object.keys(images).length > 0 && { images }),
    ...optional,
    machines: hosts,
  };
  await writeLabFile(lab);
  await ensureKey(directories.key);
  await ensureSwitch(name);
  for (const host of hosts) await ensureHostDisk(name, host, { ...diskOf(input), release: host.release ?? release });
  const knownHosts = await Promise.all(hosts.map((host) => knownHostsLine(name, host)));
  await writeFile(directories.knownHosts, `${knownHosts.join('\n')}\n`);
  if (bundle !== earlier?.bundle || !(await exists(directories.clusterFile)))
    await writeFile(
      directories.clusterFile,
      clusterFile({
        ...{ lab: name, machines: hosts, keyFile: directories.key, knownHosts: directories.knownHosts, bundle },
        version: await versionIn(bundle),
        vip: input.vip,
        cgroupV1: await hasCgroupV1(),
        disk: await statfs(directories.machines),
      }),
    );
  const booted = await bootMissing(lab, { emit, signal });
  if (extras.length > 0) emit({ kind: 'progress', task: 'lab', message: `setting up ${extras.join(', ')}`, usualSeconds: 20 });
  await allDone(hosts.map((host) => setUpExtras(name, host, extras, signal)));
  return { lab, clusterFile: directories.clusterFile, booted };
}

/** The Kubernetes version of a bundle; the default without one, and for a .tar, which would have to be unpacked. */
async function versionIn(bundle: string | undefined): Promise<string> {
  const manifest = bundle === undefined ? '' : await readFile(join(bundle, 'manifest.json'), 'utf8').catch(() => '');
  return /"kubernetesVersion": *"(v[^"]+)"/.exec(manifest)?.[1] ?? defaultKubernetesVersion;
}

/** Returns undefined if no host has its own kernel. The image of such hosts needs kmod to load modules. */
async function kernelOf(
  hosts: readonly LabHost[],
  recipe: ImageRecipe,
  context: { readonly emit: Emit; readonly signal: AbortSignal | undefined },
): Promise<Lab['kernel']> {
  if (!hosts.some(({ kind }) => kind === 'uml')) return undefined;
  const kernel = await cachedKernel(context);
  const packages = [...new Set([...recipe.packages, 'kmod'])];
  return { ...kernel, image: await cachedImage({ ...recipe, packages }, context) };
}

async function bootMissing(
  lab: Lab,
  { emit, signal }: { readonly emit: Emit; readonly signal: AbortSignal | undefined },
): Promise<readonly string[]> {
  const cgroups = await localCgroups();
  const states = await Promise.all(lab.machines.map(async (host) => ({ host, on: await isOn(lab.name, host, cgroups) })));
  const off = states.filter(({ on }) => !on).map(({ host }) => host);
  const names = off.map((host) => host.name);
  if (off.length === 0) emit({ kind: 'progress', task: 'lab', message: `lab ${lab.name} is already running; nothing to do` });
  else emit({ kind: 'progress', task: 'boot', message: `booting ${names.join(', ')}`, usualSeconds: 2 + 2 * off.length });
  await allDone(off.map((host) => startHost(lab, host, cgroups)));
  await allDone(lab.machines.map((host) => waitForSsh(lab.name, host, { deadlineSeconds: 600, signal })));
  return names;
}

/** Whether a host has processes and its network is connected. */
export async function isOn(lab: string, host: LabHost, cgroups: Cgroups): Promise<boolean> {
  return (await cgroups.pids(labHostId(lab, host.name))).length > 0 && (await cableIsUp(lab, host));
}

/** Boots a host, after removing what a crash may have left of it. */
export async function startHost(lab: Lab, host: LabHost, cgroups: Cgroups): Promise<void> {
  if (!(await killHost(labHostId(lab.name, host.name), cgroups)))
    throw new Failure('LAB', `cannot kill all processes of ${host.name}`, { remedy: `trivet lab down --name ${lab.name}` });
  await connectHost(lab.name, host);
  await bootHost({ lab, host, cgroups });
}

function checkShape(lab: Lab, input: LabUpInput, hosts: readonly LabHost[]): void {
  const text = (value: Pick<Lab, 'machines' | 'release' | 'packages' | 'extras' | 'etcdDiskMb'>) =>
    [
      value.machines.map(({ name, kind }) => (kind === 'uml' ? `${name} (own kernel)` : name)).join(' '),
      value.machines.flatMap(({ release }) => release ?? []).join(' ') || `Debian ${value.release}`,
      ...(value.machines.some((host) => gatewayOf(host) !== labNetwork.controller) ? ['two subnets'] : []),
      ...(value.machines.some(({ filterSources }) => filterSources) ? ['filtered sources'] : []),
      ...value.packages,
      ...(value.extras ?? []).map((extra) => `with ${extra}`),
      ...(value.etcdDiskMb === undefined ? [] : [`disks of ${value.etcdDiskMb} MB for etcd`]),
    ].join(', ');
  const [existing, requested] = [
    text(lab),
    text({ machines: hosts, release: input.release ?? 'trixie', packages: input.packages ?? [], extras: input.extras, ...diskOf(input) }),
  ];
  if (existing === requested) return;
  throw new Failure('LAB', `lab ${lab.name} exists with other settings: it has ${existing}; requested: ${requested}`, {
    remedy: `Delete it with trivet lab down --name ${lab.name}, or choose another --name`,
  });
}

/** Unlike Promise.all, waits for all promises, so that no work continues after the lab's lock is released. */
async function allDone(work: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(work)) if (result.status === 'rejected') throw result.reason;
}

function diskOf({ etcdDiskMb }: LabUpInput): { readonly etcdDiskMb?: number } {
  return etcdDiskMb === undefined ? {} : { etcdDiskMb };
}

function checkDiskSize(megabytes: number | undefined): void {
  const { least, most } = etcdDiskLimits;
  if (megabytes === undefined || (Number.isInteger(megabytes) && megabytes >= least && megabytes <= most)) return;
  throw new Failure('USAGE', `the disk for etcd must have ${least} to ${most} MB, not ${megabytes}`, { remedy: 'Use --etcd-disk 512' });
}

async function ensureKey(key: string): Promise<void> {
  if ((await exists(key)) && (await exists(`${key}.pub`))) return;
  await runTool(['sh', '-c', 'rm -f "$1" "$1.pub" && exec ssh-keygen -q -t ed25519 -N "" -C trivet-lab -f "$1"', 'key', key]);
}
