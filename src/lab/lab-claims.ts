/** Registers lab names on this computer: network namespaces are shared by all state directories. */

import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hostScript } from '../local/host-script.ts';
import { Failure } from '../model/failure.ts';
import { labDirectories } from './lab-directories.ts';
import { withLock } from './local-lock.ts';
import { runTool } from './run-tool.ts';
import { applySysctls, restoreSysctls } from './sysctls.ts';

/** Cleared when this computer boots, like the namespaces and the sysctls themselves. */
const directory = '/run/trivet';
const claims = join(directory, 'labs');
const saved = join(directory, 'sysctls.json');

/** Returns the lock file of a lab, which up, down and power use. */
export function labLockFile(lab: string): string {
  return join(directory, `lab-${lab}.lock`);
}

/** Claims a lab name and prepares the kernel of this computer. Throws LAB if another state directory has the name. */
export async function claimLab(lab: string): Promise<void> {
  await mkdir(claims, { recursive: true });
  await checkClaim(lab);
  await onBox(async () => {
    await writeFile(join(claims, lab), labDirectories(lab).directory);
    await applySysctls(saved);
    await runTool(['sh', '-c', hostScript('lab/load-modules.sh')]);
  });
}

/** Releases a lab name, and restores the sysctls after the last one. */
export async function releaseLab(lab: string): Promise<void> {
  await onBox(async () => {
    await rm(join(claims, lab), { force: true });
    if ((await claimedLabs()).length === 0) await restoreSysctls(saved);
  });
}

/** Throws LAB if another state directory has a lab of this name, which must not be changed or deleted from here. */
export async function checkClaim(lab: string): Promise<void> {
  const holder = await readFile(join(claims, lab), 'utf8').catch(() => undefined);
  const own = labDirectories(lab).directory;
  if (holder === undefined || holder === '' || holder === own) return;
  const state = holder.replace(/\/trivet\/labs\/[^/]*$/, '');
  throw new Failure('LAB', `there is another lab named ${lab} on this computer, in ${holder}`, {
    remedy: `Choose another --name, or delete that lab: XDG_STATE_HOME=${state} trivet lab down --name ${lab}`,
  });
}

/** Returns the lab names of this state directory that were claimed since this computer booted. */
export async function ownClaims(): Promise<readonly string[]> {
  const names = await claimedLabs();
  const holders = await Promise.all(names.map((lab) => readFile(join(claims, lab), 'utf8').catch(() => undefined)));
  return names.filter((lab, index) => holders[index] === '' || holders[index] === labDirectories(lab).directory);
}

function claimedLabs(): Promise<readonly string[]> {
  return readdir(claims).catch(() => []);
}

function onBox(work: () => Promise<void>): Promise<void> {
  return withLock(join(directory, 'box.lock'), work, { onWait: () => undefined });
}
