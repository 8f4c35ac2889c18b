/** Describes a planned drill before it is confirmed: hosts, duration, quorum, and how it ends without an operator. */

import { type DrillPlan, servedWithinSeconds, undoWords } from '../../drill/run/plan-drill.ts';
import type { PodAtRisk } from '../../drill/run/pods-at-risk.ts';
import type { Fencing } from '../../model/cluster-spec.ts';

/** Ends with a newline. */
export function drillPlanText(plan: DrillPlan, atRisk: readonly PodAtRisk[] = [], fencing?: Fencing): string {
  const { drill, victims, because, quorum } = plan;
  const pods = atRisk.filter(({ host }) => victims.some(({ name }) => name === host)).map(({ namespace, name }) => `${namespace}/${name}`);
  const risk = `${pods.join(', ')}: nothing takes over their work if their node fails or restarts; the verdict checks them`;
  const lines = [
    victims.length === 0
      ? ['victims', `none: ${because}`]
      : [
          'on',
          victimsText(
            victims.map(({ name }) => name),
            because,
          ),
        ],
    ['for', holdWords(plan)],
    ['undone', undoWords(plan)],
    ...(quorum === undefined ? [] : [['quorum', quorum]]),
    ...(pods.length > 0 && plan.fault ? [['at risk', risk]] : []),
    ...(fencing && plan.fault?.effects.includes('vrrp-cut') ? [['fencing', fencingWords(fencing)]] : []),
    ...(plan.status.alerts && plan.fault ? [['alerts', 'monitoring reports the fault to your receivers, as it would a real one']] : []),
  ];
  return `${drill.name}: ${drill.summary}\n${lines.map(([name = '', text = '']) => `  ${name.padEnd(7)} ${text}\n`).join('')}`;
}

/** `m1, because it holds the VIP`. Expects at least one name. */
export function victimsText(names: readonly string[], because: string): string {
  return `${names.join(' and ')}, because ${names.length === 1 ? 'it' : 'they'} ${because}`;
}

function fencingWords(fencing: Fencing): string {
  const how = 'watchdog' in fencing ? 'resets itself' : 'is switched off, and only you can switch it on again';
  return `a victim that is cut off ${how}. Its pods are deleted, also those without a controller`;
}

function holdWords({ drill, holdSeconds, limitSeconds }: DrillPlan): string {
  if (drill.act.kind === 'exercise') return 'usually a minute';
  if (holdSeconds === 0) return 'until it recovers by itself';
  if (drill.group === 'repair') return `until the host has repaired it, at most ${holdSeconds} s`;
  if (drill.expects === 'no-writes') return `${holdSeconds} s; the cluster accepts no writes meanwhile`;
  // The host undoes the fault itself, and does not know whether clients are served.
  if (limitSeconds <= holdSeconds) return `${holdSeconds} s`;
  return `${holdSeconds} s, then until clients are served again (at most ${servedWithinSeconds} s more)`;
}
