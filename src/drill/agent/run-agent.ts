/** Runs the agent: probes, observes the host, and buffers the results for the operator. */

import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import type { RecordedEvent } from '../../model/event.ts';
import { monotonicMs } from '../probes/monotonic.ts';
import { runProbes } from '../probes/run-probes.ts';
import { shiftEvent } from '../recording/recording.ts';
import { sampleComputerLoad } from '../samples/computer-load.ts';
import type { AgentPlan } from './agent-plan.ts';
import { followCareStates, haproxyStates } from './backend-states.ts';
import { etcdMember } from './etcd-member.ts';
import type { Observation } from './observation.ts';
import { createOutbox } from './outbox.ts';
import { pollChanges, type When } from './poll-changes.ts';
import { shiftObservation } from './protocol.ts';
import { serveOperator } from './serve-operator.ts';

export interface Agent {
  /** On loopback. */
  readonly port: number;
  /** Settles after the operator's `bye`, after the plan's time, or when the signal aborts. */
  readonly ended: Promise<void>;
}

const vipEveryMs = 50;
const othersEveryMs = 250;
const operatorCheckMs = 500;
/** How long results are kept for the operator after the end of the plan. */
const afterMs = 30_000;

interface Report {
  readonly event: (event: RecordedEvent) => void;
  readonly observation: (observation: Observation) => void;
}

/**
 * Probes and observations share one process. An observation takes at most 2 ms, and all together at most 12 ms of CPU a second (measured on
 * a busy host), which does not delay probes. A second process would need another 75 MB. `own delay` events would show a delay.
 */
export async function runAgent(plan: AgentPlan, signal: AbortSignal): Promise<Agent> {
  const outbox = createOutbox();
  const originMs = monotonicMs();
  // Times count from the start, to keep the numbers short.
  const agentMs = (ms: number) => ms - originMs + (plan.skewMs ?? 0);
  const stop = new AbortController();
  const rest = new AbortController();
  const bye = Promise.withResolvers<void>();
  let working = true;
  const server = await serveOperator({
    token: plan.token,
    outbox,
    nowMs: () => agentMs(monotonicMs()),
    ended: () => !working,
    onRest: () => rest.abort(),
    onStop: () => stop.abort(),
    onBye: () => {
      stop.abort();
      bye.resolve();
    },
  });
  const report: Report = {
    event(event) {
      outbox.push(`"event":${JSON.stringify(shiftEvent(event, agentMs))}`);
      server.wake();
    },
    observation(observation) {
      outbox.push(`"observation":${JSON.stringify(shiftObservation(observation, agentMs))}`);
      server.wake();
    },
  };
  const timeLimit = setTimeout(() => stop.abort(), plan.maximumSeconds * 1000);
  // Without the operator, the host has undone the fault by now, and clients are no longer needed.
  const operatorCheck = setInterval(() => {
    if (monotonicMs() - server.requestedMs() > (plan.aloneSeconds ?? plan.maximumSeconds) * 1000) stop.abort();
  }, operatorCheckMs);
  const interrupted = () => {
    stop.abort();
    bye.resolve();
  };
  if (signal.aborted) interrupted();
  signal.addEventListener('abort', interrupted, { once: true });
  const probing = AbortSignal.any([stop.signal, rest.signal]);
  const work = Promise.all([
    plan.probes && runProbes(plan.probes, probing, report.event),
    sampleLoad(plan.from, stop.signal, report),
    ...observationsOf(plan, stop.signal, report),
  ]);
  const ended = work.then(async () => {
    clearTimeout(timeLimit);
    clearInterval(operatorCheck);
    working = false;
    server.wake();
    const late = setTimeout(() => bye.resolve(), afterMs);
    await bye.promise;
    clearTimeout(late);
    signal.removeEventListener('abort', interrupted);
    server.close();
  });
  return { port: server.port, ended };
}

/** Settles when the signal aborts, so that an agent whose probes have ended continues until then. */
async function sampleLoad(from: string, signal: AbortSignal, report: Report): Promise<void> {
  const end = sampleComputerLoad(report.event, from);
  if (!signal.aborted) await once(signal, 'abort');
  end();
}

function observationsOf({ from, samples }: AgentPlan, signal: AbortSignal, report: Report): readonly Promise<void>[] {
  const { vip, etcd, haproxySocket, careSocket } = samples;
  const others = { everyMs: othersEveryMs, signal };
  const reportBackends = backendReporter(from, report);
  return [
    ...(vip === undefined
      ? []
      : [
          pollChanges(
            { everyMs: vipEveryMs, signal },
            () => holds(vip),
            (has, when) => report.observation({ kind: 'holds', holds: has, ...when }),
          ),
        ]),
    ...(etcd === undefined ? [] : [pollMember(etcd, from, others, report)]),
    ...(haproxySocket === undefined ? [] : [pollChanges(others, () => haproxyStates(haproxySocket), reportBackends)]),
    ...(careSocket === undefined ? [] : [pollChanges(others, followCareStates(careSocket, signal), reportBackends)]),
  ];
}

function holds(address: string): boolean {
  return Object.values(networkInterfaces()).some((addresses) => addresses?.some((one) => one.address === address));
}

async function pollMember(
  access: NonNullable<AgentPlan['samples']['etcd']>,
  from: string,
  others: { readonly everyMs: number; readonly signal: AbortSignal },
  report: Report,
): Promise<void> {
  const member = etcdMember(access);
  let stateBefore: string | undefined;
  await pollChanges(others, member.status, ({ member, state, answers, term, leader }, when) => {
    // kubeadm and trivet name members after their hosts, so this is the name of a member that never answered.
    const name = member === '' ? from : member;
    if (state !== stateBefore) report.event({ kind: 'member', atMs: when.atMs, member: name, state });
    stateBefore = state;
    report.observation({ kind: 'etcd', member: name, answers, term, ...(leader === undefined ? {} : { leader }), ...when });
  });
  member.close();
}

/** If the load balancer does not answer, the states of its backends do not change. */
function backendReporter(on: string, report: Report): (seen: Awaited<ReturnType<typeof haproxyStates>>, when: When) => void {
  const states = new Map<string, string>();
  return (seen, { atMs }) => {
    for (const [backend, state] of Object.entries(seen ?? {})) {
      if (states.get(backend) === state) continue;
      states.set(backend, state);
      report.event({ kind: 'backend', atMs, on, backend, state });
    }
  };
}
