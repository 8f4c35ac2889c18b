/** The open connection to a host, with root access. Reconnects on demand. */

import { setTimeout as delay } from 'node:timers/promises';
import { formatSshCommand } from '../local/ssh-login.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { becomeRoot } from './become-root.ts';
import { unfinished } from './command-failure.ts';
import type { ConnectionBudget } from './connection-budget.ts';
import { type Master, type MasterContext, openMaster } from './open-master.ts';
import type { RootAccess } from './remote-script.ts';
import { wasDropped } from './ssh-failure.ts';
import { startSession } from './start-session.ts';

export interface OpenLink {
  readonly master: Master;
  readonly root: RootAccess;
}

export interface ReopeningLink {
  /** Returns the open connection. Concurrent callers share one attempt to open it. */
  readonly get: (signal?: AbortSignal) => Promise<OpenLink>;
  /** Closes a connection that has no commands. The next get() opens it again, without a warning. */
  readonly suspend: () => Promise<void>;
  readonly isSuspended: () => boolean;
  readonly close: () => Promise<void>;
}

export interface LinkContext extends MasterContext {
  readonly budget: ConnectionBudget;
  readonly warn: (message: string, host: string) => void;
  /** Aborted when the run ends. What still runs then must not open a connection that nobody closes: this process would not end. */
  readonly ended: AbortSignal;
}

export function reopeningLink(host: Host, context: LinkContext): ReopeningLink {
  let current: OpenLink | undefined;
  let opening: Promise<OpenLink> | undefined;
  /** The broken link of the last warning: further attempts to reconnect stay silent. */
  let reported: OpenLink | undefined;
  let suspended = false;
  const refuseAfterEnd = () => {
    if (context.ended.aborted) throw new Failure('INTERRUPTED', `the run ended before this command on ${host.name}`, { host: host.name });
  };
  const open = async (signal: AbortSignal | undefined): Promise<OpenLink> => {
    if (current !== undefined && current !== reported) context.warn(`the connection to ${host.name} broke; reconnecting`, host.name);
    reported = current;
    try {
      current = await context.budget.login(() => {
        refuseAfterEnd();
        return openAsRoot(host, context, signal);
      });
    } finally {
      suspended = false;
    }
    return current;
  };
  return {
    get: async (signal) => {
      refuseAfterEnd();
      if (opening === undefined && current?.master.isOpen()) return current;
      opening ??= open(signal).finally(() => {
        opening = undefined;
      });
      return await opening;
    },
    suspend: async () => {
      const master = current?.master;
      suspended = master?.isOpen() === true;
      current = undefined;
      await master?.close();
    },
    isSuspended: () => suspended,
    close: async () => {
      await opening?.catch(() => undefined);
      await current?.master.close();
      current = undefined;
    },
  };
}

/** Milliseconds before each further attempt: about 10 s in total. */
const pauses = [500, 1000, 1500, 3000, 4000];

async function openPatiently(host: Host, context: LinkContext, signal: AbortSignal | undefined): Promise<Master> {
  for (const pause of pauses) {
    try {
      return await openMaster(context, host, signal);
    } catch (error) {
      if (!wasDropped(error)) throw error;
      await delay(pause, undefined, signal === undefined ? {} : { signal });
    }
  }
  return openMaster(context, host, signal);
}

async function openAsRoot(host: Host, context: LinkContext, signal: AbortSignal | undefined): Promise<OpenLink> {
  const master = await openPatiently(host, context, signal);
  if (master.hasSudo) return { master, root: { kind: 'sudo' } };
  const tryRoot = async (root: RootAccess) => await startSession({ link: master.link, root, script: 'true', timeoutSeconds: 30 }).outcome;
  try {
    const access = await becomeRoot(host, await context.passwords(host), tryRoot);
    switch (access.kind) {
      case 'root':
      case 'sudo':
      case 'sudo-with-password':
        return { master, root: access };
      case 'finished':
        throw new Failure('INTERNAL', `becoming root on ${host.name} ended in ${JSON.stringify(access.result)}`);
      default:
        throw unfinished({ host, sshCommand: formatSshCommand(host, context.prefix) }, 'the check for root access', access);
    }
  } catch (error) {
    await master.close();
    throw error;
  }
}
