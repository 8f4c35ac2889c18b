/** Fakes for drills without hosts: a clock that advances only while it is awaited, and clients that are served except during a fault. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RunningAgent } from '../../src/drill/agent/agent.ts';
import type { Drill } from '../../src/drill/drills/drill.ts';
import { powerOff as powerOffFault } from '../../src/drill/faults/power-faults.ts';
import type { ProbeKind, ProbePlan } from '../../src/drill/probes/probe-plan.ts';
import type { DrillContext } from '../../src/drill/run/context.ts';
import type { DrillTools } from '../../src/drill/run/drill-tools.ts';
import type { ClusterStatus } from '../../src/health/cluster-status.ts';
import type { KubernetesClient } from '../../src/kubernetes/client.ts';
import type { Cluster } from '../../src/model/cluster.ts';
import type { EventBody, RecordedEvent } from '../../src/model/event.ts';
import { Failure } from '../../src/model/failure.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { Secret } from '../../src/model/secret.ts';
import { bind, clusterFile, specOf } from '../fake-host/rehearsal.ts';

export interface FakeDrill {
  readonly cluster: Cluster;
  readonly status: ClusterStatus;
  readonly context: DrillContext;
  readonly tools: DrillTools;
  /** All calls, in order. */
  readonly calls: readonly string[];
  readonly emitted: readonly EventBody[];
  /** Hosts with an active fault, and hosts with an agent. */
  readonly inside: ReadonlySet<string>;
  readonly agents: ReadonlySet<string>;
  /** The plans of the clients in each place. */
  readonly probes: readonly ProbePlan[];
}

export interface FakeOptions {
  /** Errors to throw, by call, such as `inject m1`. */
  readonly failures?: Readonly<Record<string, Error>>;
  /** Simulates Ctrl-C during this call, or at this time. */
  readonly abortAt?: string | number;
  /** How long clients are not served after a fault. */
  readonly outageMs?: number;
  /** What the victim says of its repair, so long after the fault. */
  readonly repair?: (ms: number) => { readonly state: 'waiting' | 'done' | 'failed'; readonly detail: string } | undefined;
  /** Loses acknowledged writes. */
  readonly losesWrites?: boolean;
  /** Clients that are never served. */
  readonly dead?: boolean;
  /** Clients are served for this long after the start. */
  readonly diesAfterMs?: number;
  /** Problems that the status checks after the plan find. The last ones persist. */
  readonly problems?: readonly (readonly string[])[];
  /** Load of every host, reported every 5 s. */
  readonly tasksPerCore?: number;
}

export const interrupted = new Failure('INTERRUPTED', 'stopped');
export const fakeCluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);

export function fakeStatus(cluster: Cluster = fakeCluster, problems: readonly string[] = []): ClusterStatus {
  const masters = cluster.hosts.filter(({ roles }) => roles.includes('master'));
  return {
    cluster: cluster.name,
    scheme: cluster.scheme.variant,
    healthy: problems.length === 0,
    problems,
    endpoint: { ...cluster.endpoint, keptBy: 'one-machine', holders: ['m1'], answers: cluster.hosts.map(({ name }) => name), asked: 4 },
    machines: [],
    etcd: {
      topology: 'stacked',
      members: masters.map(({ name }) => ({ name, clientUrl: '', learner: false, healthy: true, leader: name === 'm2' })),
      voters: masters.length,
      healthy: masters.length,
      quorum: Math.floor(masters.length / 2) + 1,
      spare: masters.length - Math.floor(masters.length / 2) - 1,
    },
    leaders: [],
  };
}

export function powerOff(changes: Partial<Drill> = {}): Drill {
  return {
    name: 'machine-power-off',
    group: 'machine',
    summary: 'the holder of the VIP loses its power',
    act: { kind: 'fault', fault: powerOffFault },
    expects: 'service',
    holdSeconds: 10,
    choose: ({ cluster }) => ({ victims: cluster.hosts.slice(0, 1), because: 'holds the VIP' }),
    ...changes,
  };
}

