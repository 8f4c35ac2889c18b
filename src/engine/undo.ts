/** Plans the steps that undo recorded changes: for reset, for removing a host, and for changing the scheme. */

import { quote } from '../model/quote.ts';
import { type ReceiptEntry, receiptDirectory, receiptPath } from '../model/receipt.ts';
import type { Action, CommandAction, Step } from '../model/step.ts';
import { logDirectory, script } from './host-scripts.ts';
import { keyOf } from './receipt.ts';
import { digestOf } from './record.ts';
import * as scripts from './undo-scripts.ts';

export interface UndoInput {
  /** Name of the host that the receipt belongs to. */
  readonly host: string;
  /** Prefix of the steps' ids. */
  readonly phase: string;
  /** The latest entry for each thing, oldest first, as hostReceipt returns them: all, or those of one component. */
  readonly entries: readonly ReceiptEntry[];
}

/**
 * Returns steps that undo the entries, newest first. Each checks whether it is already done, so that an interrupted run can be repeated.
 * Units that were running before trivet restart last, with their original configuration.
 */
export function undoSteps({ host, phase, entries }: UndoInput): readonly Step[] {
  const step: MakeStep = (id, title, action) => ({ id: `${phase}/${id}`, host, title, action });
  const newestFirst = entries.toReversed();
  return [...groups(newestFirst).flatMap((group) => undoGroup(step, group)), ...newestFirst.flatMap((entry) => restart(step, entry))];
}

/** Undoes part of a receipt, such as one component, and cancels its entries, so that later changes are recorded again. */
export function undoPart(input: UndoInput): readonly Step[] {
  const { host, phase, entries } = input;
  if (entries.length === 0) return [];
  const lines = entries.map((entry) => JSON.stringify({ kind: 'undone', thing: keyOf(entry), made: entry.at }));
  const action = command(scripts.FORGET, scripts.FORGOTTEN, [receiptPath, restartedDirectory, ...lines], {});
  return [...undoSteps(input), { id: `${phase}/forget`, host, title: 'record what was undone', action }];
}

/** Returns the last steps for a host: they fail and list what is left or still running; otherwise they delete the receipt. */
export function forgetHostSteps({ host, phase, entries }: UndoInput): readonly Step[] {
  const step: MakeStep = (id, title, action) => ({ id: `${phase}/${id}`, host, title, action });
  // The directory of a user's file may be older than trivet.
  const paths = entries.flatMap((entry) => ('path' in entry && entry.component !== 'own-files' ? [entry.path] : []));
  const programs = entries.flatMap((entry) => (entry.kind === 'upload' ? [entry.path] : []));
  const directories = [...new Set(paths.flatMap(ownParents))].sort((one, other) => other.length - one.length);
  const hint = `stop or remove what is listed on ${host}, then run the same command again`;
  return [
    step(
      'prove',
      'check that nothing is left or still running',
      command(scripts.REMOVE_EMPTY, scripts.PROVE_GONE, [...directories, '--', ...programs], { hint }),
    ),
    step('log', `remove ${logDirectory}`, { kind: 'remove', path: logDirectory }),
    step('receipt', `remove ${receiptDirectory}`, { kind: 'remove', path: receiptDirectory }),
  ];
}

/** Returns the parent directories of a path that are not part of the distribution. */
function ownParents(path: string): readonly string[] {
  const parent = path.slice(0, path.lastIndexOf('/'));
  return parent === '' || distributionDirectories.has(parent) ? [] : [parent, ...ownParents(parent)];
}

const distributionDirectories: ReadonlySet<string> = new Set([
  ...['/etc', '/etc/systemd', '/etc/systemd/system', '/etc/sysctl.d', '/etc/modules-load.d'],
  ...['/opt', '/run', '/usr', '/usr/local', '/usr/local/bin', '/usr/local/lib', '/var', '/var/lib', '/var/log'],
]);

type MakeStep = (id: string, title: string, action: Action) => Step;
type PathEntry = Extract<ReceiptEntry, { original: string | undefined }>;
type Group = { readonly kind: 'paths'; readonly entries: readonly PathEntry[] } | { readonly kind: 'one'; readonly entry: ReceiptEntry };

