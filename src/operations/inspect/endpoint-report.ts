/** Evaluates which apiservers the endpoint reaches from each node, and renders the result as text. Pure. */

import type { EndpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import type { IdleConnection } from '../../health/idle-connection.ts';
import type { EndpointSeen } from '../../health/preflight/endpoint-seen.ts';
import { judgeEndpoint, reachesOf } from '../../health/preflight/judge-endpoint.ts';
import { type Cluster, certifiedNames } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

export interface EndpointReport {
  readonly endpoint: string;
  readonly scheme: string;
  readonly good: boolean;
  /** By node: how often each control-plane node answered; `unknown` for a certificate of none of them. */
  readonly nodes: readonly { readonly name: string; readonly tries: number; readonly answers: Readonly<Record<string, number>> }[];
  readonly idle:
    | (IdleConnection & { readonly from: string; readonly asked: number })
    | {
        readonly from: undefined;
        readonly asked: number;
        readonly seconds: 0;
        readonly outcome: 'not tried';
        readonly reasons: readonly string[];
      }
    | undefined;
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

export interface EndpointGathered {
  readonly seen: readonly { readonly host: Host; readonly seen: EndpointSeen | Failure }[];
  readonly built: readonly { readonly host: Host; readonly built: EndpointAsBuilt | Failure }[];
  readonly idle: EndpointReport['idle'];
}

export function endpointReport(cluster: Cluster, { seen, built, idle }: EndpointGathered): EndpointReport {
  const apiservers = built.flatMap(({ host, built: each }) =>
    each instanceof Failure || each.certificate === undefined ? [] : [{ master: host.name, serves: each.serves, ...each.certificate }],
  );
  const answered = seen.flatMap(({ host, seen: each }) => (each instanceof Failure ? [] : [{ from: host.name, seen: each }]));
  const findings = judgeEndpoint({
    cluster,
    seen: answered,
    apiservers,
    reaches: reachesOf(cluster),
  });
  const reported = (severity: 'error' | 'warning') =>
    findings
      .filter((finding) => finding.severity === severity)
      .map(({ host, message, remedy }) => `${host === undefined ? '' : `${host}: `}${message}. ${remedy}`);
  const problems = [
    ...(apiservers.some(({ serves }) => serves) ? [] : ['no apiserver serves, so the endpoint cannot be checked']),
    ...apiservers.flatMap(({ master, names }) => unnamed(cluster, master, names)),
    ...reported('error'),
    ...idleProblems(idle),
  ];
  const warnings = [
    ...[...seen.map(({ host, seen: each }) => ({ host, each })), ...built.map(({ host, built: each }) => ({ host, each }))]
      .flatMap(({ host, each }) => (each instanceof Failure ? [`${host.name}: unreachable: ${each.message}`] : []))
      .filter((line, index, all) => all.indexOf(line) === index),
    ...reported('warning'),
  ];
  const names = new Map(apiservers.map(({ master, sha256 }) => [sha256, master]));
  return {
    endpoint: `https://${cluster.endpoint.address}:${cluster.endpoint.port}`,
    scheme: cluster.scheme.variant,
    good: problems.length === 0,
    nodes: answered.map(({ from, seen: { tries, certificates } }) => ({ name: from, tries, answers: byName(certificates, names) })),
    idle,
    problems,
    warnings,
  };
}

function byName(certificates: ReadonlyMap<string, number>, names: ReadonlyMap<string, string>): Record<string, number> {
  const answers: Record<string, number> = {};
  for (const [digest, count] of certificates) {
    const name = names.get(digest) ?? 'unknown';
    answers[name] = (answers[name] ?? 0) + count;
  }
  return answers;
}

function unnamed(cluster: Cluster, master: string, names: readonly string[]): readonly string[] {
  const missing = certifiedNames(cluster).filter((name) => !names.includes(name));
  return missing.length === 0 ? [] : [`${master}: the certificate of its apiserver lacks ${missing.join(' and ')}`];
}

function idleProblems(idle: EndpointReport['idle']): readonly string[] {
  switch (idle?.outcome) {
    case undefined:
    case 'survived':
      return [];
    case 'ended':
      return [
        `an idle watch was closed after ${idle.seconds} s of ${idle.asked} s: raise the idle timeouts of the load balancer, for clients and servers, to an hour or more`,
      ];
    case 'silent':
      return [
        `an idle watch was dropped silently within ${idle.asked} s: raise the idle timeouts of the load balancer and of firewalls on the path`,
      ];
    case 'not tried':
      return [`no idle watch could be opened: ${idle.reasons.join('; ')}`];
  }
}

export function endpointText({ endpoint, scheme, nodes, idle, problems, warnings, good }: EndpointReport): string {
  const rows = nodes.map(({ name, tries, answers }) => {
    const reached = Object.entries(answers)
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .map(([master, count]) => `${master} ${count}`)
      .join(', ');
    return `  from ${name}: ${tries} new connections${reached === '' ? ', none answered' : `, answered by ${reached}`}\n`;
  });
  const idled = idle?.outcome === 'survived' ? `  an idle watch from ${idle.from} stayed open for ${idle.asked} s\n` : '';
  const list = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? '' : `${title}\n${lines.map((line) => `  ${line}\n`).join('')}`;
  return `endpoint ${endpoint} (${scheme})\n${rows.join('')}${idled}${list('warnings', warnings)}${list('problems', problems)}${good ? 'The endpoint is healthy.\n' : ''}`;
}
