/** Determines where the clients of a drill run, which probes they use, and what each host observes. */

import type { KubernetesAccess } from '../../kubernetes/kubeconfig.ts';
import { type Cluster, isNodeLocal, masters, tlsServerName, workers } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Secret } from '../../model/secret.ts';
import type { AgentSamples } from '../agent/agent-plan.ts';
import { samplesOn } from '../agent/samples-on.ts';
import { shutdown } from '../faults/repair-faults.ts';
import type { ApiEndpoint } from '../probes/api-dialer.ts';
import type { ConnectionTimeouts } from '../probes/api-session.ts';
import type { ProbeKind, ProbePlan } from '../probes/probe-plan.ts';
import type { PlannedProbe } from '../recording/recording.ts';
import type { ClientTokens } from './namespace.ts';
import type { DrillPlan } from './plan-drill.ts';

export const outside = 'outside';

export interface Places {
  readonly outside: ProbePlan;
  readonly machines: readonly MachinePlace[];
  /** All probes, for the recording's header. */
  readonly planned: readonly PlannedProbe[];
}

export interface MachinePlace {
  readonly host: Host;
  readonly probes: ProbePlan | undefined;
  readonly samples: AgentSamples;
}

export interface PlacesInput {
  readonly cluster: Cluster;
  readonly plan: DrillPlan;
  readonly access: Pick<KubernetesAccess, 'servers' | 'ca'>;
  readonly tokens: ClientTokens;
  readonly namespace: string;
  readonly run: string;
  /** When clients close a silent connection. */
  readonly connectionTimeouts: ConnectionTimeouts;
  readonly maximumSeconds: number;
  /** For an exercise: addresses of the application and of the cluster DNS. */
  readonly application: ApplicationPlace | undefined;
  /** Names of hosts on which clients run; undefined: see clientHosts(). */
  readonly clientsOn?: readonly string[] | undefined;
  readonly halfRate?: boolean | undefined;
  /** Number of this computer's cores, which the hosts of a lab share. */
  readonly cores: number;
  /** The user's application, measured from outside. */
  readonly url?: string | undefined;
}

export interface ApplicationPlace {
  readonly nodePort: number;
  readonly clusterIp: string;
  readonly dns: NonNullable<ProbePlan['dns']>;
}

/** More outside, so that a load balancer spreads them over all apiservers. */
const watches = { outside: 4, onMachines: 1 };

export const outsideKinds: readonly ProbeKind[] = [
  'new connections',
  'linearizable reads',
  'writes',
  'reused connection',
  'watch',
  'counter',
  'kubelet',
];
export const machineKinds: readonly ProbeKind[] = ['new connections', 'reused connection', 'watch'];

export function placesOf(input: PlacesInput): Places {
  const { cluster, plan, access, application } = input;
  const direct = access.servers.map(endpointOf);
  const endpoint: ApiEndpoint = { address: cluster.endpoint.address, port: cluster.endpoint.port };
  const observer = observedNode(cluster, plan);
  const nodePort = application && observer && `http://${observer.address}:${application.nodePort}/`;
  const applicationUrl = nodePort ?? input.url;
  const small = cluster.lab !== undefined && input.cores < cluster.hosts.length;
  // Under a load, what counts is whether requests fail, not the length of a gap.
  const isLoad = plan.drill.group === 'load';
  // For new connections. The other probes run less often, to limit the load on small clusters.
  const everyMs = isLoad ? 250 : input.halfRate ? 100 : 50;
  const othersEveryMs = small || isLoad ? 250 : 100;
  const base = {
    everyMs,
    othersEveryMs,
    timeoutMs: isLoad ? 3000 : 1000,
    maximumSeconds: input.maximumSeconds,
    namespace: input.namespace,
    run: input.run,
    connectionTimeouts: input.connectionTimeouts,
  };
  const api = (endpoints: readonly ApiEndpoint[], token: Secret): ProbePlan['api'] => ({
    endpoints: [...endpoints],
    serverName: tlsServerName(cluster),
    ca: access.ca,
    token: token.reveal(),
    resume: true,
  });
  const outsidePlan: ProbePlan = {
    ...base,
    from: outside,
    watches: watches.outside,
    api: api(isNodeLocal(cluster) ? direct : [endpoint], input.tokens.outside),
    direct: [...direct],
    ...(observer !== undefined && { node: observer.name }),
    probes: [
      ...outsideKinds.filter((kind) => kind !== 'kubelet' || observer !== undefined),
      ...(applicationUrl === undefined ? [] : (['application'] as const)),
    ],
    ...(applicationUrl !== undefined && { applicationUrl }),
  };
  const [worker] = workers(cluster);
  const clients = input.clientsOn ?? clientHosts(cluster, small);
  const machines = cluster.hosts.flatMap((host): readonly MachinePlace[] => {
    const client = clients.includes(host.name);
    const samples = samplesOn(cluster, host);
    const probed = client && !(ownClientsSuffer(plan) && plan.victims.includes(host));
    if (!probed && Object.keys(samples).length === 0) return [];
    const inside = host === worker && !plan.application ? application : undefined;
    const probes: ProbePlan | undefined = probed
      ? {
          ...base,
          from: host.name,
          api: api([endpoint], input.tokens.onHosts),
          watches: watches.onMachines,
          probes: [...machineKinds, ...(inside === undefined ? [] : (['application', 'dns'] as const))],
          ...(inside !== undefined && { applicationUrl: `http://${inside.clusterIp}/`, dns: inside.dns }),
        }
      : undefined;
    return [{ host, probes, samples }];
  });
  const planned = [outsidePlan, ...machines.flatMap(({ probes }) => (probes === undefined ? [] : [probes]))].flatMap(({ from, probes }) =>
    probes.map((probe) => ({ probe, from, ...paceOf(probe, everyMs, othersEveryMs) })),
  );
  return { outside: outsidePlan, machines, planned };
}

/**
 * A worker and all control-plane nodes. In a lab with fewer cores than hosts only the worker: the clients would take the CPU time that the
 * cluster needs to recover.
 */
function clientHosts(cluster: Cluster, small: boolean): readonly string[] {
  const [worker] = workers(cluster);
  return [worker, ...(small && worker !== undefined ? [] : masters(cluster))].flatMap((host) => (host === undefined ? [] : [host.name]));
}

function paceOf(probe: ProbeKind, everyMs: number, othersEveryMs: number): Pick<PlannedProbe, 'everyMs'> {
  switch (probe) {
    case 'watch':
    case 'counter':
    case 'kubelet':
      return {};
    case 'linearizable reads':
    case 'writes':
    case 'reused connection':
      return { everyMs: othersEveryMs };
    case 'new connections':
    case 'application':
    case 'dns':
      return { everyMs };
  }
}

/** Chooses the node whose kubelet and node port are probed: not a victim, and preferably a worker. */
function observedNode(cluster: Cluster, { victims }: DrillPlan): Host | undefined {
  return [...workers(cluster), ...masters(cluster)].find((host) => !victims.includes(host));
}

/** Reports whether clients on the victims would be useless, as the hosts are off, frozen or isolated. */
function ownClientsSuffer({ drill: { group, act } }: DrillPlan): boolean {
  if (act.kind === 'exercise') return act.masterDown;
  return act.fault === shutdown || group === 'machine' || group === 'network' || group === 'quorum' || group === 'clock';
}

export function endpointOf(server: string): ApiEndpoint {
  const { hostname, port } = new URL(server);
  return { address: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 443) };
}
