/** Boots a practice host. Returns when it is running, before it is reachable. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, readFile, stat } from 'node:fs/promises';
import { release } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { exists } from '../local/exists.ts';
import { trivetCommand } from '../local/trivet-command.ts';
import { Failure } from '../model/failure.ts';
import { quote } from '../model/quote.ts';
import type { Cgroups } from './cgroups.ts';
import { etcdDisk, etcdDiskDetached, hasEtcdDisk } from './etcd-disk.ts';
import { boundDirectories, hostDirectories } from './lab-directories.ts';
import type { Lab } from './lab-file.ts';
import { labHostId, namespacePath } from './lab-names.ts';
import type { LabHost } from './lab-plan.ts';
import { nspawnArguments, nspawnEnvironment } from './nspawn-arguments.ts';
import { toolPath } from './run-tool.ts';
import { umlEnvironment } from './uml/uml-arguments.ts';
import { umlCommand } from './uml/uml-command.ts';

interface BootInput {
  readonly lab: Lab;
  readonly host: LabHost;
  readonly cgroups: Cgroups;
}

interface Start {
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** Mounts the disk in the host's own mount namespace, so that it is unmounted when the last process of the host ends. */
const mountAndExec = 'mount -t overlay overlay -o "$1" "$2" && shift 2 && exec "$@"';

/** The host must be off and its network connected. Throws LAB with the end of the console log if it does not start. */
export async function bootHost(input: BootInput): Promise<void> {
  const { lab, host, cgroups } = input;
  const id = labHostId(lab.name, host.name);
  const { consoleLog } = hostDirectories(lab.name, host.name);
  const { argv, environment } = host.kind === 'uml' ? await umlStart(input) : await nspawnStart(input);
  await cgroups.create(id);
  // nspawn exits with 133 for a reboot. A shell outside the host then boots it anew, with an empty network namespace.
  const homes = ['HOME', 'XDG_STATE_HOME', 'XDG_CACHE_HOME'].flatMap((name) => (process.env[name] ? [`${name}=${process.env[name]}`] : []));
  const again = quote(['env', ...homes, ...trivetCommand(['lab', 'power', 'on', host.name, '--name', lab.name])]);
  const [program, ...rest] = ['/bin/sh', '-c', `"$@"; [ $? = 133 ] && cd / && exec ${again}`, 'host', ...cgroups.enter(id, argv)];
  const log = await open(consoleLog, 'a');
  try {
    // In its own session: the host outlives this process and does not receive its Ctrl-C.
    const child = spawn(program, rest, {
      detached: true,
      stdio: ['ignore', log.fd, log.fd],
      env: { PATH: toolPath(), ...environment },
    });
    child.unref();
    const died = once(child, 'exit').then(() => true);
    if (await Promise.race([died, delay(300, false)])) throw await startFailure(host.name, consoleLog);
  } finally {
    await log.close();
  }
}

async function nspawnStart({ lab, host, cgroups }: BootInput): Promise<Start> {
  const image = lab.images?.[host.release ?? ''] ?? lab.image;
  await checkThere(lab, image);
  const id = labHostId(lab.name, host.name);
  const { directory, upper, work, root } = hostDirectories(lab.name, host.name);
  const disk = lab.etcdDiskMb !== undefined && hasEtcdDisk(host) ? etcdDisk(lab.name, host.name) : undefined;
  if (disk !== undefined) await etcdDiskDetached(lab.name, host.name);
  const binds = boundDirectories.map(({ name, path }) => ({ source: join(directory, name), path }));
  const nspawn = nspawnArguments({
    id,
    hostName: host.name,
    root,
    namespacePath: namespacePath(id),
    binds: [...binds.filter(({ path }) => disk?.binds.every((bind) => bind.path !== path) ?? true), ...(disk?.binds ?? [])],
    kernelFiles: await kernelFiles(),
    initArguments: cgroups.nspawn.initArguments,
  });
  const overlay = `lowerdir=${image},upperdir=${upper},workdir=${work}`;
  return {
    argv: [
      ...['unshare', '--mount', '--propagation', 'slave', '--', ...(disk?.before ?? [])],
      ...['/bin/sh', '-c', mountAndExec, 'boot', overlay, root, ...nspawn],
    ],
    environment: { ...nspawnEnvironment, ...cgroups.nspawn.environment },
  };
}

/** kubeadm wants the configuration of the kernel. The kubelet refuses swap, which only this computer could turn off. */
async function kernelFiles(): Promise<readonly string[]> {
  const config = `/boot/config-${release()}`;
  return [...((await exists(config)) ? [config] : []), ...((await exists('/proc/swaps')) ? ['/dev/null:/proc/swaps'] : [])];
}

async function umlStart({ lab, host }: BootInput): Promise<Start> {
  if (lab.kernel === undefined) throw new Failure('INTERNAL', `lab ${lab.name} has no kernel for ${host.name}`);
  const { directory, image } = lab.kernel;
  for (const path of [directory, image]) await checkThere(lab, path);
  return { argv: umlCommand({ lab: lab.name, host, image, kernel: directory }), environment: umlEnvironment };
}

/** The cache may have been cleared since the lab was created. */
async function checkThere(lab: Lab, path: string): Promise<void> {
  await stat(path).catch((cause: unknown) => {
    throw new Failure('LAB', `${path} was deleted, and lab ${lab.name} needs it`, { remedy: `trivet lab down --name ${lab.name}`, cause });
  });
}

async function startFailure(host: string, log: string): Promise<Failure> {
  const console = await readFile(log, 'utf8').catch(() => '');
  return new Failure('LAB', `${host} did not start: ${console.trim().split('\n').at(-1)}`, { host, log });
}
