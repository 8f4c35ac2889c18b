/** Whether new connections to the endpoint reach the cluster's apiservers, and all of them. */

import type { Problem, Severity } from '../../model/check.ts';
import { type Cluster, isAdopted, masters, nodes } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { EndpointSeen } from './endpoint-seen.ts';
import { unlessIgnored } from './unless-ignored.ts';

export interface EndpointView {
  readonly cluster: ClusterSpec;
  readonly seen: readonly { readonly from: string; readonly seen: EndpointSeen }[];
  /** The control-plane nodes whose apiserver has a certificate. */
  readonly apiservers: readonly { readonly master: string; readonly sha256: string; readonly serves: boolean }[];
  /** one: the endpoint is a virtual IP, so it reaches one apiserver at a time. */
  readonly reaches: 'every' | 'one';
  /** trivet is about to start the apiservers. Until one serves, load balancers of clouds drop connections instead of refusing them. */
  readonly starting?: boolean;
}

/** The name for ignorePreflightErrors. */
const ignoredAs = 'ExternalEndpoint';

/** Connections from each node that are enough to reach every apiserver through a random load balancer; fails once in a million times. */
export function enoughTries(cluster: ClusterSpec): number {
  const count = masters(cluster).length;
  const all = count === 1 ? 1 : Math.ceil(Math.log(count * 1e6) / -Math.log(1 - 1 / count));
  return Math.max(2, Math.ceil(all / nodes(cluster).length));
}

/** In an adopted cluster, the endpoint may be one control-plane node, or a virtual IP of the user's keepalived. */
export function reachesOf(cluster: Cluster): EndpointView['reaches'] {
  const { balancer, address } = cluster.scheme;
  return isAdopted(cluster) || (balancer === undefined && address.kind !== 'user') ? 'one' : 'every';
}

export function judgeEndpoint(view: EndpointView): readonly Problem[] {
  const severity = unlessIgnored(view.cluster, ignoredAs);
  const serving = view.apiservers.filter(({ serves }) => serves);
  const judge = {
    ...view,
    severity,
    someServes: serving.length > 0,
    someAnswered: view.seen.some(({ seen }) => seen.certificates.size > 0),
  };
  const unanswered = view.seen.flatMap(({ from, seen }) => blocked(judge, from, seen));
  if (unanswered.length > 0) return unanswered;
  return [
    ...unknownCertificates(view, severity),
    ...(view.reaches === 'every' ? missing(view, serving, severity) : []),
    ...failing(view, serving.length > 0),
  ];
}

interface Judge extends EndpointView {
  readonly severity: Severity;
  readonly someServes: boolean;
  readonly someAnswered: boolean;
}

function blocked(
  { cluster: { endpoint }, severity, someServes, someAnswered, starting }: Judge,
  from: string,
  seen: EndpointSeen,
): readonly Problem[] {
  const where = `${endpoint.address}:${endpoint.port}`;
  const finding = (message: string, remedy: string): readonly Problem[] => [{ severity, host: from, check: 'endpoint', message, remedy }];
  if (seen.outcome === 'unresolved') {
    return finding(
      `the name of the endpoint, ${endpoint.address}, cannot be resolved`,
      'add it to DNS, or set the address of the load balancer in the cluster file: spec.controlPlaneEndpoint.address',
    );
  }
  if (seen.outcome === 'silent') {
    const silent = finding(
      `the endpoint ${where} does not answer within five seconds`,
      'check that the load balancer has this address, listens on this port, admits these hosts, and can lead a control-plane node back to itself',
    );
    if (starting !== true || someServes) return silent;
    return silent.map((problem) => ({
      ...problem,
      severity: 'warning',
      remedy: `load balancers of clouds are silent until an apiserver serves; otherwise ${problem.remedy}`,
    }));
  }
  if (!someServes) return [];
  const remedy = endpoint.address.startsWith('127.')
    ? 'each node needs your load balancer there, before it joins; trivet endpoint move --to local-care replaces it'
    : 'check which control-plane nodes the load balancer considers healthy, and that it checks their port 6443';
  if (seen.outcome === 'refused') return finding(`the endpoint ${where} refuses connections although apiservers serve`, remedy);
  // If another host got an answer, this one may only have been slow: a warning, below.
  if (seen.tries > 0 && !someAnswered)
    return finding(`the endpoint ${where} accepts connections and drops them although apiservers serve`, remedy);
  return [];
}

/** A certificate of another cluster, or of a load balancer that terminates TLS. */
function unknownCertificates({ cluster, seen, apiservers }: EndpointView, severity: Severity): readonly Problem[] {
  const known = new Set(apiservers.map(({ sha256 }) => sha256));
  return seen.flatMap(({ from, seen: { certificates } }) => {
    const unknown = [...certificates.keys()].find((digest) => !known.has(digest));
    if (unknown === undefined) return [];
    return [
      {
        severity,
        host: from,
        check: 'endpoint',
        message: `the endpoint ${cluster.endpoint.address}:${cluster.endpoint.port} shows a certificate (sha256:${unknown.slice(0, 12)}) that no apiserver of this cluster has`,
        remedy: 'the load balancer must forward TCP without terminating TLS, to the control-plane nodes of this cluster only',
      },
    ];
  });
}

function missing({ cluster, seen }: EndpointView, serving: EndpointView['apiservers'], severity: Severity): readonly Problem[] {
  const reached = new Set(seen.flatMap(({ seen: { certificates } }) => [...certificates.keys()]));
  const tries = seen.reduce((sum, each) => sum + each.seen.tries, 0);
  const answers = seen.reduce((sum, each) => sum + [...each.seen.certificates.values()].reduce((one, other) => one + other, 0), 0);
  const notReached = serving.filter(({ sha256 }) => !reached.has(sha256)).map(({ master }) => master);
  if (tries === 0 || notReached.length === 0) return [];
  return [
    {
      // The missing ones may be among the failed connections.
      severity: answers === tries ? severity : 'warning',
      check: 'endpoint',
      message: `the endpoint ${cluster.endpoint.address}:${cluster.endpoint.port} did not reach ${notReached.join(', ')} in ${tries} connections from ${seen.length} hosts, although ${notReached.length === 1 ? 'its apiserver serves' : 'their apiservers serve'}`,
      remedy: `add ${notReached.join(', ')} (port 6443) to the load balancer; if it binds each client to one node, set ignorePreflightErrors: [${ignoredAs}]`,
    },
  ];
}

function failing({ seen }: EndpointView, someServes: boolean): readonly Problem[] {
  if (!someServes) return [];
  return seen.flatMap(({ from, seen: { tries, certificates } }) => {
    const failed = tries - [...certificates.values()].reduce((sum, count) => sum + count, 0);
    if (failed === 0) return [];
    return [
      {
        severity: 'warning',
        host: from,
        check: 'endpoint',
        message: `${failed} of ${tries} new connections to the endpoint failed`,
        remedy:
          'the load balancer uses an apiserver that does not serve: have it check https://…:6443/readyz?exclude=etcd&exclude=etcd-readiness',
      },
    ];
  });
}
