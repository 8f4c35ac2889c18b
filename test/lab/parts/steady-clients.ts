/** Clients that use a cluster all the time, while its hosts come and go: new connections, writes, and an application's users. */

import { setTimeout as delay } from 'node:timers/promises';
import { endpointOf, isNodeLocal, type Variant } from '../../../bench/parts/variant.ts';
import { budgetObject, deploymentObject, serviceObject } from '../../../src/drill/application/objects.ts';
import type { Where } from '../../../src/drill/application/places.ts';
import { longestGap } from '../../../src/drill/judge/longest-gap.ts';
import type { ApiEndpoint } from '../../../src/drill/probes/api-dialer.ts';
import { monotonicMs } from '../../../src/drill/probes/monotonic.ts';
import type { ProbeEvent } from '../../../src/drill/probes/probe-event.ts';
import type { ProbePlan } from '../../../src/drill/probes/probe-plan.ts';
import { retryMark } from '../../../src/drill/probes/start-every.ts';
import { startProbes } from '../../../src/drill/probes/start-probes.ts';
import { runLabel } from '../../../src/drill/probes/write-probe.ts';
import { type Lab, requireHost } from '../../../src/lab/lab-file.ts';
import { labHostId, namespacePath } from '../../../src/lab/lab-names.ts';
import { labNetwork } from '../../../src/lab/lab-plan.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { quote } from '../../../src/model/quote.ts';
import { commandClock, outputOf, until } from '../on-lab.ts';
import { longestGapMs } from './drill-troubles.ts';

const names = ['new connections', 'writes', 'application'] as const;
type Client = (typeof names)[number];

function each<T>(of: (client: Client) => T): Readonly<Record<Client, T>> {
  return { 'new connections': of('new connections'), writes: of('writes'), application: of('application') };
}

export interface Requests {
  readonly requests: number;
  readonly failed: number;
}

export interface Noticed {
  readonly operation: string;
  readonly seconds: number;
  /** The longest time without a success, in milliseconds. */
  readonly gapMs: Readonly<Record<Client, number>>;
  readonly requests: Readonly<Record<Client, Requests>>;
  /** Requests that failed, and those that succeeded only when they were repeated: when, whose, and why. */
  readonly failures: readonly string[];
  readonly retried: readonly string[];
  /** The longest delay of the clients themselves: on a busy computer, gaps look longer than they are. */
  readonly ownDelayMs: number;
}

/** For console.table. */
export function noticedRow({ gapMs, requests, failures, retried, ...row }: Noticed): object {
  return { ...row, ...gapMs, failed: failures.length, retried: retried.length };
}

export interface SteadyClients {
  /** Measures what the clients notice during the work, even if it fails. */
  readonly during: (operation: string, work: () => Promise<unknown>) => Promise<void>;
  readonly noticed: readonly Noticed[];
  /** All writes that have ended so far, and the numbers of those that were acknowledged. */
  readonly writes: () => readonly ProbeEvent[];
  readonly acknowledged: () => readonly number[];
  /** Returns the numbers of the acknowledged writes. Idempotent. */
  readonly stop: () => Promise<readonly number[]>;
}

const usualNamespace = 'steady-clients';
const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
/** Answers that take longer are not failures on a busy computer: the next attempt does not wait for them. */
const pace = { everyMs: 100, othersEveryMs: 200, timeoutMs: 5000, maximumSeconds: 4 * 3600, run: 'steady' };

export interface SteadyOptions {
  /** Default: that of the variant. */
  readonly endpoints?: readonly ApiEndpoint[];
  /** In the apiservers' certificates. Default: the lab's name of the endpoint. Empty: the address that the client connects to. */
  readonly serverName?: string;
  /** Absent: on the worker, if the endpoint exists only on nodes. */
  readonly outside?: true;
  /** Default: on any node. */
  readonly application?: Where['kind'];
  /** The node to which the application's users connect. Default: w1. */
  readonly nodePortOf?: string;
  /** Its own one for each set of clients. */
  readonly namespace?: string;
  /** For the clients of the API; the application's users never retry. */
  readonly pace?: Pick<ProbePlan, 'everyMs' | 'othersEveryMs' | 'retryAfterMs'>;
  /** Another client on the worker opens connections to the Service kubernetes, as pods do. Its requests count, its gaps do not. */
  readonly byService?: true;
}

