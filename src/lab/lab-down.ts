/** Deletes a lab, even an incomplete one: processes, network devices, namespaces, cgroups, files. */

import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import { armedUndos, cancelUndo } from './armed-undo.ts';
import type { Cgroups } from './cgroups.ts';
import { detachEtcdDisks, etcdDisksAttached } from './etcd-disk.ts';
import { killHost } from './kill-host.ts';
import { checkClaim, labLockFile, ownClaims, releaseLab } from './lab-claims.ts';
import { labDirectories, labsDirectory } from './lab-directories.ts';
import { checkLabName, isHostName, labHostId, ownerOf, switchNamespace } from './lab-names.ts';
import { localCgroups } from './local-cgroups.ts';
import { withLock } from './local-lock.ts';
import { disconnectHost, namespaces, pullCable, removeNamespace } from './network.ts';
import { removeOperators } from './operator-group.ts';
import { runTool } from './run-tool.ts';
import { requireRoot } from './tools.ts';

interface Context {
  readonly emit: Emit;
  readonly signal?: AbortSignal;
}

/** Returns false if there is no such lab. Throws LAB with a list if something is left. */
export async function labDown(lab: string, { emit, signal }: Context): Promise<boolean> {
  checkLabName(lab);
  requireRoot();
  await checkClaim(lab);
  const onWait = () => emit({ kind: 'progress', task: 'lab', message: `waiting for another process that is changing lab ${lab}` });
  return withLock(labLockFile(lab), () => takeDown(lab, emit), { onWait, signal });
}

/** Returns the labs of this state directory. A lab is claimed or has a directory there before anything else of it exists. */
export async function labNames(): Promise<readonly string[]> {
  return [...new Set([...(await ownClaims()), ...(await readdir(labsDirectory()).catch(() => []))])].sort();
}

async function takeDown(lab: string, emit: Emit): Promise<boolean> {
  const cgroups = await localCgroups();
  const hosts = await existingHosts(lab, cgroups);
  const undos = await armedUndos(lab);
  const there =
    hosts.length > 0 || undos.length > 0 || (await labNames()).includes(lab) || (await namespaces()).includes(switchNamespace(lab));
  if (!there) return false;
  emit({ kind: 'progress', task: 'lab', message: `deleting lab ${lab} (${hosts.join(', ') || 'no hosts'})`, usualSeconds: 3 });
  // They would wait for the lock of this lab, and then boot a host of a deleted lab.
  for (const { machine } of undos) await cancelUndo(lab, machine);
  await Promise.all(
    hosts.map(async (host) => {
      await pullCable(lab, host);
      await killHost(labHostId(lab, host), cgroups);
      await disconnectHost(lab, host);
    }),
  );
  await removeNamespace(switchNamespace(lab));
  const { directory } = labDirectories(lab);
  await detachEtcdDisks(lab);
  for (const mount of (await mountsBelow(directory)).toReversed()) await runTool(['umount', '--lazy', mount]);
  await checkNothingLeft(lab, cgroups);
  await rm(directory, { recursive: true, force: true });
  await releaseLab(lab);
  if ((await cgroups.ids()).length === 0) removeOperators();
  return true;
}

/** Finds hosts by any of their parts: after a crash, some may exist without the others. */
async function existingHosts(lab: string, cgroups: Cgroups): Promise<readonly string[]> {
  const ids = [...(await namespaces()), ...(await cgroups.ids())];
  const owned = ids.flatMap((id) => {
    const owner = ownerOf(id);
    return owner?.lab === lab && owner.machine !== undefined ? [owner.machine] : [];
  });
  const kept = await readdir(labDirectories(lab).machines).catch(() => []);
  return [...new Set([...owned, ...kept.filter(isHostName)])].sort();
}

async function checkNothingLeft(lab: string, cgroups: Cgroups): Promise<void> {
  const ofLab = (names: readonly string[]) => names.filter((name) => ownerOf(name)?.lab === lab);
  const ids = ofLab(await cgroups.ids());
  const pids = (await Promise.all(ids.map((id) => cgroups.pids(id)))).flat();
  const findings = [
    ...pids.map((pid) => `process ${pid}`),
    ...(await armedUndos(lab)).map(({ pid, machine }) => `process ${pid}, which will undo the fault of a drill on ${machine}`),
    ...(await etcdDisksAttached(lab)).map((device) => `loop device ${device}`),
    ...ids.map((id) => `cgroup ${id}`),
    ...ofLab(await namespaces()).map((name) => `network namespace ${name}`),
    ...(await mountsBelow(labDirectories(lab).directory)).map((mount) => `mount ${mount}`),
  ];
  if (findings.length === 0) return;
  throw new Failure('LAB', `lab ${lab} was not completely deleted`, {
    findings,
    remedy: `Run the command again: trivet lab down --name ${lab}`,
  });
}

/** Returns the mount points below a directory in this process's mount namespace, parents first. */
async function mountsBelow(directory: string): Promise<readonly string[]> {
  const lines = (await readFile('/proc/self/mountinfo', 'utf8')).split('\n');
  const points = lines.flatMap(
    (line) => line.split(' ')[4]?.replace(/\\(\d{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8))) ?? [],
  );
  return points.filter((point) => point.startsWith(join(directory, '/')));
}
