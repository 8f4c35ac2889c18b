/** The loops of the fencing agent. None of them waits for another: a slow API must not starve the watchdog. */

import type { Agent } from './agent.ts';
import { fenceSilent } from './fence-silent.ts';
import { ownNode } from './own-node.ts';
import { leaseMs } from './pledge.ts';
import type { Watchdog } from './watchdog.ts';

/** After the signal, it withdraws its pledge, and returns once its watchdog is disarmed. */
export async function runAgent(agent: Agent, dog: Watchdog, signal: AbortSignal): Promise<void> {
  const { settings, silentMs, sleep, now } = agent;
  const own = ownNode(agent, dog);
  const suspects = settings.masters.includes(settings.node) ? Object.keys(settings.addresses).filter((name) => name !== settings.node) : [];
  const busy = new Set<string>();
  let crowdSilentAt = Number.NEGATIVE_INFINITY;
  const examine = async (name: string) => {
    busy.add(name);
    const until = (await fenceSilent(agent, name, () => now() - crowdSilentAt)) + now();
    while (now() < until && silentMs(name) >= leaseMs) await sleep(500);
    busy.delete(name);
  };
  let hasLeft = false;
  const ticks = async () => {
    for (; !hasLeft; await sleep(1000)) {
      own.tick();
      if (suspects.filter((name) => silentMs(name) >= leaseMs).length * 2 > suspects.length) crowdSilentAt = now();
      for (const name of suspects) {
        if (silentMs(name) < leaseMs) agent.object(name, undefined);
        else if (!busy.has(name)) void examine(name);
      }
    }
  };
  const pledges = async () => {
    for (; !signal.aborted; await sleep(1000)) await own.reconcile();
    do await own.reconcile(true);
    while (dog.armed() && (await sleep(1000).then(() => true)));
    hasLeft = true;
  };
  await Promise.all([ticks(), pledges()]);
}
