/** What the drains of an upgrade or a rollback will do to pods. */

import { type DrainEffects, turnEffects } from '../../components/drain/drain-effects.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Site } from '../decision.ts';
import { refuse, warn } from '../preflight/run-preflight.ts';

interface Drains {
  /** Nodes with this kubelet are not drained. */
  readonly goal: string;
  readonly drainSeconds: number;
  /** Nothing is refused then: a node that is still cordoned uses up budgets, and the run may have to repair the API. */
  readonly begun: boolean;
}

/** Refuses what will block the drains. */
export async function drainsOf(
  { cluster, emit }: Site,
  { goal, drainSeconds, begun }: Drains,
  read: ReadFact,
): Promise<Omit<DrainEffects, 'problems'>> {
  try {
    const { problems, ...effects } = await turnEffects(
      cluster,
      ({ status }) => status?.nodeInfo?.kubeletVersion !== goal,
      drainSeconds,
      read,
    );
    const found = problems.map((problem) => {
      if (problem.severity === 'warning') return problem;
      const remedy = `${problem.remedy}; or keep all pods in place while the kubelets restart: --drain-timeout 0`;
      return { ...problem, remedy, severity: begun ? 'warning' : 'error' } as const;
    });
    warn(emit, found);
    refuse(found);
    return effects;
  } catch (error) {
    if (!begun || !(error instanceof Failure) || !['KUBERNETES_UNREACHABLE', 'KUBERNETES_BUSY'].includes(error.code)) throw error;
    return { destroys: [`the emptyDir data of the pods that are still to be evicted (${error.message})`] };
  }
}