export function fakeDrill(options: FakeOptions = {}): FakeDrill {
  const calls: string[] = [];
  const emitted: EventBody[] = [];
  const inside = new Set<string>();
  const agents = new Set<string>();
  const given: ProbePlan[] = [];
  const stopper = new AbortController();
  const { outageMs = 300 } = options;
  const writes = new Map<number, number>();
  const problems = [...(options.problems ?? [])];
  let nowMs = 1_000_000;
  let revision = 100;
  let faultMs = Number.POSITIVE_INFINITY;
  let resting = false;

  async function step<T>(name: string, work: () => T): Promise<T> {
    calls.push(name);
    if (options.abortAt === name) stopper.abort(interrupted);
    await Promise.resolve();
    const failure = options.failures?.[name];
    if (failure !== undefined) throw failure;
    return work();
  }
  /** With two of three hosts off, no client is served. */
  const servedAt = (atMs: number) =>
    options.dead !== true &&
    atMs < 1_000_000 + (options.diesAfterMs ?? Number.POSITIVE_INFINITY) &&
    !(inside.size > 1) &&
    !(atMs >= faultMs && atMs < faultMs + outageMs);

  function clientsOf(plan: ProbePlan | undefined, host?: string) {
    const events: RecordedEvent[] = [];
    let loadMs = nowMs + 5000;
    const nextMs = new Map<ProbeKind, number>();
    const seenMs = new Map<ProbeKind, number>();
    const numbers = new Map<ProbeKind, number>();
    const beganMs = nowMs;
    const tell = (probe: ProbeKind, from: string, atMs: number) => {
      const number = numbers.get(probe) ?? 0;
      numbers.set(probe, number + 1);
      const ok = servedAt(atMs);
      const base = { kind: 'probe', probe, from, endedMs: atMs + 5, ok } as const;
      if (probe === 'watch') {
        if (ok) events.push({ ...base, startedMs: seenMs.get(probe) ?? beganMs, detail: `w1 change 192.0.2.12 ${number}` });
        if (ok) seenMs.set(probe, atMs + 5);
      } else if (probe === 'writes') {
        revision += 1;
        if (ok) writes.set(number, revision);
        events.push({ ...base, startedMs: atMs, detail: ok ? `#${number}` : `#${number} ECONNREFUSED`, ...(ok && { revision }) });
      } else events.push({ ...base, startedMs: atMs, ...(!ok && { detail: 'ECONNREFUSED' }) });
    };
    return () => {
      for (; options.tasksPerCore !== undefined && host !== undefined && loadMs <= nowMs; loadMs += 5000) {
        events.push({ kind: 'load', atMs: loadMs, host, tasksPerCore: options.tasksPerCore });
      }
      for (const probe of (!resting && plan?.probes) || []) {
        const everyMs = probe === 'kubelet' ? 500 : 200;
        let atMs = nextMs.get(probe) ?? beganMs;
        for (; atMs + 5 <= nowMs; atMs += everyMs) tell(probe, plan?.from ?? '', atMs);
        nextMs.set(probe, atMs);
      }
      return events;
    };
  }

  const client: KubernetesClient = {
    request: () => Promise.reject(new Error('unexpected request')),
    get: () => Promise.reject(new Error('unexpected request')),
    update: () => Promise.reject(new Error('unexpected request')),
    apply: () => Promise.reject(new Error('unexpected request')),
    patch: () => Promise.reject(new Error('unexpected request')),
    async create(path) {
      // Objects in the drill's namespace are deleted with it.
      if (path.includes('/namespaces/')) return { status: { token: `token of ${path.split('/').at(-2)}` } };
      return step(`create ${path.split('/').at(-1)}`, () => ({}));
    },
    async delete(path) {
      return path.endsWith('/serviceaccounts') || step(`delete ${path.includes('trivet-drill') ? 'namespace' : path}`, () => true);
    },
    list: (path) =>
      path.includes('/configmaps')
        ? step('read back', () => [...writes].slice(options.losesWrites === true ? 40 : 0).map(written))
        : path.includes('/pods')
          ? Promise.resolve([])
          : step('list namespaces', () => []),
    close: () => undefined,
  };

  const tools: DrillTools = {
    unavailableReason: async () => undefined,
    faultsLeftOn: async () => [],
    inject: ({ victim, signal }) =>
      step(`inject ${victim.name}`, () => {
        signal.throwIfAborted();
        inside.add(victim.name);
        faultMs = Math.min(faultMs, nowMs);
        const recover = () =>
          step(`recover ${victim.name}`, () => {
            inside.delete(victim.name);
            return { atMs: nowMs };
          });
        return { atMs: nowMs, recover, repair: async () => options.repair?.(nowMs - faultMs) };
      }),
    startAgent: ({ host, probes, signal }) =>
      step(`agent ${host.name}`, (): RunningAgent => {
        signal.throwIfAborted();
        if (probes !== undefined) given.push(probes);
        const events = clientsOf(probes, host.name);
        agents.add(host.name);
        return {
          from: host.name,
          get events() {
            return events();
          },
          observations: [],
          answeredMs: nowMs,
          errorMs: 0.4,
          rest: () => {
            calls.push(`rest ${host.name}`);
            resting = true;
          },
          stop: () => {
            agents.delete(host.name);
            return step(`stop ${host.name}`, () => ({ events: [...events()], errorMs: 0.4 }));
          },
        };
      }),
    startProbes: (plan) => {
      calls.push('probes');
      given.push(plan);
      const events = clientsOf(plan);
      return {
        get events() {
          return events();
        },
        ended: new Promise(() => undefined),
        stop: () => step('stop probes', () => [...events()]),
      };
    },
    sampleCluster: () => ({ events: [], stop: async () => [{ kind: 'vip', atMs: nowMs - 1, owner: 'm2' }] }),
    installApplication: () =>
      step('install', () => ({
        nodePort: 30_080,
        clusterIp: '10.96.0.80',
        exercise: (name) =>
          step(`exercise ${name}`, () => {
            nowMs += 5000;
            return 'done';
          }),
        remove: () => step('remove application', () => undefined),
      })),
    clusterDns: async () => ({ server: '10.96.0.10', name: 'kubernetes.default.svc.cluster.local' }),
    client: () => client,
    clock: {
      nowMs: () => nowMs,
      date: () => new Date('2026-11-21T17:00:00Z'),
      async pause(ms, signal) {
        signal?.throwIfAborted();
        nowMs += ms;
        if (typeof options.abortAt === 'number' && nowMs - 1_000_000 >= options.abortAt) stopper.abort(interrupted);
        await Promise.resolve();
        signal?.throwIfAborted();
      },
    },
  };

  const context: DrillContext = {
    cluster: fakeCluster,
    connect: () => Promise.reject(new Error('there is no host')),
    tunnel: () => Promise.reject(new Error('there is no host')),
    readStatus: () => step('status', () => fakeStatus(fakeCluster, (problems.length > 1 ? problems.shift() : problems[0]) ?? [])),
    access: { servers: ['https://192.0.2.11:6443'], ca: 'CA', cert: 'ADMIN-CERTIFICATE', key: new Secret('ADMIN-KEY') },
    program: async () => ({ path: '/tmp/trivet', sha256: 'none' }),
    power: undefined,
    emit: (event) => void emitted.push(event),
    signal: stopper.signal,
    recordings: mkdtempSync(join(tmpdir(), 'trivet-drill-')),
    trivet: '0.0.0',
  };
  return { cluster: fakeCluster, status: fakeStatus(), context, tools, calls, emitted, inside, agents, probes: given };
}

function written([number, revision]: readonly [number, number]): JsonObject {
  return { metadata: { name: `probe-${number}`, resourceVersion: String(revision) }, data: { number: String(number) } };
}
