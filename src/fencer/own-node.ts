/** Keeps the pledge of this node true: it pings its witnesses, and feeds the watchdog only while one of them answers. */

import { isDeepStrictEqual } from 'node:util';
import type { KubeNode } from '../model/api-objects.ts';
import { messageOf } from '../model/failure.ts';
import type { Agent } from './agent.ts';
import { leaseMs, type Pledge, pledgeKey, pledgeOf } from './pledge.ts';
import type { Watchdog } from './watchdog.ts';

/** A witness that is silent for longer leaves the pledge: nobody is fenced by a timer without the word of all in it. */
const goneMs = 30_000;
/** Without a lease for this long, the node tries to withdraw its pledge before the watchdog fires. */
const aloneMs = 5000;
const rereadMs = 60_000;

export interface OwnNode {
  /** Once a second. It waits for nothing. */
  readonly tick: () => void;
  /** Brings the watchdog and the pledge up to date. Never rejects. `isLeaving`: the agent ends. */
  readonly reconcile: (isLeaving?: boolean) => Promise<void>;
}

export function ownNode({ settings, boot, now, call, ownApi, object }: Agent, dog: Watchdog): OwnNode {
  const { node, addresses } = settings;
  const path = `/api/v1/nodes/${node}`;
  const answered = new Map<string, number>();
  const since = (name: string) => now() - (answered.get(name) ?? Number.NEGATIVE_INFINITY);
  const isLinked = () => settings.witnesses.some((name) => since(name) < leaseMs);
  const started = now();
  let leaseFrom = Number.NEGATIVE_INFINITY;
  let stored: { readonly pledge: Pledge | undefined; readonly at: number } | undefined;
  let isPledged = dog.armed() !== undefined;

  async function ping(name: string): Promise<void> {
    const [sent, linked] = [now(), isLinked()];
    if ((await call(addresses[name] ?? '', { kind: 'ping', node, boot: isPledged ? boot : '', isLinked: linked })) === undefined) return;
    answered.set(name, Math.max(sent, answered.get(name) ?? sent));
    if (linked && dog.armed()?.witnesses.includes(name) !== false) leaseFrom = Math.max(leaseFrom, sent);
  }

  /** Throws why the node cannot be fenced. */
  async function wanted(): Promise<Pledge> {
    const witnesses = settings.witnesses.filter((name) => since(name) < goneMs);
    if (settings.witnesses.length < 2) throw new Error('that needs three nodes');
    if (witnesses.length < 2 || now() - leaseFrom > aloneMs) throw new Error('too few other nodes answer its agent');
    const device = dog.armed()?.device ?? settings.watchdog;
    if (device !== settings.watchdog) throw new Error('its former watchdog is still armed');
    return { formatVersion: 1, boot, witnesses, ...(device && { seconds: await dog.seconds(device) }) };
  }

  /** The watchdog is always at least as strict as any pledge that the API may have. */
  async function store(pledge: Pledge | undefined): Promise<void> {
    const current: KubeNode | undefined = Object(await ownApi((api) => api.get(path, { timeoutSeconds: 2 })));
    const before = dog.armed()?.witnesses;
    const arm = (witnesses: readonly string[]) => settings.watchdog && dog.arm({ device: settings.watchdog, witnesses });
    if (current?.metadata === undefined && pledge !== undefined) throw new Error('the cluster has no such node');
    stored = undefined;
    if (pledge !== undefined) arm(pledge.witnesses.filter((name) => before?.includes(name) !== false));
    if (current?.metadata !== undefined && !isDeepStrictEqual(pledgeOf(current), pledge)) {
      const annotations = { [pledgeKey]: pledge === undefined ? null : JSON.stringify(pledge) };
      // A patch that has timed out must not land after a later one.
      const metadata = { annotations, resourceVersion: current.metadata.resourceVersion ?? '' };
      await ownApi((api) => api.patch(path, { metadata }, { timeoutSeconds: 2 }));
    }
    if (pledge === undefined) dog.disarm();
    else arm(pledge.witnesses);
    [stored, isPledged] = [{ pledge, at: now() }, pledge !== undefined];
  }

  const cannot = (why: unknown) =>
    object(node, { message: `it cannot be fenced: ${messageOf(why)}`, remedy: 'docs/data.md lists what fencing needs' });

  return {
    tick: () => {
      for (const name of settings.witnesses) void ping(name);
      if (now() - leaseFrom < leaseMs) dog.feed();
    },
    reconcile: async (isLeaving = false) => {
      if (!isLeaving && now() - started < leaseMs) return;
      const pledge = isLeaving ? undefined : await wanted().catch((why: unknown) => void cannot(why));
      try {
        // Without pods there is nothing to fence, as after trivet stop.
        if (pledge === undefined && dog.armed() && dog.isIdle()) dog.disarm();
        if (pledge === undefined && !dog.armed()) isPledged = false;
        if (isLeaving) for (const name of settings.witnesses) void ping(name);
        if (stored === undefined || !isDeepStrictEqual(stored.pledge, pledge) || now() - stored.at > rereadMs || (pledge && !isPledged))
          await store(pledge);
        if (pledge !== undefined) object(node, undefined);
      } catch (error) {
        if (pledge !== undefined && !isPledged) cannot(error);
      }
    },
  };
}
