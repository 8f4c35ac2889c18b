/** trivet reset: restores the hosts to their state before trivet, using their receipts. */

import type { Host } from '../../model/host.ts';
import { type Operation, parallel } from '../../model/operation.ts';
import { undoEverything } from './phases.ts';

const { undo, proveGone } = undoEverything((cluster) => cluster.hosts);

export const reset: Operation = {
  name: 'reset',
  summary: 'remove everything that trivet installed on the hosts, and verify that nothing is left',
  needs: 'every-host',
  stages: [parallel(undo), parallel(proveGone)],
};

/**
 * Also cleans hosts that are not in the cluster file. They are first: only control-plane nodes know them, and an interrupted reset must
 * find them again.
 */
export function resetWith(unlisted: readonly Host[]): Operation {
  if (unlisted.length === 0) return reset;
  const first = undoEverything(() => unlisted);
  return { ...reset, stages: [parallel(first.undo), parallel(first.proveGone), ...reset.stages] };
}
