/** Injects a fault on a host: checks whether that is possible, arms the undo on the host, and only then acts. */

import { repairSchema } from '../../components/repair/repair-record.ts';
import type { Connection } from '../../model/connection.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { parseJson } from '../../model/json.ts';
import { monotonicMs } from '../probes/monotonic.ts';
import { armUndo, undoUnit } from './arm-undo.ts';
import { actionOn, checkAvailable } from './available.ts';
import { effectMs } from './effect-time.ts';
import type { FaultScripts, Injected, InjectInput, LabPower, Power } from './fault.ts';
import { type RecoverInput, recoverNow } from './recover.ts';
import { prelude } from './shell-parts.ts';

/** How long to wait for an unreachable host after it should have undone the fault. */
const spareSeconds = 30;

/**
 * Throws DRILL_FAULT if the fault was not injected, or was undone at once. Otherwise the host undoes it after `limitSeconds`, even if this
 * process dies.
 */
export async function inject(input: InjectInput): Promise<Injected> {
  const { id, limitSeconds, signal } = input;
  if (!/^[A-Za-z0-9-]{1,64}$/.test(id)) throw new Failure('INTERNAL', `a drill cannot be named ${id}`);
  if (!Number.isInteger(limitSeconds) || limitSeconds < 1) throw new Failure('INTERNAL', `no time limit: ${limitSeconds} s`);
  signal.throwIfAborted();
  const action = actionOn(input);
  if (action.kind === 'host') return onHost(input, action);
  if (input.power === undefined) throw refused(input, 'this cluster has no power switch');
  return byPower(input, action.power, input.power);
}

async function onHost(input: InjectInput, scripts: FaultScripts): Promise<Injected> {
  const { id, fault, victim, connect, limitSeconds, signal } = input;
  const why = await checkAvailable(scripts, input);
  if (why !== undefined) throw refused(input, why);
  const connection = await connect(victim, signal);
  const recover = once(() => recoverNow(recoverInput));
  const recoverInput: RecoverInput = {
    id,
    fault: fault.name,
    victim,
    connect,
    deadlineMs: monotonicMs() + (limitSeconds + spareSeconds) * 1000,
  };
  try {
    await armUndo(connection, { id, fault: fault.name, scripts, limitSeconds }, signal);
    signal.throwIfAborted();
    const { repaired } = scripts;
    return { atMs: await run(connection, input, scripts), recover, ...(repaired && { repair: () => readRepair(input, repaired) }) };
  } catch (error) {
    // Does not affect a fault of another drill.
    await recover();
    throw error;
  }
}

async function readRepair({ id, victim, connect }: InjectInput, script: string): ReturnType<NonNullable<Injected['repair']>> {
  const reading = connect(victim, AbortSignal.timeout(5000)).then((host) =>
    host.run(['sh', '-c', `${prelude(id)}${script}`], { timeoutSeconds: 5 }),
  );
  const [line = ''] = (await reading.catch(() => undefined))?.stdout.split('\n') ?? [];
  return repairSchema.pick({ state: true, detail: true }).safeParse(parseJson(line)).data;
}

/** Ignores the signal, as the injection is short and must not be interrupted half-way. */
async function run(connection: Connection, input: InjectInput, scripts: FaultScripts): Promise<number> {
  const { id, victim } = input;
  const fault = input.fault.name;
  const sentMs = monotonicMs();
  const result = await connection.run(['sh', '-c', injectScript(id, scripts)], { timeoutSeconds: 60 }).catch((cause: unknown) => {
    const message = `${fault} was undone on ${victim.name}, as the connection was lost during the injection: ${messageOf(cause)}`;
    throw new Failure('DRILL_FAULT', message, { host: victim.name, cause });
  });
  const receivedMs = monotonicMs();
  const { code, stdout, stderr } = result;
  if (code === 0) return effectMs({ sentMs, receivedMs, stdout }, 'effect');
  const output = `${stdout}\n${stderr}`.split('\n').filter((line) => line.trim() !== '' && !/^(begin|effect|end) \d+$/.test(line));
  throw new Failure(
    'DRILL_FAULT',
    `${fault} could not be injected on ${victim.name}: ${output.at(-1) ?? `exit ${code}`}; nothing of it is left`,
    {
      host: victim.name,
      findings: output.slice(-3),
    },
  );
}

function injectScript(id: string, { inject: script }: FaultScripts): string {
  return `${prelude(id)}systemctl is-active --quiet ${undoUnit(id)}.timer || { echo 'its undo is no longer armed'; exit 1; }
echo "begin $(date +%s%N)"
(
${script}
)
code=$?
echo "end $(date +%s%N)"
exit $code
`;
}

async function byPower(input: InjectInput, power: Power, switches: LabPower): Promise<Injected> {
  const { victim, fault, limitSeconds, signal } = input;
  const { actedAtMs, undo } = await switches.act(power, victim.name, { limitSeconds, signal });
  const recover = once(async () => {
    try {
      await undo();
      return { atMs: monotonicMs() };
    } catch (cause) {
      const words = messageOf(cause);
      throw new Failure('DRILL_HEAL', `${fault.name} may still be on ${victim.name}: ${words}`, {
        host: victim.name,
        cause,
        remedy: `trivet lab power on ${victim.name} --name ${input.view.cluster.lab ?? 'LAB'}`,
      });
    }
  });
  // A reboot: switch the power on again at once. The drill awaits this later, and retries if it failed.
  if (fault.holdSeconds === 0) recover().catch(() => undefined);
  return { atMs: actedAtMs, recover };
}

/** Concurrent and later calls share one successful attempt. After a failure, the next call tries again. */
function once(recover: Injected['recover']): Injected['recover'] {
  let recovering: ReturnType<Injected['recover']> | undefined;
  return () => {
    recovering ??= recover().catch((error: unknown) => {
      recovering = undefined;
      throw error;
    });
    return recovering;
  };
}

function refused({ fault, victim }: InjectInput, why: string): Failure {
  return new Failure('DRILL_FAULT', `${fault.name} was not injected on ${victim.name}: ${why}`, { host: victim.name });
}
