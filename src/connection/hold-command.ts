/** Keeps a command running on a host until it is released or this process ends. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Held } from '../model/connection.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { commandName, type RemoteCommand } from './remote-command.ts';
import { heldScript, type Outcome } from './remote-script.ts';
import type { Session } from './start-session.ts';

interface HoldInput {
  readonly host: Host;
  readonly argv: readonly string[];
  readonly token: string;
  readonly start: (command: RemoteCommand) => Promise<Session>;
}

const heartbeatMs = 10_000;
const firstLineMs = 60_000;
const releaseMs = 3000;

/** Sends a newline to the command every 10 s as a heartbeat. Its standard input ends on release() or when this process ends. */
export async function holdCommand({ host, argv, token, start }: HoldInput): Promise<Held> {
  const what = commandName(argv);
  const session = await start({ script: heldScript(token, argv), what, timeoutSeconds: undefined, feed: () => undefined });
  const heartbeat = setInterval(() => session.stdin.write('\n'), heartbeatMs);
  heartbeat.unref();
  let forced = false;
  const ended = session.outcome
    .then(
      (outcome) => endStatus(outcome, forced),
      () => 255,
    )
    .finally(() => clearInterval(heartbeat));
  const force = async () => {
    forced = true;
    await session.end();
  };
  const firstLine = await Promise.race([session.firstLine, delay(firstLineMs, undefined, { ref: false })]);
  if (firstLine === undefined) {
    await force();
    throw noLine(host, what, await session.outcome);
  }
  return {
    firstLine,
    ended,
    release: async () => {
      session.stdin.end();
      const late = setTimeout(() => void force(), releaseMs);
      await ended;
      clearTimeout(late);
    },
  };
}

/** Returns 128+15 if the command had to be killed, 255 if the connection broke. */
function endStatus(outcome: Outcome, forced: boolean): number {
  if (outcome.kind === 'finished') return outcome.result.code;
  return forced ? 143 : 255;
}

function noLine(host: Host, what: string, outcome: Outcome): Failure {
  const { code, stderr } = outcome.kind === 'finished' ? outcome.result : { code: undefined, stderr: outcome.stderr };
  const output = stderr.trim();
  const end = code === undefined ? 'did not answer' : `ended with exit ${code}`;
  return new Failure(
    code === undefined ? 'CONNECTION_LOST' : 'STEP_FAILED',
    `${what} on ${host.name} ${end} before its first line of output`,
    {
      host: host.name,
      ...(output === '' ? {} : { findings: output.split('\n').slice(-3) }),
    },
  );
}
