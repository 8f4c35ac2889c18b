/** Brings a systemd unit to its wanted state, and restarts it if one of its files has changed. */

import { Failure } from '../../model/failure.ts';
import { receiptDirectory } from '../../model/receipt.ts';
import type { ServiceAction } from '../../model/step.ts';
import { serviceDone } from '../check.ts';
import { fileStatesArgv, parseFileStates } from '../file-states.ts';
import { SET_UNIT, script } from '../host-scripts.ts';
import type { HostSession } from '../host-session.ts';
import { redact } from '../redact.ts';
import { runBatch } from '../run-batch.ts';
import { parseUnitStates, type UnitState, unitStatesArgv } from '../unit-states.ts';

/** Reads the unit's state again, since earlier steps may have created or started it. */
export async function setService(session: HostSession, action: ServiceAction): Promise<'changed' | 'unchanged'> {
  const { unit } = action;
  const { state, restart } = await readUnit(session, action, false);
  if (serviceDone(action, state, restart)) return 'unchanged';
  if (state?.exists !== true) throw new Failure('STEP_FAILED', `there is no systemd unit ${unit}`, { host: session.connection.host.name });
  if ((await session.receipt.latest({ kind: 'service', key: unit })) === undefined) {
    await session.receipt.record({ kind: 'service', unit, wasEnabled: state.enabled, wasActive: state.active });
  }
  await setUnit(session, unit, verbsFor(action, state, restart), restart ? `${receiptDirectory}/restart/${unit}` : '');
  return 'changed';
}

/** A daemon-reload takes seconds on a busy host. A unit that is yet to be enabled needs none: SET_UNIT sees to that. */
async function readUnit(
  session: HostSession,
  action: ServiceAction,
  reload: boolean,
): Promise<{ readonly state: UnitState | undefined; readonly restart: boolean }> {
  const { unit } = action;
  const queries = [unitStatesArgv([unit], { reload }), fileStatesArgv({ hashed: [], plain: [] })];
  const [units, files] = await runBatch(session, `read the state of ${unit}`, queries);
  if (reload && units?.code === 0) session.units.stale = false;
  const state = parseUnitStates(units?.stdout ?? '', [unit]).get(unit);
  const enables = units?.code === 0 && action.enabled && state?.exists && state.canEnable && !state.enabled && !state.active;
  if (session.units.stale && !reload && !enables) return readUnit(session, action, true);
  return { state, restart: parseFileStates(files?.stdout ?? '').restarts.has(unit) };
}

/** Returns the systemctl verbs, in order. */
function verbsFor(action: ServiceAction, state: UnitState, restart: boolean): readonly string[] {
  const verbs: string[] = [];
  if (state.canEnable && state.enabled !== action.enabled) verbs.push(action.enabled ? 'enable' : 'disable');
  // A unit that hit its start limit does not start without it.
  if (action.active && state.failed) verbs.push('reset-failed');
  // undefined: keep a running unit running, with its new files.
  const wanted = action.active ?? state.active;
  if (wanted && restart) verbs.push(action.reloads ? 'reload-or-restart' : 'restart');
  else if (wanted && !state.active) verbs.push('start');
  else if (!wanted && state.active) verbs.push('stop');
  return verbs;
}

/** Throws STEP_FAILED with the end of the unit's journal. */
async function setUnit(session: HostSession, unit: string, verbs: readonly string[], marker: string): Promise<void> {
  const { connection, signal } = session;
  const result = await connection.run(script(SET_UNIT, unit, marker, ...verbs), { signal, timeoutSeconds: 240 });
  if (result.stdout.includes('deferred')) session.toReload?.add(connection);
  if (result.code === 0) return;
  const host = connection.host.name;
  const journal = await connection.run(['journalctl', '--no-pager', '--lines=15', '--output=cat', '--unit', unit], { signal });
  throw new Failure('STEP_FAILED', `systemctl ${verbs.join(', ')} ${unit}: ${result.stderr.trim() || `exit status ${result.code}`}`, {
    host,
    findings: journal.stdout.split('\n').flatMap((line) => (line.trim() === '' ? [] : [redact(line)])),
    remedy: `On ${host}: systemctl status ${unit}; journalctl -u ${unit}`,
  });
}
