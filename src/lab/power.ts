/** Powers practice hosts off and on, and freezes them. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import { killHost } from './kill-host.ts';
import { claimLab, labLockFile } from './lab-claims.ts';
import { requireHost, requireLab } from './lab-file.ts';
import { labHostId } from './lab-names.ts';
import { waitForSsh } from './lab-ssh.ts';
import { isOn, startHost } from './lab-up.ts';
import { localCgroups } from './local-cgroups.ts';
import { withLock } from './local-lock.ts';
import { disconnectHost, ensureSwitch, pullCable } from './network.ts';
import { requireRoot } from './tools.ts';

export interface PowerInput {
  readonly lab: string;
  readonly machine: string;
  readonly emit: Emit;
  readonly signal?: AbortSignal | undefined;
  /** Called when the fault takes effect: the network is disconnected, or all processes are frozen. */
  readonly onActed?: () => void;
  /** The host boots with a small share of the processors, as a real one takes none from the others. */
  readonly aside?: boolean;
}

/**
 * Simulates a power failure: disconnects the network first, then kills all processes, which would otherwise still close their connections
 * (FIN, RST). The disk is kept, including data in the page cache. Returns false if the host was already off.
 */
export async function powerOff({ lab: name, machine, emit, signal, onActed }: PowerInput): Promise<boolean> {
  requireRoot();
  const lab = await requireLab(name);
  const host = requireHost(lab, machine);
  return locked({ name, emit, signal }, async () => {
    const cgroups = await localCgroups();
    const id = labHostId(name, host.name);
    await pullCable(name, host.name);
    onActed?.();
    emit({ kind: 'progress', task: 'power', message: `${host.name} is disconnected` });
    // In a drill, ending its processes would take the cores from the others just while they take over.
    if (onActed !== undefined) await Promise.allSettled([cgroups.freeze(id), cgroups.share(id, 'small'), delay(1500)]);
    const wasOn = (await cgroups.pids(id)).length > 0;
    const dead = await killHost(id, cgroups);
    await disconnectHost(name, host.name);
    if (!dead) throw new Failure('LAB', `cannot kill all processes of ${host.name}`, { remedy: `trivet lab down --name ${name}` });
    return wasOn;
  });
}

/**
 * Freezes all processes of a running host. Its network stays connected, and the kernel still answers ARP and TCP. Throws LAB if it is off.
 */
export async function freezeHost({ lab: name, machine, emit, signal, onActed }: PowerInput): Promise<void> {
  requireRoot();
  const host = requireHost(await requireLab(name), machine);
  await locked({ name, emit, signal }, async () => {
    const cgroups = await localCgroups();
    if (!(await isOn(name, host, cgroups)))
      throw new Failure('LAB', `cannot freeze ${host.name}: it is off`, {
        remedy: `trivet lab power on ${host.name} --name ${name}`,
      });
    await cgroups.freeze(labHostId(name, host.name));
    onActed?.();
    emit({ kind: 'progress', task: 'power', message: `${host.name} is frozen` });
  });
}

/** Boots a host from its disk, or resumes a frozen one, and waits until it is reachable. Returns false if it was already on. */
export async function powerOn({ lab: name, machine, emit, signal, aside }: PowerInput): Promise<boolean> {
  requireRoot();
  const lab = await requireLab(name);
  const host = requireHost(lab, machine);
  return locked({ name, emit, signal }, async () => {
    const cgroups = await localCgroups();
    await cgroups.thaw(labHostId(name, host.name));
    const on = await isOn(name, host, cgroups);
    if (!on) {
      emit({ kind: 'progress', task: 'boot', message: `booting ${host.name}`, usualSeconds: 4 });
      // After a reboot of this computer, only the disks are left.
      await claimLab(name);
      await ensureSwitch(name);
      await startHost(lab, host, cgroups);
      if (aside) await cgroups.share(labHostId(name, host.name), 'small');
    }
    await waitForSsh(name, host, { deadlineSeconds: 600, signal });
    return !on;
  });
}

function locked<T>(
  { name, emit, signal }: { readonly name: string; readonly emit: Emit; readonly signal: AbortSignal | undefined },
  work: () => Promise<T>,
): Promise<T> {
  const onWait = () => emit({ kind: 'progress', task: 'lab', message: `waiting for another process that is changing lab ${name}` });
  return withLock(labLockFile(name), work, { onWait, signal });
}
