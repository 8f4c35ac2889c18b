/** Starts an agent on a host and follows its events. */

import { randomBytes } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { processor } from '../../components/host/architecture.ts';
import type { Connection } from '../../model/connection.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { Secret } from '../../model/secret.ts';
import { lastLine } from '../../model/text.ts';
import type { AgentInput, AgentProgram, RunningAgent } from './agent.ts';
import type { AgentPlan } from './agent-plan.ts';
import {
  agentUnit,
  drillDirectory,
  findProgramArgv,
  programPath,
  removeAgentArgv,
  removeOthersArgv,
  startAgentArgv,
} from './agent-scripts.ts';
import { type Following, followAgent } from './follow-agent.ts';

/** Timeout of the first answer. */
const answerSeconds = 20;
/** Time for pending attempts, and to fetch the last events. */
const endSeconds = 15;
/** After this time without an end, check whether the agent is still running. */
const checkMs = 2500;

/**
 * The signal aborts only the start: stop() ends a running agent, also after Ctrl-C. Throws DRILL_AGENT if the process does not start, and
 * the failures of the connection.
 */
export async function startAgent(input: AgentInput): Promise<RunningAgent> {
  const { host, id, signal } = input;
  if (!/^[A-Za-z0-9-]{1,40}$/.test(id)) throw new Failure('INTERNAL', `not an id for an agent: ${id}`);
  const connection = await input.connect(host, signal);
  const program = await findOrUpload(connection, input.program, signal);
  const plan = planOf(input);
  const port = await start(connection, { id, program, plan, signal });
  const following = followAgent({ token: plan.token, open: (closed) => input.tunnel(host, { address: '127.0.0.1', port }, closed) });
  const running = runningAgent(input, following);
  try {
    const late = delay(answerSeconds * 1000, 'late', { ref: false });
    const interrupted = new Promise<'interrupted'>((resolve) =>
      signal.addEventListener('abort', () => resolve('interrupted'), { once: true }),
    );
    const first = await Promise.race([following.answered, late, interrupted]);
    if (first === 'late') {
      throw new Failure('DRILL_AGENT', `the drill agent on ${host.name} is running, but does not answer through SSH`, {
        host: host.name,
        remedy: `check that its sshd allows forwarding (AllowTcpForwarding); log: journalctl --unit ${agentUnit(id)}`,
      });
    }
    signal.throwIfAborted();
    return running;
  } catch (error) {
    following.close();
    await remove(input);
    throw error;
  }
}

function planOf({ host, probes, samples, maximumSeconds, aloneSeconds, skewMs }: AgentInput): AgentPlan {
  return {
    from: host.name,
    token: randomBytes(24).toString('hex'),
    ...(probes === undefined ? {} : { probes }),
    samples,
    maximumSeconds,
    ...(aloneSeconds === undefined ? {} : { aloneSeconds }),
    ...(skewMs === undefined ? {} : { skewMs }),
  };
}

async function findOrUpload(connection: Connection, program: AgentProgram, signal: AbortSignal): Promise<string> {
  const { path, sha256 } = await program(processor.parse(await connection.run(processor.argv, { signal })));
  const { size } = await stat(path);
  const found = (await connection.run(findProgramArgv({ sha256, bytes: size }), { signal, timeoutSeconds: 120 })).stdout.trim();
  if (found !== '') return found;
  const target = programPath(sha256);
  await connection.upload(path, target, { mode: 0o700, owner: 'root:root', sha256, signal });
  await connection.run(removeOthersArgv(sha256), { signal });
  return target;
}

async function start(
  connection: Connection,
  { id, program, plan, signal }: { readonly id: string; readonly program: string; readonly plan: AgentPlan; readonly signal: AbortSignal },
): Promise<number> {
  const argv = startAgentArgv({ id, program, seconds: plan.maximumSeconds + 60 });
  const { code, stdout, stderr } = await connection.run(argv, { stdin: new Secret(JSON.stringify(plan)), signal });
  const port = Number(stdout.trim());
  if (code === 0 && port > 0) return port;
  const { name } = connection.host;
  throw new Failure('DRILL_AGENT', `the drill agent does not start on ${name}: ${lastLine(stderr) || 'no output'}`, {
    host: name,
    remedy: `on ${name}, check that ${drillDirectory} has free space and is not mounted noexec; log: journalctl --unit ${agentUnit(id)}`,
    findings: stderr.trim().split('\n').slice(-5),
  });
}

function runningAgent(input: AgentInput, following: Following): RunningAgent {
  let final: ReturnType<Following['close']> | undefined;
  return {
    from: input.host.name,
    get events() {
      return final?.events ?? following.events;
    },
    get observations() {
      return final?.observations ?? following.observations;
    },
    get errorMs() {
      return final?.errorMs ?? following.errorMs;
    },
    get answeredMs() {
      return following.answeredMs;
    },
    rest: following.rest,
    async stop() {
      const why = await Promise.race([
        following.finish(),
        gone(input),
        delay(endSeconds * 1000, 'the agent did not stop in time', { ref: false }),
      ]);
      final ??= following.close();
      await remove(input);
      const { events, errorMs, dropped } = final;
      const missing = [
        ...(why === undefined ? [] : [`the last events of ${input.host.name} could not be fetched: ${why}`]),
        ...(dropped === 0 ? [] : [`${dropped} events were dropped on ${input.host.name}, as the operator was disconnected for too long`]),
      ];
      return { events, errorMs, ...(missing.length === 0 ? {} : { missing: missing.join('; ') }) };
    },
  };
}

/** Settles with a reason if the agent is no longer running; otherwise never. */
async function gone({ host, id, connect }: AgentInput): Promise<string> {
  await delay(checkMs, undefined, { ref: false });
  const within = AbortSignal.timeout(5000);
  try {
    const connection = await connect(host, within);
    const { stdout } = await connection.run(['systemctl', 'is-active', agentUnit(id)], { signal: within, timeoutSeconds: 5 });
    if (stdout.trim() !== 'active') return 'the agent is no longer running (did the host reboot?)';
  } catch (error) {
    return `the host does not answer (${messageOf(error)})`;
  }
  return new Promise(() => undefined);
}

/** If the host does not answer, systemd stops the agent after its time. */
async function remove({ host, id, connect }: AgentInput): Promise<void> {
  const within = AbortSignal.timeout(8000);
  try {
    await (await connect(host, within)).run(removeAgentArgv(id), { signal: within, timeoutSeconds: 8 });
  } catch {
    // stop() has reported what is missing.
  }
}
