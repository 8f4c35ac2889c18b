/** Starts the forwarder in the background. */

import { spawn } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { trivetCommand } from '../../local/trivet-command.ts';
import { Failure } from '../../model/failure.ts';
import { forwarderDirectory, forwarderSettings, isListening } from './forwarder-files.ts';

/** Returns once it listens. Throws KUBECONFIG. */
export async function startForwarder(directory: string): Promise<void> {
  const port = (await forwarderSettings(directory))?.port;
  if (port === undefined) throw new Failure('KUBECONFIG', `${directory} has no settings of a forwarder`, { remedy: 'trivet kubeconfig' });
  if (await isListening(port)) return;
  const [program = '', ...args] = trivetCommand(['kubectl-forwarder', directory, '--serve']);
  const child = spawn(program, args, { cwd: '/', detached: true, stdio: 'ignore' });
  child.unref();
  for (const limit = AbortSignal.timeout(30_000); !limit.aborted; await delay(20)) {
    // It also ends if another one has just taken the port.
    const ended = child.exitCode !== null;
    if (await isListening(port)) return;
    if (ended) break;
  }
  throw new Failure('KUBECONFIG', `the forwarder does not listen on port ${port}`, { remedy: 'trivet kubeconfig' });
}

/** For clients that do not run the plugin. Never throws: the context may have no forwarder, and the plugin reports one that fails. */
export async function startForwarderOf(kubeconfig: string, context: string, lab: string | undefined): Promise<void> {
  await startForwarder(forwarderDirectory(kubeconfig, context, lab)).catch(() => undefined);
}
