/** Executes steps. */

import { completedMarker, receiptDirectory } from '../../model/receipt.ts';
import type { Step } from '../../model/step.ts';
import { onlyWaits } from '../../model/step.ts';
import type { HostSession } from '../host-session.ts';
import { writeBlock } from './block.ts';
import { runCommand } from './command.ts';
import { writeFile, writeFiles } from './file.ts';
import { makeLinks } from './link.ts';
import { removePath } from './remove.ts';
import { setService } from './service.ts';
import { transferFile } from './transfer.ts';
import { uploadFile } from './upload.ts';
import { waitUntil } from './wait.ts';

/** Returns unchanged for a wait, or if nothing had to be changed. */
export async function executeStep(session: HostSession, step: Step): Promise<'changed' | 'unchanged'> {
  const { action } = step;
  await recordUndo(session, step);
  switch (action.kind) {
    case 'service':
      return setService(session, action);
    case 'wait':
    case 'request':
      return (await waitUntil(session, step, action)) && !onlyWaits(action) ? 'changed' : 'unchanged';
    case 'command':
      session.units.stale = true;
      return action.heavy ? inTurn(session, () => runCommand(session, step, action)) : runCommand(session, step, action);
    case 'file':
      session.units.stale = true;
      await writeFile(session, action);
      return 'changed';
    case 'block':
      await writeBlock(session, action);
      return 'changed';
    case 'link':
      session.units.stale = true;
      await makeLinks(session, [action]);
      return 'changed';
    case 'upload':
      session.units.stale = true;
      await inTurn(session, () => uploadFile(session, action));
      return 'changed';
    case 'transfer':
      await inTurn(session, () => transferFile(session, action));
      return 'changed';
    case 'remove':
      session.units.stale = true;
      await removePath(session, action);
      if (action.path === receiptDirectory) session.receipt.forget();
      return 'changed';
  }
}

/**
 * Writes several files or links at once. Returns false on failure: the caller then executes the steps one by one to find the failing one.
 */
export async function executeBatch(session: HostSession, steps: readonly Step[]): Promise<boolean> {
  session.units.stale = true;
  const files = steps.flatMap(({ action }) => (action.kind === 'file' ? [action] : []));
  const links = steps.flatMap(({ action }) => (action.kind === 'link' ? [action] : []));
  if (files.length + links.length !== steps.length) return false;
  for (const step of steps) await recordUndo(session, step);
  if (files.length > 0 && !(await writeFiles(session, files))) return false;
  if (links.length > 0) await makeLinks(session, links);
  return true;
}

/** If all members of etcd are busy at once, none makes up for the others. A host that has not joined yet has no clients. */
async function inTurn<T>({ connection, heavy, signal }: HostSession, work: () => Promise<T>): Promise<T> {
  const { roles, adopted } = connection.host;
  if (heavy === undefined || !roles.includes('master')) return work();
  if (!adopted && (await connection.read(completedMarker)) === undefined) return work();
  return heavy(() => {
    signal.throwIfAborted();
    return work();
  });
}

/** Must precede the entries of the action itself: reset undoes the newest entries first. */
async function recordUndo({ receipt }: HostSession, { id, undo, action }: Step): Promise<void> {
  if (undo === undefined) return;
  await receipt.record({ kind: 'command', step: id, undo });
  if (action.kind === 'service') await receipt.stopsFirst(action.unit, id);
}
