/** The process between kubectl and the apiservers: the proxy of trivet care on a loopback port. It sees only TLS. */

import { spawn } from 'node:child_process';
import { rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { openProxy } from '../../care/dataplane/proxy/open-proxy.ts';
import { type OpenCare, openCare } from '../../care/open-care.ts';
import { openOwnClock } from '../../care/probe/own-clock.ts';
import { defaultPace } from '../../care/settings.ts';
import { trivetCommand } from '../../local/trivet-command.ts';
import { Failure } from '../../model/failure.ts';
import { careRequest } from '../care/care-request.ts';
import { version } from '../version.ts';
import { type ForwarderSettings, forwarderSettings, isListening } from './forwarder-files.ts';

/** Longer than the credentials of credential.sh last. */
const idleMs = 15 * 60_000;

/** For a computer that may be a continent away. */
const pace = { ...defaultPace, everyMs: 400, timeoutMs: 500, suspectEveryMs: 200, checkEveryMs: 2000, checkTimeoutMs: 3000 };

/** Returns once it listens. Throws KUBECONFIG. */
export async function startForwarder(directory: string): Promise<void> {
  const port = (await forwarderSettings(directory))?.port;
  if (port === undefined) throw new Failure('KUBECONFIG', `${directory} has no settings of a forwarder`, { remedy: 'trivet kubeconfig' });
  if (await isListening(port)) return;
  const [program = '', ...args] = trivetCommand(['kubectl-forwarder', directory, '--serve']);
  spawn(program, args, { cwd: '/', detached: true, stdio: 'ignore' }).unref();
  for (const limit = AbortSignal.timeout(30_000); !limit.aborted; await delay(20)) if (await isListening(port)) return;
  throw new Failure('KUBECONFIG', `the forwarder does not listen on port ${port}`, { remedy: 'trivet kubeconfig' });
}

/** Ends when it is idle, when its files are gone, or if another one has the port. */
export async function serveForwarder(directory: string): Promise<void> {
  const pid = join(directory, 'pid');
  for (let settings = await forwarderSettings(directory); settings !== undefined; ) {
    const { promise: listening, resolve } = Promise.withResolvers<boolean>();
    const care = await open(directory, settings, () => resolve(true));
    try {
      if (!(await Promise.race([listening, delay(5000, false)]))) return;
      await writeFile(pid, String(process.pid));
      settings = await nextSettings(directory, settings, care);
    } finally {
      await care.close();
    }
  }
  await rm(pid, { force: true });
}

/** Waits for a change. undefined: the forwarder is no longer needed. */
async function nextSettings(
  directory: string,
  current: ForwarderSettings,
  { dataplane }: OpenCare,
): Promise<ForwarderSettings | undefined> {
  for (;;) {
    await delay(2000);
    const settings = await forwarderSettings(directory);
    if (!isDeepStrictEqual(settings, current)) return settings;
    const used = await stat(join(directory, 'used')).then(
      ({ mtimeMs }) => mtimeMs,
      () => 0,
    );
    if (Date.now() - used > idleMs && !(await dataplane.connections?.())?.size) return undefined;
  }
}

function open(directory: string, { port, servers, serverName }: ForwarderSettings, onApplied: () => void): Promise<OpenCare> {
  const flags = [`--vs=127.0.0.1:${port}`, `--rs=${servers.join()}`, '--backend=proxy', `--health-server-name=${serverName}`];
  const request = careRequest([...flags, `--ca-file=${directory}/ca.crt`, `--state-directory=${directory}`], { environment: {} });
  if (request.kind !== 'guard') throw new Failure('INTERNAL', 'the flags of the forwarder ask for another action');
  const deps = { version, signal: new AbortController().signal, environment: {}, log: () => undefined, clock: openOwnClock() };
  return openCare({ ...request.settings, pace }, { ...deps, openDataplane: async (input) => openProxy(input) }, onApplied);
}
