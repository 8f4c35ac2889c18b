/** Implements `trivet care status`, which queries the daemon on this host through its socket. */

import { parseArgs } from 'node:util';
import { Failure, messageOf } from '../../model/failure.ts';
import { formatVersion } from '../format-version.ts';
import { environmentName } from './flags.ts';

/** Exit status 1 if new connections are refused; with --alive only if the daemon does not answer. */
export async function careStatus(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>> = process.env,
): Promise<number> {
  const { socket, output, alive } = statusFlags(args, environment);
  const { fetchStatus } = await import('../../care/show/fetch-status.ts');
  const status = await fetchStatus(socket);
  if (alive) return 0;
  if (output === 'json') process.stdout.write(`${JSON.stringify({ formatVersion, ...status }, null, 2)}\n`);
  else {
    const { careStatusText } = await import('../../care/show/status-text.ts');
    process.stdout.write(careStatusText(status, Date.now()));
  }
  return status.table === 'serve' ? 0 : 1;
}

/** Throws USAGE if the arguments are invalid. */
export function statusFlags(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): { readonly socket: string; readonly output: 'text' | 'json'; readonly alive: boolean } {
  const parsed = parse(args);
  const output = parsed.output ?? 'text';
  if (output !== 'text' && output !== 'json') {
    throw new Failure('USAGE', `-o ${output}: text or json`, { remedy: 'trivet care status -o json' });
  }
  return {
    socket: parsed.socket ?? environment[environmentName('socket')] ?? '/run/trivet-care/care.sock',
    output,
    alive: parsed.alive ?? false,
  };
}

function parse(args: readonly string[]): { readonly socket?: string; readonly output?: string; readonly alive?: boolean } {
  try {
    return parseArgs({
      args: [...args],
      options: { socket: { type: 'string' }, output: { type: 'string', short: 'o' }, alive: { type: 'boolean' } },
    }).values;
  } catch (cause) {
    const message = messageOf(cause);
    throw new Failure('USAGE', `trivet care status: ${message}`, {
      remedy: 'trivet care status [--socket FILE] [-o json] [--alive]',
      cause,
    });
  }
}