/** Groups consecutive files and links, which are undone with one command. */
function groups(entries: readonly ReceiptEntry[]): readonly Group[] {
  const result: Group[] = [];
  for (const entry of entries) {
    if (!isPath(entry)) {
      result.push({ kind: 'one', entry });
      continue;
    }
    const last = result.at(-1);
    if (last?.kind === 'paths') result[result.length - 1] = { kind: 'paths', entries: [...last.entries, entry] };
    else result.push({ kind: 'paths', entries: [entry] });
  }
  return result;
}

function isPath(entry: ReceiptEntry): entry is PathEntry {
  return entry.kind === 'file' || entry.kind === 'upload' || entry.kind === 'link';
}

function undoGroup(step: MakeStep, group: Group): readonly Step[] {
  if (group.kind === 'one') return undoOne(step, group.entry);
  const { entries } = group;
  const [first] = entries;
  if (first === undefined) return [];
  const others = entries.length === 1 ? '' : ` and ${entries.length - 1} other file${entries.length === 2 ? '' : 's'}`;
  const verb = entries.every(({ original }) => original !== undefined) ? 'restore' : 'remove';
  const args = entries.flatMap(({ path, original = '' }) => [path, original]);
  const action = command(scripts.RESTORE_PATHS, scripts.PATHS_RESTORED, args, { hint: `ls -ld ${quote([first.path])}` });
  return [step(first.path.slice(1), `${verb} ${first.path}${others}`, action)];
}

function undoOne(step: MakeStep, entry: ReceiptEntry): readonly Step[] {
  switch (entry.kind) {
    case 'block': {
      const action = command(scripts.REMOVE_BLOCK, scripts.BLOCK_REMOVED, [entry.path, entry.name], {});
      return [step(`${entry.path.slice(1)}-${entry.name}`, `remove trivet's block from ${entry.path}`, action)];
    }
    case 'service': {
      if (entry.wasActive) return [];
      const args = [entry.unit, entry.wasEnabled ? 'enable' : 'disable'];
      const hint = `systemctl status ${entry.unit}`;
      return [step(entry.unit, `stop ${entry.unit}`, command(scripts.STOP_UNIT, scripts.UNIT_STOPPED, args, { hint }))];
    }
    case 'packages': {
      const hint = 'dpkg --audit lists packages that are half removed';
      const check = script(scripts.PURGE, 'check', ...entry.names);
      const action = command(scripts.PURGE, '', ['purge', ...entry.names], { check, hint, timeoutSeconds: 600 });
      return [step(`packages-${digestOf(entry.names.join()).slice(0, 8)}`, `remove ${entry.names.length} packages`, action)];
    }
    case 'command':
      return undoCommand(step, entry);
    default:
      return [];
  }
}

function undoCommand(step: MakeStep, { step: id, undo }: Extract<ReceiptEntry, { kind: 'command' }>): readonly Step[] {
  if (undo === undefined) return [];
  const own: readonly Step[] =
    'argv' in undo
      ? [
          step(id, `undo ${id}`, {
            kind: 'command',
            argv: undo.argv,
            check: undo.gone,
            timeoutSeconds: 300,
            hint: 'see the log for what is left',
          }),
        ]
      : [];
  const removals = (undo.removes ?? []).map((path) => step(`${id}${path}`, `remove ${path}`, { kind: 'remove', path }));
  return [...own, ...removals];
}

function restart(step: MakeStep, entry: ReceiptEntry): readonly Step[] {
  if (entry.kind !== 'service' || !entry.wasActive) return [];
  const { unit, wasEnabled } = entry;
  const marker = `${restartedDirectory}/${unit}`;
  const argv = script(scripts.RESTART_UNIT, unit, wasEnabled ? 'enable' : 'disable', marker);
  const check = script(scripts.UNIT_RESTARTED, marker);
  const hint = `journalctl -u ${unit} -n 50`;
  return [step(`${unit}-restart`, `restart ${unit} as it was before trivet`, { kind: 'command', argv, check, timeoutSeconds: 120, hint })];
}

const restartedDirectory = `${receiptDirectory}/restarted`;

function command(text: string, check: string, args: readonly string[], more: Partial<CommandAction>): CommandAction {
  return { kind: 'command', argv: script(text, ...args), check: script(check, ...args), timeoutSeconds: 120, ...more };
}
