/** Runs several read-only commands in one round trip: checking ten steps takes no longer than checking one. */

import { randomUUID } from 'node:crypto';
import { chunks } from '../model/chunks.ts';
import type { RunResult } from '../model/connection.ts';
import { quote } from '../model/quote.ts';
import { BATCH, script } from './host-scripts.ts';
import type { HostSession } from './host-session.ts';
import { commandFailure } from './must-run.ts';

/** The exit status of a command that was killed after one minute. */
export const timedOut = 124;

/** The time limit is for a round trip, so it must not have more commands than a host runs in some seconds. */
const commandsPerTrip = 96;

/** Returns the results in the order of the commands, whose standard input is empty. */
export async function runBatch(
  { connection, signal }: Pick<HostSession, 'connection' | 'signal'>,
  what: string,
  commands: readonly (readonly string[])[],
  timeoutSeconds = 90,
): Promise<readonly RunResult[]> {
  if (commands.length === 0) return [];
  if (commands.length > commandsPerTrip) {
    const results: RunResult[] = [];
    for (const some of chunks(commands, commandsPerTrip))
      results.push(...(await runBatch({ connection, signal }, what, some, timeoutSeconds)));
    return results;
  }
  const separator = `trivet-${randomUUID()}`;
  const stdin = quote([...commands.map(quote), separator]);
  const { code, stdout, stderr } = await connection.run(script(BATCH, separator), { stdin, signal, timeoutSeconds });
  // Not the output: that of a command may be secret.
  if (code !== 0) throw commandFailure(connection.host.name, what, stderr.trim() || `exit status ${code}`);
  const parts = stdout.split(`${separator} `).slice(1);
  if (parts.length < commands.length)
    throw commandFailure(connection.host.name, what, `only ${parts.length} of ${commands.length} commands answered`);
  return parts.slice(0, commands.length).map((answer) => {
    const [part = '', errors = ''] = answer.split(`${separator}:\n`);
    const end = part.indexOf('\n');
    return { code: Number(part.slice(0, end)), stdout: part.slice(end + 1).replace(/\n$/, ''), stderr: errors.replace(/\n$/, '') };
  });
}