/** Clients of the API are outside the cluster, or on the worker if the endpoint exists only on nodes. m1 and w1 work. */
export async function startSteadyClients(lab: Lab, variant: Variant, options: SteadyOptions = {}): Promise<SteadyClients> {
  const {
    endpoints = [endpointOf(variant)],
    serverName = labNetwork.domain,
    application = 'masters',
    namespace = usualNamespace,
  } = options;
  const onFounder = (command: string) => outputOf(lab.name, 'm1', command);
  const nodePort = await startApplication({ namespace, kind: application }, onFounder);
  const applicationUrl = `http://${requireHost(lab, options.nodePortOf ?? 'w1').address}:${nodePort}/`;
  await onFounder(`${admin} -n ${namespace} create serviceaccount client`);
  await onFounder(`${admin} create clusterrolebinding ${namespace} --clusterrole cluster-admin --serviceaccount ${namespace}:client`);
  const token = await onFounder(`${admin} -n ${namespace} create token client --duration 4h`);
  const ca = await onFounder('cat /etc/kubernetes/pki/ca.crt');
  const api: ProbePlan['api'] = { endpoints, serverName, ca, token, resume: true };
  const common = { ...pace, namespace, api };
  const outside = enterLab(lab.name, []);
  const onWorker = ['nsenter', `--net=${namespacePath(labHostId(lab.name, 'w1'))}`, '--'];
  const running = [
    startProbes(
      { ...common, ...options.pace, from: 'client', probes: ['new connections', 'writes'] },
      isNodeLocal(variant) && !options.outside ? onWorker : outside,
    ),
    startProbes({ ...common, from: 'user', probes: ['application'], applicationUrl }, outside),
  ];
  if (options.byService) {
    const address = await onFounder(`${admin} get service kubernetes -o 'jsonpath={.spec.clusterIP}'`);
    const service = { ...api, endpoints: [{ address, port: 443 }] };
    running.push(startProbes({ ...common, ...options.pace, api: service, from: 'pod', probes: ['new connections'] }, onWorker));
  }
  const events = () => running.flatMap((one) => one.events);
  const successes = (client: Client) => events().filter(({ probe, from, ok }) => ok && probe === client && from !== 'pod');
  const stop = async () => acknowledgedOf((await Promise.all(running.map((one) => one.stop()))).flat());
  try {
    await until('all clients are served', 60, async () => names.every((client) => successes(client).length > 20));
  } catch (error) {
    await stop();
    throw error;
  }
  const noticed: Noticed[] = [];
  return {
    noticed,
    writes: () => events().filter(({ probe }) => probe === 'writes'),
    acknowledged: () => acknowledgedOf(events()),
    async during(operation, work) {
      const [startMs, began] = [monotonicMs(), commandClock()];
      try {
        await work();
      } finally {
        await delay(500);
        const window = { startMs, endMs: monotonicMs() };
        const seconds = Math.round((commandClock() - began) / 1000);
        // Attempts under way report when they end.
        await delay(pace.timeoutMs);
        const within = events().filter(({ startedMs }) => startedMs >= window.startMs && startedMs < window.endMs);
        const of = (client: Client) => within.filter(({ probe }) => probe === client);
        const delays = within.filter(({ probe }) => probe === 'own delay');
        noticed.push({
          operation,
          seconds,
          gapMs: each((client) => Math.round(longestGap(successes(client), window).lengthMs)),
          requests: each((client) => ({ requests: of(client).length, failed: of(client).filter(({ ok }) => !ok).length })),
          failures: names.flatMap(of).flatMap((event) => (event.ok ? [] : [described(event)])),
          retried: within.filter(({ ok, detail }) => ok && detail?.includes(retryMark)).map(described),
          ownDelayMs: Math.round(Math.max(0, ...delays.map(({ startedMs, endedMs }) => endedMs - startedMs))),
        });
      }
      // Otherwise "no request failed" would hold for clients that have ended.
      const silent = names.filter((client) => noticed.at(-1)?.requests[client].requests === 0);
      if (silent.length > 0) throw new Error(`${operation}: no requests from ${silent.join(', ')}`);
    },
    stop,
  };
}

function acknowledgedOf(events: readonly ProbeEvent[]): readonly number[] {
  return events.flatMap(({ probe, ok, detail }) => (probe === 'writes' && ok ? [Number.parseInt(detail?.slice(1) ?? '', 10)] : []));
}

export function described({ startedMs, from, probe, detail }: ProbeEvent): string {
  return `${new Date(Date.now() - monotonicMs() + startedMs).toISOString().slice(11, 21)} ${from}, ${probe}: ${detail}`;
}

/** Returns the acknowledged writes that the cluster no longer has, according to the apiserver on a host. */
export async function lostWrites(
  lab: Lab,
  host: string,
  acknowledged: readonly number[],
  namespace = usualNamespace,
): Promise<readonly number[]> {
  const list = await outputOf(lab.name, host, `${admin} -n ${namespace} get configmaps -l ${runLabel}=${pace.run} -o name`);
  const there = new Set(list.split('\n'));
  return acknowledged.filter((number) => !there.has(`configmap/probe-${pace.run}-${number}`));
}

/** Two replicas on different nodes, so that hosts that leave have one. Returns the node port for users outside. */
async function startApplication(
  { namespace, kind }: { readonly namespace: string; readonly kind: Where['kind'] },
  onFounder: (command: string) => Promise<string>,
): Promise<string> {
  const items = [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels: { 'pod-security.kubernetes.io/enforce': 'baseline' } } },
    serviceObject(namespace),
    budgetObject(namespace),
    deploymentObject(namespace, { kind, places: [] }, { replicas: 2, version: 'v1' }),
  ];
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await onFounder(`printf %s ${quote([list])} | ${admin} apply -f -`);
  await onFounder(`${admin} -n ${namespace} rollout status deployment/hello --timeout=55s`);
  return onFounder(`${admin} -n ${namespace} get service hello -o 'jsonpath={.spec.ports[0].nodePort}'`);
}

/** Names the clients that have waited too long. */
export function outages(noticed: readonly Noticed[]): readonly string[] {
  return noticed.flatMap(({ operation, gapMs }) =>
    names.flatMap((client) => (gapMs[client] <= longestGapMs ? [] : [`${operation}: ${client}: ${gapMs[client]} ms`])),
  );
}
