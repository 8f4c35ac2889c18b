/** Checks which steps are already done on a host, in one round trip. */

import type { RunResult } from '../model/connection.ts';
import { reveal } from '../model/secret.ts';
import type { FileAction, LinkAction, ServiceAction, Step, UploadAction } from '../model/step.ts';
import { withBlock } from './execute/block.ts';
import { lacking } from './execute/wait.ts';
import { type FileState, type FileStates, fileStatesArgv, parseFileStates } from './file-states.ts';
import { REMAINING, script } from './host-scripts.ts';
import type { HostSession } from './host-session.ts';
import { digestOf } from './record.ts';
import { runBatch } from './run-batch.ts';
import { parseUnitStates, type UnitState, unitStatesArgv } from './unit-states.ts';

/** Returns the steps that are done. A service that must restart because of a changed file is not done. */
export async function checkSteps(session: Pick<HostSession, 'connection' | 'signal'>, steps: readonly Step[]): Promise<ReadonlySet<Step>> {
  return checkPhases(session, [steps]);
}

/** The same for several phases in one round trip: a file that one phase has yet to write restarts no unit for another phase. */
export async function checkPhases(
  session: Pick<HostSession, 'connection' | 'signal'>,
  phases: readonly (readonly Step[])[],
  timeoutSeconds?: number,
): Promise<ReadonlySet<Step>> {
  const { units, removals, alone, commands } = checkCommands(phases.flat().filter(({ action }) => action.kind !== 'request'));
  const isReached = async (step: Step) =>
    step.action.kind === 'request' && (await lacking(session, step.action, false)) === undefined ? [step] : [];
  const [[files, services, remaining, ...answers], ...reached] = await Promise.all([
    runBatch(session, 'check the steps', commands, timeoutSeconds),
    ...phases.flat().map(isReached),
  ]);
  const findings = {
    seen: parseFileStates(files?.stdout ?? ''),
    units: parseUnitStates(services?.stdout ?? '', units),
    remaining: new Set(removals.length === 0 ? [] : remaining?.stdout.split('\n')),
  };
  const done = new Set<Step>(reached.flat());
  for (const steps of phases) {
    const restarting = new Set<string>();
    for (const step of steps) {
      const { action } = step;
      if (isDone(step, { ...findings, answer: answers[alone.indexOf(step)], restarting })) done.add(step);
      else if ((action.kind === 'file' || action.kind === 'upload') && action.restarts !== undefined) restarting.add(action.restarts);
    }
  }
  return done;
}

interface Findings {
  readonly seen: FileStates;
  readonly units: ReadonlyMap<string, UnitState>;
  readonly remaining: ReadonlySet<string>;
  /** Result of the step's own check command, if it has one. */
  readonly answer: RunResult | undefined;
  readonly restarting: ReadonlySet<string>;
}

function isDone({ action }: Step, { seen, units, remaining, answer, restarting }: Findings): boolean {
  switch (action.kind) {
    case 'file':
      return fileDone(action, seen.files.get(action.path));
    case 'upload':
      return uploadDone(action, seen);
    case 'link':
      return linkDone(action, seen.files.get(action.path));
    case 'service':
      return serviceDone(action, units.get(action.unit), seen.restarts.has(action.unit) || restarting.has(action.unit));
    case 'remove':
      return !remaining.has(action.path);
    case 'block': {
      const text = answer?.code === 0 ? answer.stdout : '';
      return withBlock(text, action.name, action.content) === text;
    }
    case 'command':
    case 'transfer':
    case 'wait':
      return answer?.code === 0;
    case 'request':
      return false;
  }
}

function fileDone(action: FileAction, file: FileState | undefined): boolean {
  return (
    file?.type === 'file' && file.mode === action.mode && file.owner === action.owner && file.sha256 === digestOf(reveal(action.content))
  );
}

function uploadDone(action: UploadAction, seen: FileStates): boolean {
  const file = seen.files.get(action.path);
  const stamp = seen.stamps.get(action.path);
  return (
    file?.type === 'file' &&
    file.mode === action.mode &&
    file.owner === 'root:root' &&
    file.bytes === action.bytes &&
    stamp?.sha256 === action.sha256 &&
    stamp.bytes === file.bytes &&
    stamp.modified === file.modified
  );
}

function linkDone(action: LinkAction, file: FileState | undefined): boolean {
  return file?.type === 'link' && file.target === action.target;
}

/** Whether a unit is in the wanted state. Also used by the service step itself. */
export function serviceDone(action: ServiceAction, state: UnitState | undefined, restartPending: boolean): boolean {
  if (state?.exists !== true) return !action.enabled && !action.active;
  if (state.canEnable && state.enabled !== action.enabled) return false;
  // undefined: the unit may run or not, since kubeadm starts the kubelet.
  const wanted = action.active ?? state.active;
  return state.active === wanted && !(restartPending && wanted);
}

/** The commands that check the steps. The first three are always present: `true` where there is nothing to check. */
function checkCommands(steps: readonly Step[]) {
  const hashed: string[] = [];
  const plain: string[] = [];
  const units = new Set<string>();
  const removals: string[] = [];
  const alone: Step[] = [];
  const own: (readonly string[])[] = [];
  for (const step of steps) {
    const { action } = step;
    if (action.kind === 'file') hashed.push(action.path);
    else if (action.kind === 'upload' || action.kind === 'link') plain.push(action.path);
    else if (action.kind === 'service') units.add(action.unit);
    else if (action.kind === 'remove') removals.push(action.path);
    else if (action.kind !== 'request') {
      alone.push(step);
      own.push(action.kind === 'block' ? ['cat', '--', action.path] : action.kind === 'wait' ? action.argv : action.check);
    }
  }
  const anyFile = hashed.length + plain.length + units.size > 0;
  const first = [
    anyFile ? fileStatesArgv({ hashed, plain }) : ['true'],
    units.size > 0 ? unitStatesArgv([...units], { reload: false }) : ['true'],
    removals.length > 0 ? script(REMAINING, ...removals) : ['true'],
  ];
  return { units: [...units], removals, alone, commands: steps.length === 0 ? [] : [...first, ...own] };
}
