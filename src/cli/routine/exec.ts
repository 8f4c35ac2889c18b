/** Implements trivet exec: one command on many hosts at once. */

import { Writable } from 'node:stream';
import { chosenHosts } from '../../model/chosen-hosts.ts';
import { messageOf } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { quote } from '../../model/quote.ts';
import { usersCommand } from '../../operations/inspect/host-commands.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { type Session, withCluster } from '../with-cluster.ts';

interface ExecOptions extends ClusterOptions {
  readonly on?: readonly string[];
  readonly timeout: number;
  readonly output?: OutputFormat;
}

interface Executed {
  readonly host: string;
  /** null: the command did not end; `error` says why. */
  readonly code: number | null;
  /** Standard output and standard error. */
  readonly output: string;
  readonly truncated: boolean;
  readonly error?: string;
}

const mostBytes = 1024 ** 2;

export async function exec(argv: readonly string[], options: ExecOptions): Promise<void> {
  await withCluster(options, { bundle: false }, async (session) => {
    const chosen = chosenHosts(
      session.cluster,
      (options.on ?? []).flatMap((words) => words.split(',')),
    );
    const hosts = await Promise.all(chosen.map((host) => execOn(session, host, argv, options.timeout)));
    await printResult(options.output, { data: { hosts }, text: () => groupedOutput(hosts) });
    if (/\s/.test(argv[0] ?? '') && hosts.some(({ code }) => code === 127)) {
      process.stderr.write(`no shell reads the command; for that: trivet exec -- ${quote(['sh', '-c', argv.join(' ')])}\n`);
    }
    session.signal.throwIfAborted();
    if (hosts.some(({ code }) => code !== 0)) process.exitCode = 1;
  });
}

async function execOn({ connect, signal }: Session, host: Host, argv: readonly string[], timeoutSeconds: number): Promise<Executed> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  const sink = new Writable({
    write(chunk: Buffer, _, done) {
      if (bytes < mostBytes) chunks.push(chunk.subarray(0, mostBytes - bytes));
      bytes += chunk.length;
      done();
    },
  });
  const end = await connect(host, signal)
    .then((connection) => connection.run(usersCommand(argv), { sink, signal, timeoutSeconds }))
    .then(
      ({ code }) => ({ code }),
      (error: unknown) => ({ code: null, error: messageOf(error).replace(/^the script /, '') }),
    );
  return { host: host.name, ...end, output: Buffer.concat(chunks).toString(), truncated: bytes > mostBytes };
}

/** The most frequent result first, so that the exceptions stay on the screen. */
function groupedOutput(results: readonly Executed[]): string {
  const groups = Map.groupBy(results, ({ code, error = `exit status ${code}`, output, truncated }) => {
    const lines = output === '' || output.endsWith('\n') ? output : `${output}\n`;
    return `${code === 0 ? '' : `: ${error}`}\n${lines}${truncated ? '(only the first MiB is shown; trivet ssh HOST -- COMMAND has no limit)\n' : ''}`;
  });
  return [...groups]
    .toSorted(([, one], [, other]) => other.length - one.length)
    .map(([text, same]) => `--- ${same.map(({ host }) => host).join(', ')}${text}`)
    .join('');
}
