/** The connection to one host, over OpenSSH sessions. */

import type { Duplex } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import pLimit from 'p-limit';
import { hostScript } from '../local/host-script.ts';
import { formatSshCommand } from '../local/ssh-login.ts';
import type { Connection, RunResult } from '../model/connection.ts';
import type { Host } from '../model/host.ts';
import { stopped, unfinished } from './command-failure.ts';
import { holdCommand } from './hold-command.ts';
import { hostFiles } from './host-files.ts';
import type { Master } from './open-master.ts';
import { openTunnel, type TunnelTarget } from './open-tunnel.ts';
import { type RemoteCommand, remoteCommandOf, type StopReason, untilStopped } from './remote-command.ts';
import { type LinkContext, type ReopeningLink, reopeningLink } from './reopening-link.ts';
import { isSessionRefused } from './ssh-failure.ts';
import { type RunningScript, type SessionInput, startSession } from './start-session.ts';

export interface HostContext extends LinkContext {
  /** Called after close(). */
  readonly closed: () => void;
}

export interface OpenableConnection extends Connection {
  /** Resolves when the host is reachable and commands run as root. */
  readonly open: (signal?: AbortSignal) => Promise<void>;
  /** Opens a TCP connection from the host. */
  readonly tunnel: (target: TunnelTarget, signal?: AbortSignal) => Promise<Duplex>;
}

/** sshd allows ten sessions per connection. Three are reserved: one keeps it open, one holds a command, one kills commands. */
const parallelSessions = 7;

export function hostConnection(host: Host, context: HostContext): OpenableConnection {
  const limit = pLimit(parallelSessions);
  let mayBreak = false;
  const link = reopeningLink(host, { ...context, warn: (...warning) => mayBreak || context.warn(...warning) });
  const place = { host, sshCommand: formatSshCommand(host, context.prefix) };
  const start = (command: RemoteCommand, whenStopped: Promise<StopReason>) =>
    startCommand({ place, link, command, whenStopped }, startSession);
  const { budget } = context;
  // Only workers are many. A held command or a tunnel keeps the connection for the rest of the run.
  let users = host.roles.every((role) => role === 'worker') ? 0 : 1;
  const keep = () => {
    users += 1;
    budget.busy(link.suspend);
  };
  const using = async <T>(work: () => Promise<T>): Promise<T> => {
    keep();
    try {
      return await work();
    } finally {
      users -= 1;
      if (users === 0) await budget.idle(link.suspend);
    }
  };
  const run = async (command: RemoteCommand) => {
    // The login does not count towards the time limit of the command.
    if (link.isSuspended() && !command.signal?.aborted) await link.get(command.signal);
    return untilStopped(command, (whenStopped) => settle({ place, link, command, whenStopped }));
  };
  const execute = (command: RemoteCommand) => limit(() => budget.session(() => using(() => run(command))));
  return {
    host,
    open: async (signal) => void (link.isSuspended() || (await using(() => link.get(signal)))),
    tunnel: async (target, signal) => {
      keep();
      return openTunnel((await link.get(signal)).master.link, target);
    },
    run: (argv, options = {}) => execute(withEtcdPrograms(host, remoteCommandOf(argv, options))),
    ...hostFiles(host, execute),
    hold: (argv) => {
      keep();
      return holdCommand({
        host,
        argv,
        token: context.token,
        start: (command) => untilStopped(command, (whenStopped) => start(command, whenStopped)),
      });
    },
    mayBreak: () => {
      mayBreak = true;
    },
    close: async () => {
      await link.close();
      context.closed();
    },
  };
}

let findEtcdctl: string | undefined;

/** Few users of kubeadm install etcdctl and etcdutl on their hosts, and without a bundle trivet does not either; etcd's container has both. */
function withEtcdPrograms({ roles }: Host, command: RemoteCommand): RemoteCommand {
  if (!roles.includes('master')) return command;
  findEtcdctl ??= `etcd_path() (\n${hostScript('components/processes.sh').replaceAll(/^ *(#.*)?\n/gm, '')}find_etcdctl\necho "$PATH"\n)
command -v etcdctl > /dev/null || PATH=$(etcd_path)`;
  return { ...command, script: `${findEtcdctl}\n${command.script}` };
}

interface Execution {
  readonly place: { readonly host: Host; readonly sshCommand: string };
  readonly link: ReopeningLink;
  readonly command: RemoteCommand;
  readonly whenStopped: Promise<StopReason>;
}

/** Retries of a session that sshd refuses: about 15 s in total. */
const refusedTries = 40;

/** Starts a command. Retries only if it was certainly not sent: once on a new connection, and while sshd refuses more sessions. */
async function startCommand<T extends RunningScript>(
  { place, link, command, whenStopped }: Execution,
  start: (input: SessionInput, master: Master) => T,
): Promise<T> {
  let reopened = false;
  for (let refused = 0; ; ) {
    if (command.signal?.aborted) throw stopped(place, command, 'aborted');
    const { master, root } = await link.get(command.signal);
    // The host's own timeout is later than ours: it only matters if this process has died.
    const timeoutSeconds = command.timeoutSeconds === undefined ? 0 : command.timeoutSeconds + 5;
    const session = start({ ...command, link: master.link, root, timeoutSeconds }, master);
    const begun = await Promise.race([session.started, whenStopped]);
    if (begun === true) return session;
    if (begun !== false) {
      await session.end();
      throw stopped(place, command, begun);
    }
    const outcome = await session.outcome;
    if (outcome.kind === 'finished') return session;
    if (outcome.kind !== 'unsent') throw unfinished(place, command.what, outcome);
    if (isSessionRefused(outcome.stderr) && refused < refusedTries) {
      refused += 1;
      await delay(Math.min(50 * refused, 500));
    } else if (!reopened) {
      reopened = true;
      await master.close();
    } else throw unfinished(place, command.what, outcome);
  }
}

/** Waits until a command ends, times out or is aborted. */
async function settle(execution: Execution): Promise<RunResult> {
  const { place, command, whenStopped } = execution;
  const session = await startCommand(execution, (input, { shell }) => shell(input) ?? startSession(input));
  const end = await Promise.race([session.outcome, whenStopped]);
  if (typeof end === 'object') {
    if (end.kind === 'finished') return end.result;
    throw unfinished(place, command.what, end);
  }
  await session.end();
  throw stopped(place, command, end);
}
