/** Steps that install and run a watcher on a host. */

import type { Host } from '../../model/host.ts';
import type { Step, Undo } from '../../model/step.ts';
import { fileStep, serviceStep, unitStep } from '../steps.ts';

export interface Watcher {
  /** Its steps are `ID`, `ID-unit` and `ID-runs`. */
  readonly id: string;
  readonly title: string;
  readonly program: string;
  readonly script: string;
  readonly unitName: string;
  readonly unit: string;
  /** Removes what the watcher leaves in the kernel. */
  readonly undo?: Undo;
}

export function watcherSteps(host: Host, { id, title, program, script, unitName, unit, undo }: Watcher): readonly Step[] {
  return [
    fileStep(host, id, program, script, { mode: 0o755, restarts: unitName }),
    unitStep(host, `${id}-unit`, unitName, unit),
    { ...serviceStep(host, `${id}-runs`, unitName, title), ...(undo === undefined ? {} : { undo }) },
  ];
}
