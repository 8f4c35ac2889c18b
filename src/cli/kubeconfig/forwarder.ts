/** The process between kubectl and the apiservers: the proxy of trivet care on a loopback port. It sees only TLS. */

import { readFile, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Dataplane, Table } from '../../care/dataplane/dataplane.ts';
import { openProxy } from '../../care/dataplane/proxy/open-proxy.ts';
import { type OpenCare, openCare } from '../../care/open-care.ts';
import { openOwnClock } from '../../care/probe/own-clock.ts';
import { type CareSettings, defaultPace } from '../../care/settings.ts';
import { replaceFile } from '../../local/replace-file.ts';
import { Failure } from '../../model/failure.ts';
import { careRequest } from '../care/care-request.ts';
import { version } from '../version.ts';
import { type ForwarderSettings, forwarderSettings } from './forwarder-files.ts';

/** Longer than the credentials of credential.sh last. */
const idleMs = 15 * 60_000;

/** For a computer that may be a continent away. */
const pace = { ...defaultPace, everyMs: 400, timeoutMs: 500, suspectEveryMs: 200, checkEveryMs: 2000, checkTimeoutMs: 3000 };

const log = (): void => undefined;

/** Ends when its files or its context are gone. Throws CARE_DATAPLANE if the port is taken. */
export async function serveForwarder(directory: string): Promise<void> {
  await becomeOwnerOf(directory);
  for (let settings = await forwarderSettings(directory); settings !== undefined; ) {
    const { port } = settings;
    const proxy = openProxy({ ...careSettings(directory, settings), log });
    try {
      await proxy.apply(everyServer(careSettings(directory, settings)));
      // Not written in place: they may belong to root.
      await replaceFile(join(directory, 'pid'), String(process.pid), 0o600);
      await replaceFile(join(directory, 'used'), '', 0o600);
      while (settings?.port === port) settings = await forward(directory, settings, proxy);
    } finally {
      await proxy.close();
    }
  }
  await rm(join(directory, 'pid'), { force: true });
}

/** After `sudo kubectl`, the process and its files must still be the user's. */
async function becomeOwnerOf(directory: string): Promise<void> {
  const { uid, gid } = await stat(directory);
  if (process.getuid?.() !== 0 || uid === 0) return;
  process.setgroups?.([]);
  process.setgid?.(gid);
  process.setuid?.(uid);
}

/**
 * Returns the next settings; undefined: the forwarder is no longer needed. While it is idle it probes nothing, but listens: a client with
 * its own credentials, such as `kubectl --token`, does not run the plugin that would start it.
 */
async function forward(directory: string, current: ForwarderSettings, proxy: Dataplane): Promise<ForwarderSettings | undefined> {
  const settings = careSettings(directory, current);
  let care: OpenCare | undefined;
  try {
    for (; ; await delay(2000)) {
      const next = await forwarderSettings(directory);
      if (!isDeepStrictEqual(next, current)) return next;
      if (await isInUse(directory, proxy)) {
        care ??= await probe(settings, proxy);
        continue;
      }
      await care?.close();
      care = undefined;
      await proxy.apply(everyServer(settings));
      if (!(await readFile(current.kubeconfig ?? '', 'utf8').catch(() => '')).includes(basename(directory))) return undefined;
    }
  } finally {
    await care?.close();
  }
}

async function isInUse(directory: string, proxy: Dataplane): Promise<boolean> {
  const used = await stat(join(directory, 'used')).catch(() => undefined);
  return Date.now() - (used?.mtimeMs ?? 0) < idleMs || (await proxy.connections()).size > 0;
}

/** The proxy and its connections outlast the probes. If no server answers, this computer may be offline, so clients may wait. */
function probe(settings: CareSettings, proxy: Dataplane): Promise<OpenCare> {
  const apply = (table: Table) => proxy.apply(table.kind === 'reject' ? everyServer(settings) : table);
  const openDataplane = async (): Promise<Dataplane> => ({ ...proxy, apply, close: async () => undefined });
  const deps = { version, signal: new AbortController().signal, environment: {}, log, clock: openOwnClock(), openDataplane };
  return openCare(settings, deps, () => undefined);
}

function everyServer({ backends }: CareSettings): Table {
  return { kind: 'serve', targets: backends.map((address) => ({ address, weight: 1 })) };
}

function careSettings(directory: string, { port, servers, serverName }: ForwarderSettings): CareSettings {
  const flags = [`--vs=127.0.0.1:${port}`, `--rs=${servers.join()}`, '--backend=proxy', `--health-server-name=${serverName}`];
  const request = careRequest([...flags, `--ca-file=${directory}/ca.crt`, `--state-directory=${directory}`], { environment: {} });
  if (request.kind !== 'guard') throw new Failure('INTERNAL', 'the flags of the forwarder ask for another action');
  return { ...request.settings, pace };
}
