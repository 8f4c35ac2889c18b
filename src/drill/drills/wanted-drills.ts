/** The drills that names or groups stand for. */

import { randomBytes } from 'node:crypto';
import { clientGoTimeouts } from '../../components/kubelet/client-go-timeouts.ts';
import type { Drill } from './drill.ts';
import { drills as allDrills, drillNamed } from './drills.ts';
import { readBudget } from '../judge/budgets.ts';
import { clientGoDefaults } from '../probes/api-session.ts';
import { type DrillPlan, type PlanOptions, planDrill, refusalReason, unhealthyRemedy } from '../run/plan-drill.ts';
import { drillTools } from '../run/real-tools.ts';
import type { ClusterStatus } from '../../health/cluster-status.ts';
import { Failure } from '../../model/failure.ts';
import { operator } from '../../cli/change-cluster.ts';
import type { ClusterOptions } from '../../cli/cluster-options.ts';
import { describeFailure } from '../../cli/print-error.ts';
import { confirm } from '../../cli/prompt.ts';
import { settledStatus, settledWithinSeconds } from '../../cli/settled-status.ts';
import { type EventScreen, showEvents } from '../../cli/show-events.ts';
import { type Session, withCluster } from '../../cli/with-cluster.ts';
import { lockForDrill } from '../../cli/drill/drill-lock.ts';
import { drillLoop, type LoopResult } from '../../cli/drill/drill-loop.ts';
import { type OutcomeForms, writeOutcomes } from '../../cli/drill/drill-outcomes.ts';
import { drillPlanText } from '../../cli/drill/drill-plan-text.ts';
import { drillContext, drillEnvironment } from '../../cli/drill/drill-session.ts';
import { type DrillOutcome, exitStatus, summaryRow, summaryText } from '../../cli/drill/drill-summary.ts';

export type Wanted =
  | { readonly kind: 'named'; readonly names: readonly string[] }
  /** No groups: all. */
  | { readonly kind: 'suite'; readonly groups: readonly string[] };

export function wantedDrills(wanted: Wanted): readonly Drill[] {
  if (wanted.kind === 'named') return wanted.names.map(named);
  const groups = new Set<string>(allDrills.map(({ group }) => group));
  const unknown = wanted.groups.filter((group) => !groups.has(group));
  if (unknown.length > 0)
    throw new Failure('USAGE', `--only ${unknown.join(', ')}: unknown group`, { remedy: `groups are ${[...groups].join(', ')}` });
  // Loads slow the user's own pods down, so they run only on request.
  return allDrills.filter(({ group }) => (wanted.groups.length === 0 ? group !== 'load' : wanted.groups.includes(group)));
}

function named(name: string): Drill {
  const drill = drillNamed(name);
  if (drill !== undefined) return drill;
  const near = allDrills.filter((one) => one.name.includes(name) || name.includes(one.name)).map((one) => one.name);
  throw new Failure('USAGE', `unknown drill ${name}`, {
    remedy: `${near.length === 0 ? '' : `${near.slice(0, 5).join(', ')}? `}trivet drill list shows all`,
  });
}

