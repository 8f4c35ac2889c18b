/**
 * Runs one script at a time in the shell that keeps a connection open. A session of its own costs an ssh process here and a login shell on
 * the host, which is more than most scripts take.
 */

import { quote } from '../model/quote.ts';
import { endMarker, hasExitMarker, type Outcome, readOutcome, rootCommandLine, startedGroup, sudoInput } from './remote-script.ts';
import { scriptOutput } from './script-output.ts';
import type { SshProcess } from './spawn-ssh.ts';
import { endScript, graceMs, type RunningScript, type SessionInput } from './start-session.ts';

/** undefined: the script needs a session, because the shell is busy, or for its streams. */
export type LastingShell = (input: SessionInput) => RunningScript | undefined;

/** bash reads its commands byte by byte. */
const mostCharacters = 32_768;

/** `child` runs /bin/sh on the host, and both its outputs are text. */
export function lastingShell(child: SshProcess): LastingShell {
  let isBusy = false;
  return (input) => {
    if (isBusy || child.stdout.readableEnded || input.feed !== undefined || input.sink !== undefined) return undefined;
    const line = lineOf(input);
    if (line.length > mostCharacters || line.includes('\0')) return undefined;
    isBusy = true;
    return start(child, line, input, () => {
      isBusy = false;
    });
  };
}

/**
 * printf is part of the shell, so the input is in no argv. The two `cat` end with the last process that could still write, which must not
 * reach the output of the next script. A line that arrives in part lacks its last brace, and does nothing.
 */
function lineOf({ link: { token }, root, script, timeoutSeconds, input = '' }: SessionInput): string {
  const command = rootCommandLine({ token, root: root.kind, script, timeoutSeconds });
  const fed = `printf %s ${quote([sudoInput(token, root) + input])} 2> /dev/null | ${command}; printf '\\036${token}-status-%s' $? >&2`;
  const free = `printf '\\036${token}-free'`;
  return `{ { { ${fed}; } 2>&1 >&3 3>&- | cat >&2 3>&-; } 3>&1 | cat; ${free}; ${free} >&2; }\n`;
}

function start(child: SshProcess, line: string, input: SessionInput, onFree: () => void): RunningScript {
  const { token } = input.link;
  const [ready, free] = [`${token}-ready`, `\x1e${token}-free`];
  const [started, outcome] = [Promise.withResolvers<boolean>(), Promise.withResolvers<Outcome>()];
  let [stdout, stderr, tail] = ['', '', ''];
  let state: 'asked' | 'sent' | 'withdrawn' = 'asked';
  let isWhole = false;
  let grace: NodeJS.Timeout | undefined;

  const settle = (): void => {
    clearTimeout(grace);
    const [errors = '', status = '255'] = stderr.split(`\x1e${token}-status-`);
    const output = isWhole ? scriptOutput(token).take(Buffer.from(stdout.replace(free, ''))) : undefined;
    outcome.resolve(
      state === 'sent' ? readOutcome(token, Number.parseInt(status, 10), output?.toString(), errors) : { kind: 'unsent', stderr },
    );
    started.resolve(false);
  };
  const settleSoon = (): void => {
    grace ??= setTimeout(settle, graceMs);
  };
  const release = (): void => {
    child.off('close', settle).stdout.off('data', onOutput).off('end', settleSoon);
    child.stderr.off('data', onErrors);
    onFree();
    settle();
  };
  const look = (): void => {
    if (tail.includes(free) && stderr.includes(free)) release();
    else if (isWhole && hasExitMarker(token, stderr)) settleSoon();
  };
  const onOutput = (chunk: string): void => {
    stdout += chunk;
    tail = tail.slice(-100) + chunk;
    isWhole ||= tail.includes(endMarker(token));
    if (state === 'sent' || !tail.includes(ready)) look();
    else if (state === 'withdrawn') release();
    else {
      state = 'sent';
      child.stdin.write(line);
    }
  };
  const onErrors = (chunk: string): void => {
    stderr += chunk;
    if (startedGroup(token, stderr) !== undefined) started.resolve(true);
    look();
  };
  child.once('close', settle).stdout.on('data', onOutput).once('end', settleSoon);
  child.stderr.on('data', onErrors);
  // A connection may have broken unnoticed, as by a reboot. Only a script that was certainly not sent may be tried on a new one.
  child.stdin.write(`echo ${ready}\n`);
  return {
    started: started.promise,
    outcome: outcome.promise,
    end: async () => {
      if (state === 'asked') state = 'withdrawn';
      else await endScript(input, started.promise, () => stderr);
      settle();
    },
  };
}
