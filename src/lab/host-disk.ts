/** Creates the disk of a practice host: a layer over the image with the host's name, IDs and keys. */

import { randomBytes } from 'node:crypto';
import { chmod, mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hasEtcdDisk, makeEtcdImage } from './etcd-disk.ts';
import type { Release } from './image-recipe.ts';
import { boundDirectories, hostDirectories, hostDirectoriesIn, labDirectories } from './lab-directories.ts';
import type { LabHost } from './lab-plan.ts';
import { hasCgroupV1 } from './local-cgroups.ts';
import { runTool } from './run-tool.ts';

/** Creates the disk if it does not exist, and replaces an incomplete one. */
export async function ensureHostDisk(
  lab: string,
  host: LabHost,
  { etcdDiskMb, release = 'trixie' }: { readonly etcdDiskMb?: number | undefined; readonly release?: Release } = {},
): Promise<void> {
  const { directory } = hostDirectories(lab, host.name);
  const there = await stat(directory).then(
    () => true,
    () => false,
  );
  if (there) return;
  const partial = `${directory}.partial`;
  await rm(partial, { recursive: true, force: true });
  const { upper, work, root, etcdImage, etcdDisk } = hostDirectoriesIn(partial);
  for (const path of [upper, work, root, ...boundDirectories.map(({ name }) => join(partial, name))])
    await mkdir(path, { recursive: true });
  if (etcdDiskMb !== undefined && hasEtcdDisk(host)) {
    await mkdir(etcdDisk);
    await makeEtcdImage(etcdImage, etcdDiskMb);
  }
  // The modes of directories in the upper layer override those in the image.
  await chmod(upper, 0o755);
  await mkdir(join(upper, 'etc/ssh'), { recursive: true });
  await writeFile(join(upper, 'etc/hostname'), `${host.name}\n`);
  await writeFile(join(upper, 'etc/hosts'), `127.0.0.1 localhost\n::1 localhost ip6-localhost\n${host.address} ${host.name}\n`);
  await writeFile(join(upper, 'etc/machine-id'), `${randomBytes(16).toString('hex')}\n`, { mode: 0o444 });
  const dropIn = async (of: string, text: string) => {
    await mkdir(join(upper, `etc/systemd/${of}.d`), { recursive: true });
    await writeFile(join(upper, `etc/systemd/${of}.d/10-lab.conf`), text);
  };
  // In a container on cgroup v1, an older systemd may miss that the last process of a unit has ended, and then waits for the whole timeout.
  if (release !== 'trixie' && (await hasCgroupV1())) await dropIn('system.conf', '[Manager]\nDefaultTimeoutStopSec=5s\n');
  // On the stripped image, the interface keeps the name vec0.
  if (host.kind === 'uml') await dropIn('system/trivet-lab-eth0.service', '[Unit]\nConditionPathExists=/usr/bin/perl\n');
  const hostKey = join(upper, 'etc/ssh/ssh_host_ed25519_key');
  await runTool(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', host.name, '-f', hostKey]);
  await mkdir(join(upper, 'root/.ssh'), { recursive: true, mode: 0o700 });
  await chmod(join(upper, 'root'), 0o700);
  await writeFile(join(upper, 'root/.ssh/authorized_keys'), await readFile(`${labDirectories(lab).key}.pub`), { mode: 0o600 });
  await rename(partial, directory);
}

/** Returns the host's line for known_hosts. */
export async function knownHostsLine(lab: string, host: LabHost): Promise<string> {
  const { upper } = hostDirectories(lab, host.name);
  const [type, key] = (await readFile(join(upper, 'etc/ssh/ssh_host_ed25519_key.pub'), 'utf8')).split(' ');
  return `${host.address} ${type} ${key}`;
}
