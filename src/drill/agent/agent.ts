/** Types of the agent, which probes the API from a host and observes the host during a drill. It can run for a while without its operator. */

import type { Duplex } from 'node:stream';
import type { Architecture } from '../../model/bundle.ts';
import type { Connect } from '../../model/connection.ts';
import type { RecordedEvent } from '../../model/event.ts';
import type { Host } from '../../model/host.ts';
import type { ProbePlan } from '../probes/probe-plan.ts';
import type { AgentSamples } from './agent-plan.ts';
import type { Observation } from './observation.ts';

/** The single executable of trivet on the operator's disk. */
export type AgentProgram = (architecture: Architecture) => Promise<{ readonly path: string; readonly sha256: string }>;

export interface AgentInput {
  readonly host: Host;
  readonly connect: Connect;
  /** Opens a TCP connection from the host, over SSH. */
  readonly tunnel: (host: Host, target: { readonly address: string; readonly port: number }, signal?: AbortSignal) => Promise<Duplex>;
  readonly program: AgentProgram;
  /** Letters, digits and dashes. */
  readonly id: string;
  /** undefined: only observe. */
  readonly probes: ProbePlan | undefined;
  readonly samples: AgentSamples;
  /** The agent exits after this time. */
  readonly maximumSeconds: number;
  /** The agent also exits after this time without its operator. */
  readonly aloneSeconds?: number;
  /** Aborts only the start. stop() ends a running agent. */
  readonly signal: AbortSignal;
  /** For tests: how much the host's clock is ahead. */
  readonly skewMs?: number;
}

export interface RunningAgent {
  /** The host's name. */
  readonly from: string;
  /** All events received so far, on this process's monotonic clock. Events of a disconnected host arrive later. */
  readonly events: readonly RecordedEvent[];
  /** Observations of the host, on the same clock. sampleCluster derives events from those of all agents. */
  readonly observations: readonly Observation[];
  /** When the host last answered, on this process's monotonic clock. */
  readonly answeredMs: number;
  /** Error bound of the host's clock; changes with each exchange. */
  readonly errorMs: number;
  /** Ends the probes, to leave the host its CPU time. The observations continue. */
  readonly rest: () => void;
  /** Stops the agent, fetches the remaining events, and removes everything but the program. `missing`: why events could not be fetched. */
  readonly stop: () => Promise<{ readonly events: readonly RecordedEvent[]; readonly errorMs: number; readonly missing?: string }>;
}
