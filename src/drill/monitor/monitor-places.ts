/** Starts the slow clients of a monitor in one place: on this computer, or on a node. */

import type { KubernetesClient } from '../../kubernetes/client.ts';
import type { KubernetesAccess } from '../../kubernetes/kubeconfig.ts';
import { type Cluster, isNodeLocal, masters, tlsServerName, workers } from '../../model/cluster.ts';
import type { RecordedEvent } from '../../model/event.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { AgentProgram } from '../agent/agent.ts';
import { longestRunSeconds, type ProbePlan } from '../probes/probe-plan.ts';
import type { PlannedProbe } from '../recording/recording.ts';
import { type StoppedOne, stopAgent, stopProbes } from '../run/clients.ts';
import type { DrillContext } from '../run/context.ts';
import type { DrillTools } from '../run/drill-tools.ts';
import { makeNamespace, removeLeftovers, removeNamespace } from '../run/namespace.ts';
import { endpointOf, outside } from '../run/places.ts';
import { firstWrite, readBack } from '../run/writes.ts';

export interface MonitorContext extends Pick<DrillContext, 'cluster' | 'connect' | 'tunnel' | 'emit' | 'signal' | 'recordings' | 'trivet'> {
  /** Both are called only when needed, and may fail. */
  readonly access: (signal: AbortSignal) => Promise<KubernetesAccess>;
  readonly program: (signal: AbortSignal) => Promise<AgentProgram>;
  readonly tools: Pick<DrillTools, 'startAgent' | 'startProbes' | 'client' | 'clock'>;
}

export interface Place {
  readonly planned: readonly PlannedProbe[];
  /** false: its clients connect to the apiservers directly. */
  readonly usesEndpoint: boolean;
  /** Returns all events so far. */
  readonly events: () => readonly RecordedEvent[];
  /** Ends the clients, reads back their writes since `startMs`, and removes their objects. Never throws. */
  readonly stop: (startMs: number) => Promise<StoppedOne>;
}

/** Slow answers are no outage, so the timeouts are longer than in drills. */
const pace = { everyMs: 500, othersEveryMs: 1000, timeoutMs: 5000, maximumSeconds: longestRunSeconds };
const dialMs = 2000;
/** Makes 36 objects an hour. */
const writesPerObject = 100;
const aloneSeconds = 60;
/** For each request at the end, when the API may be down. */
const endSeconds = 5;

/** Starts new connections and writes on this computer. `run`: a new DNS label. */
export async function startOutside(context: MonitorContext, run: string): Promise<Place> {
  const { cluster, signal, tools } = context;
  const access = await context.access(signal);
  const namespace = `trivet-drill-${run}`;
  const using = async <T>(server: string, work: (client: KubernetesClient) => Promise<T>) => {
    const client = tools.client({ ...access, servers: [server] });
    return work(client).finally(client.close);
  };
  const firstReady = (servers: readonly string[], until: AbortSignal) => readyServer(servers, access, { tools, signal: until });
  const { address, port } = cluster.endpoint;
  const [server, endpoint] = await Promise.all([
    firstReady(access.servers, signal),
    firstReady(isNodeLocal(cluster) ? [] : [`https://${address}:${port}`], signal),
  ]);
  if (server === undefined) throw new Failure('KUBERNETES_UNREACHABLE', 'no apiserver is ready');
  const tokens = await using(server, async (client) => {
    try {
      return await makeNamespace(client, { name: namespace, run, seconds: pace.maximumSeconds, signal });
    } catch (error) {
      await removeLeftovers(client, AbortSignal.timeout(endSeconds * 1000)).catch(() => undefined);
      throw error;
    }
  });
  const endpoints = (endpoint === undefined ? [...new Set([server, ...access.servers])] : [endpoint]).map(endpointOf);
  const api = { ...apiOf(cluster, access.ca), endpoints, token: tokens.outside.reveal() };
  const plan: ProbePlan = { ...pace, from: outside, api, probes: ['new connections', 'writes'], namespace, run, writesPerObject };
  const probes = tools.startProbes(plan);

  async function stop(startMs: number): Promise<StoppedOne> {
    const stopped = await stopProbes(probes);
    const events = [...stopped.events];
    const left = `the namespace ${namespace} is left; the next upgrade or drill deletes it`;
    const ready = await firstReady(access.servers, AbortSignal.timeout(endSeconds * 1000));
    if (ready === undefined) return { ...stopped, missing: `no apiserver is ready, so ${left}` };
    return using(ready, async (client) => {
      const writes = { namespace, run, from: outside, first: firstWrite(events, startMs) };
      // The verdict reports writes that were not read back.
      const stored = await readBack(client, writes, tools.clock.nowMs, endSeconds).catch(() => undefined);
      if (stored !== undefined) events.push(stored);
      await removeNamespace(client, namespace, AbortSignal.timeout(endSeconds * 1000));
      return { ...stopped, events };
    }).catch(() => ({ ...stopped, events, missing: left }));
  }
  return { planned: plannedOf(plan), usesEndpoint: endpoint !== undefined, events: () => probes.events, stop };
}

/** The same node in every run, because an agent that starts ends the one that a killed run has left. */
export function clientNode(cluster: Cluster): Host | undefined {
  return workers(cluster)[0] ?? masters(cluster)[0];
}

/** Starts anonymous new connections to the endpoint on a node. Needs only SSH. */
export async function startOnNode(context: MonitorContext, host: Host, id: string): Promise<Place> {
  const { cluster, connect, tunnel, signal, tools } = context;
  const caFile = '/etc/kubernetes/pki/ca.crt';
  const ca = await (await connect(host)).read(caFile);
  if (ca === undefined) throw new Failure('DRILL_AGENT', `${caFile} is missing`, { host: host.name });
  const probes: ProbePlan = { ...pace, from: host.name, api: apiOf(cluster, ca), probes: ['new connections'], namespace: '', run: id };
  const program = await context.program(signal);
  const { maximumSeconds } = pace;
  const agent = await tools.startAgent({ host, connect, tunnel, program, id, probes, samples: {}, maximumSeconds, aloneSeconds, signal });
  return { planned: plannedOf(probes), usesEndpoint: true, events: () => agent.events, stop: () => stopAgent(agent) };
}

/** Asks all at once: in an interrupted upgrade, any apiserver may be down, starting, or without its etcd. */
async function readyServer(
  servers: readonly string[],
  access: KubernetesAccess,
  { tools, signal }: Pick<MonitorContext, 'tools' | 'signal'>,
): Promise<string | undefined> {
  const clients = servers.map((server) => ({ server, client: tools.client({ ...access, servers: [server] }) }));
  const answers = clients.map(async ({ server, client }) => {
    const { status } = await client.request({ method: 'GET', path: '/readyz', timeoutSeconds: 4, signal });
    if (status !== 200) throw new Failure('KUBERNETES', `${server} is not ready`);
    return server;
  });
  const ready = await Promise.any(answers).catch(() => undefined);
  for (const { client } of clients) client.close();
  return ready;
}

function apiOf(cluster: Cluster, ca: string): ProbePlan['api'] {
  const { address, port } = cluster.endpoint;
  return { endpoints: [{ address, port }], serverName: tlsServerName(cluster), ca, resume: true, dialMs };
}

function plannedOf({ from, probes }: ProbePlan): readonly PlannedProbe[] {
  return probes.map((probe) => ({ probe, from, everyMs: probe === 'writes' ? pace.othersEveryMs : pace.everyMs }));
}
