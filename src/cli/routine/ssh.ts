/** Implements trivet ssh: OpenSSH itself, with the login of the cluster file. It asks for a password, if there is one. */

import { spawnSync } from 'node:child_process';
import { loginArguments } from '../../local/ssh-login.ts';
import { chosenHost } from '../../model/chosen-hosts.ts';
import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import { type ClusterOptions, readClusterSpec } from '../cluster-options.ts';
import { sshAccess } from '../enter-lab.ts';

export async function ssh(word: string, command: readonly string[], options: ClusterOptions): Promise<void> {
  const spec = await readClusterSpec(options, () => undefined);
  const host = chosenHost(spec, word);
  const { prefix = [], environment: env } = sshAccess(spec.lab);
  const terminal = process.stdin.isTTY && process.stdout.isTTY ? ['-t'] : [];
  const remote = command.length === 0 ? [] : [quote(command)];
  const [program = '', ...args] = [...prefix, 'ssh', ...terminal, ...loginArguments(host), '--', host.address, ...remote];
  const { status, error } = spawnSync(program, args, { stdio: 'inherit', env });
  if (error !== undefined)
    throw new Failure('TOOL_MISSING', `cannot run ${program}: ${error.message}`, { remedy: 'install the OpenSSH client' });
  process.exitCode = status ?? 255;
}
