/** Starts the clients in all places and the sampling of the cluster, and collects their events. */

import type { RecordedEvent } from '../../model/event.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import type { RunningAgent } from '../agent/agent.ts';
import type { ClusterSampler } from '../samples/sample-cluster.ts';
import type { DrillContext } from './context.ts';
import type { DrillTools, OutsideProbes } from './drill-tools.ts';
import type { RunningClient } from './own-client.ts';
import { outside, type Places } from './places.ts';

export interface Clients {
  /** Returns the events since the last call. Throws if the clients on this computer have exited. */
  readonly news: () => readonly RecordedEvent[];
  /** Ends all probes, to leave the hosts their CPU time. Observations of the hosts and of the cluster continue. */
  readonly rest: () => void;
  /** Stops all clients and returns all events. Call it once. */
  readonly stop: () => Promise<Stopped>;
}

export interface Stopped {
  readonly events: readonly RecordedEvent[];
  readonly clocks: readonly { readonly from: string; readonly errorMs: number }[];
  /** Hosts whose events could not be fetched completely, with reasons. */
  readonly missing: readonly string[];
}

interface StartOptions {
  readonly id: string;
  readonly maximumSeconds: number;
  /** How long agents run without the operator. */
  readonly aloneSeconds: number;
  readonly signal: AbortSignal;
  readonly startOwn?: (() => RunningClient) | undefined;
}

/** If one client cannot start, stops the others and throws. */
export async function startClients(
  places: Places,
  context: Pick<DrillContext, 'connect' | 'tunnel' | 'program' | 'access'>,
  { id, maximumSeconds, aloneSeconds, signal, startOwn }: StartOptions,
  tools: Pick<DrillTools, 'startAgent' | 'startProbes' | 'sampleCluster'>,
): Promise<Clients> {
  const { connect, tunnel, program, access } = context;
  const started = await Promise.allSettled(
    places.machines.map(({ host, probes, samples }) =>
      tools.startAgent({ host, connect, tunnel, program, id, probes, samples, maximumSeconds, aloneSeconds, signal }),
    ),
  );
  const agents = started.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  const failed = started.find((one) => one.status === 'rejected');
  if (failed !== undefined) {
    await Promise.allSettled(agents.map((agent) => agent.stop()));
    throw failed.reason;
  }
  const probes = tools.startProbes(places.outside);
  return together(agents, probes, tools.sampleCluster({ access, agents, signal }), startOwn?.());
}

function together(agents: readonly RunningAgent[], probes: OutsideProbes, sampler: ClusterSampler, own?: RunningClient): Clients {
  const sources = [probes, sampler, ...agents, ...(own ? [own] : [])];
  const seen = sources.map(() => 0);
  let ended = false;
  let rested: Promise<StoppedOne> | undefined;
  void probes.ended.then(() => {
    ended = true;
  });
  return {
    news() {
      if (ended && rested === undefined)
        throw new Failure('INTERNAL', 'the clients on this computer have exited unexpectedly; see the warning above');
      const failure = own?.failure();
      if (failure !== undefined) throw failure;
      return sources.flatMap(({ events }, index) => {
        const from = seen[index] ?? 0;
        seen[index] = events.length;
        return events.slice(from);
      });
    },
    rest() {
      own?.stop();
      rested ??= stopProbes(probes);
      for (const agent of agents) agent.rest();
    },
    async stop() {
      own?.stop();
      const [here, ...machines] = await Promise.all([rested ?? stopProbes(probes), ...agents.map(stopAgent)]);
      // After the agents, as it needs all their observations.
      const merged = await sampler.stop();
      return {
        events: [...here.events, ...machines.flatMap(({ events }) => events), ...merged, ...(own?.events ?? [])],
        clocks: machines.map(({ from, errorMs }) => ({ from, errorMs })),
        missing: [here, ...machines].flatMap(({ from, missing }) => (missing === undefined ? [] : [`${from}: ${missing}`])),
      };
    },
  };
}

export interface StoppedOne {
  readonly from: string;
  readonly events: readonly RecordedEvent[];
  readonly errorMs: number;
  readonly missing?: string;
}

/** Keeps the events even if the agent cannot be stopped. */
export async function stopAgent(agent: RunningAgent): Promise<StoppedOne> {
  try {
    return { from: agent.from, ...(await agent.stop()) };
  } catch (error) {
    return { from: agent.from, events: agent.events, errorMs: agent.errorMs, missing: messageOf(error) };
  }
}

export async function stopProbes(probes: OutsideProbes): Promise<StoppedOne> {
  try {
    return { from: outside, events: await probes.stop(), errorMs: 0 };
  } catch (error) {
    return { from: outside, events: probes.events, errorMs: 0, missing: messageOf(error) };
  }
}
