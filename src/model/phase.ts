/** A phase: a named group of steps on some hosts. */

import type { Check } from './check.ts';
import { type Cluster, reachableHosts } from './cluster.ts';
import type { ReadFact } from './fact.ts';
import type { Host } from './host.ts';
import type { Step } from './step.ts';

export interface PlanInput {
  readonly cluster: Cluster;
  readonly host: Host;
  /** Reads a fact from this or another host; each fact is read once per phase. */
  readonly read: ReadFact;
  /** Names of the hosts whose kubelet or container runtime the earlier stages of this run have started or restarted. */
  readonly restarted?: ReadonlySet<string>;
  /** The host of the steps, for a phase that names a delegate. */
  readonly delegate?: Host;
  /** How long the user's workloads may take to be ready again; 0: the run does not wait for them. Absent: as any Watch. */
  readonly workloadSeconds?: number | undefined;
}

export interface Phase {
  /** kebab-case; used with --from and --only. */
  readonly name: string;
  /** One line, for the live list and the docs. */
  readonly summary: string;
  /** Usual duration in seconds if nothing is done yet. */
  readonly usualSeconds: number;
  readonly hosts: (cluster: Cluster) => readonly Host[];
  /** Also runs on adopted hosts, where it must not install what the user has. Absent: only on hosts that trivet sets up. */
  readonly adopted?: true;
  /** Must depend only on the cluster and on facts: the same facts give the same steps. */
  readonly plan: (input: PlanInput) => Promise<readonly Step[]>;
  /** Chooses another host that runs the steps on behalf of each host, such as a control-plane node for a drain. Absent: the host itself. */
  readonly delegate?: (input: PlanInput) => Promise<Host>;
  /** In a rolling stage: the gate is passed again before it, although the host has begun to change. */
  readonly gated?: true;
  /** In a rolling stage: if a delegate's phase has passed the gate seconds ago, that counts for this one too. */
  readonly follows?: true;
  /** In a rolling stage: it leaves the host in service, so the gate is passed again before the next phase. */
  readonly preliminary?: true;
  /** Earlier phases make its steps necessary: a plan lists them although their checks hold now. */
  readonly dueLater?: true;
  /** In a rolling stage: true if no two turns may overlap, whatever the stage allows. */
  readonly exclusive?: (input: PlanInput) => Promise<boolean>;
  /** Must pass before the phase first changes a host. */
  readonly awaits?: (input: PlanInput) => Promise<Watch | undefined>;
  /** Called before the phase first changes a host. The host's turn ends once the returned check has passed for some seconds. */
  readonly watch?: (input: PlanInput) => Promise<Watch | undefined>;
}

/** Compares the cluster with its state before a change. A lasting problem ends the run at once. */
export interface Watch {
  readonly check: Check;
  /** For how long the check must pass without a break. */
  readonly steadySeconds: number;
  /** The host has not been changed yet. */
  readonly precedes?: true;
  /** Its limit. Default: 300. */
  readonly seconds?: number | undefined;
}

export function dueLater(phase: Phase): Phase {
  return { ...phase, dueLater: true };
}

/** Returns the hosts that a run visits in this phase. */
export function hostsOfPhase(phase: Phase, cluster: Cluster): readonly Host[] {
  return reachableHosts(cluster, phase.hosts(cluster)).filter((host) => phase.adopted === true || host.adopted !== true);
}
