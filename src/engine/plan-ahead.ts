/**
 * Plans all stages at once, with the hosts as they are: most runs have little to change, or nothing. As long as nothing changes, a phase
 * finds the same facts now as after the stages before it, so its plan is the same.
 */

import { type Cluster, reachableHosts } from '../model/cluster.ts';
import type { ReadFact } from '../model/fact.ts';
import type { Host } from '../model/host.ts';
import type { Stage } from '../model/operation.ts';
import { hostsOfPhase, type Phase } from '../model/phase.ts';
import type { Step } from '../model/step.ts';
import { checkPhases } from './check.ts';
import { batchingFactReader } from './fact-reader.ts';
import type { Run } from './run.ts';
import { planSteps } from './run-host.ts';

/** What a phase would do on a host. */
export interface PhasePlan {
  readonly phase: Phase;
  readonly host: Host;
  readonly steps: readonly Step[];
  readonly done: ReadonlySet<Step>;
}

/** Of a round trip, which usually takes less than one. In a sick cluster, the stages take the time that they need, one after another. */
const timeoutSeconds = 10;

/**
 * Returns the plans of the first stages: up to the first one that has something to change, or, in plan mode, that cannot be planned. That
 * stage and all later ones must run by themselves; a failure is repeated and reported there.
 */
export async function planAhead(run: Run, stages: readonly Stage[]): Promise<readonly (readonly PhasePlan[])[]> {
  const hosts = reachableHosts(run.cluster, run.cluster.hosts).length;
  const message = `comparing ${hosts} ${hosts === 1 ? 'host' : 'hosts'} with the cluster file`;
  run.emit({ kind: 'progress', task: 'plan', message, usualSeconds: 1 });
  const read = readOnly(run);
  const planned = await Promise.all(stages.flatMap((stage) => visits(run.cluster, stage).map((visit) => plan(run, visit, stage, read))));
  const byHost = [...Map.groupBy(planned, ({ host }) => host)];
  const checked = new Map(await Promise.all(byHost.map(async ([host, plans]) => [host, await check(run, host, plans)] as const)));
  const results = stages.map((stage) =>
    planned
      .filter((each) => each.stage === stage)
      .map(({ phase, host, steps }) => {
        const done = checked.get(host);
        return steps === undefined || done === undefined ? undefined : { phase, host, steps, done };
      }),
  );
  const settled: (readonly PhasePlan[])[] = [];
  for (const plans of results) {
    const known = plans.filter((each) => each !== undefined);
    if (known.length < plans.length) break;
    if (run.mode === 'apply' && known.some(({ steps, done }) => !steps.every((step) => done.has(step)))) break;
    settled.push(known);
  }
  return settled;
}

export interface Visit {
  readonly phase: Phase;
  readonly host: Host;
}

interface Planned extends Visit {
  readonly stage: Stage;
  /** undefined: it cannot be planned now. */
  readonly steps: readonly Step[] | undefined;
}

/** In the order in which the stage would run. Hosts that leave the cluster come last. */
export function visits(cluster: Cluster, { kind, phases }: Stage): readonly Visit[] {
  const all = phases.flatMap((phase) => hostsOfPhase(phase, cluster).map((host) => ({ phase, host })));
  if (kind === 'parallel') return all;
  const byHost = Map.groupBy(all, ({ host }) => host);
  return [...new Set([...cluster.hosts, ...byHost.keys()])].flatMap((host) => byHost.get(host) ?? []);
}

async function plan({ cluster }: Run, { phase, host }: Visit, stage: Stage, read: ReadFact): Promise<Planned> {
  // A delegate acts on the cluster as it is in the host's turn.
  const steps = phase.delegate === undefined ? await planSteps(phase, { cluster, host, read }).catch(() => undefined) : undefined;
  return { phase, host, stage, steps };
}

/** undefined: the host does not answer. */
async function check({ connect, signal }: Run, host: Host, plans: readonly Planned[]): Promise<ReadonlySet<Step> | undefined> {
  try {
    const phases = plans.flatMap(({ steps = [] }) => (steps.length === 0 ? [] : [steps]));
    return phases.length === 0 ? new Set() : await checkPhases({ connection: await connect(host, signal), signal }, phases, timeoutSeconds);
  } catch {
    return undefined;
  }
}

/** A fact that creates something belongs to a change: its phase cannot be planned ahead. A dry run uses the value instead. */
function readOnly({ connect, signal, mode }: Run): ReadFact {
  const read = batchingFactReader({ connect, signal, timeoutSeconds });
  return async (host, fact) => {
    if (fact.instead === undefined) return read(host, fact);
    if (mode === 'plan') return fact.instead;
    throw new Error(`${fact.name} creates something`);
  };
}
