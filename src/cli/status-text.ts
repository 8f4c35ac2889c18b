/** Renders the status of a cluster as text: hosts, endpoint, etcd, leaders, and problems with their remedies. */

import type { ClusterStatus, HostStatus } from '../health/cluster-status.ts';
import type { Problem } from '../model/check.ts';
import { serves } from '../model/serves.ts';
import { alignColumns } from '../model/text.ts';
import { withSameCauses } from './same-causes.ts';

/** `wide`: with the versions on each host. `width`: of the terminal, for which the table loses its least important columns. */
export function statusText(
  status: ClusterStatus,
  { wide = false, width = Number.POSITIVE_INFINITY }: { wide?: boolean; width?: number | undefined } = {},
): string {
  const { cluster, healthy, findings = [] } = status;
  const errors = findings.filter(({ severity }) => severity === 'error');
  const warnings = findings.filter(({ severity }) => severity === 'warning');
  return `${wide ? table(status, [...columns, ...wideColumns]) : fittingTable(status, width)}

endpoint  ${endpointLine(status)}
etcd      ${etcdLine(status.etcd)}
${certificatesLine(status)}${leadersLine(status)}${addonsLine(status)}${warnings.length === 0 ? '' : `warnings:\n${problemLines(warnings)}`}${healthy ? `${cluster} is healthy.\n` : `${cluster} is unhealthy:\n${problemLines(errors)}`}`;
}

/** Two lines each: the problem with its hosts, and what to do. */
export function problemLines(problems: readonly Problem[]): string {
  const alike = [...Map.groupBy(withSameCauses(problems), ({ message, remedy }) => `${message}\n${remedy}`).values()];
  return alike
    .flatMap((group) =>
      group.slice(0, 1).map(({ message, remedy }) => ({ hosts: group.flatMap(({ host }) => host ?? []), message, remedy })),
    )
    .map(({ hosts, message, remedy }) => `  ${hosts.length === 0 ? '' : `${hosts.join(', ')}: `}${message}\n    ${remedy}\n`)
    .join('');
}

interface Column {
  readonly head: string;
  readonly cell: (machine: HostStatus, status: ClusterStatus) => string;
  /** Stands for an empty cell. Present in columns that are left out when all cells are empty. */
  readonly optional?: string;
}

const columns: readonly Column[] = [
  { head: 'HOST', cell: ({ name }) => name },
  { head: 'ROLES', cell: ({ roles }) => roles.join(',') },
  { head: 'ADDRESS', cell: ({ address }) => address },
  {
    head: 'NODE',
    cell: ({ node, unreachable, outOfService }) => outOfService ?? node ?? (unreachable === undefined ? '-' : 'unreachable'),
  },
  {
    head: 'KUBELET',
    cell: ({ kubelet, unreachable, node }) => (unreachable === undefined || node === undefined ? kubelet || '-' : 'unreachable'),
  },
  { head: 'CONTAINERD', cell: ({ containerd }) => containerd || '-' },
  {
    head: 'APISERVER',
    cell: ({ apiserver }) => (apiserver === undefined ? '-' : serves(apiserver) ? 'ready' : `${apiserver || 'no answer'}`),
  },
  { head: 'BALANCER', cell: balancerCell, optional: '-' },
  { head: 'ETCD', cell: etcdCell },
  { head: 'ENDPOINT', cell: ({ name }, { endpoint }) => (endpoint.holders.includes(name) ? 'virtual IP' : ''), optional: '' },
];

const wideColumns: readonly Column[] = [
  { head: 'INTERNAL ADDRESS', cell: ({ internalAddress = '' }) => internalAddress },
  { head: 'VERSION', cell: ({ software }) => software?.kubelet || '-' },
  { head: 'RUNTIME', cell: ({ software }) => software?.runtime || '-' },
  { head: 'OS', cell: ({ software }) => software?.os || '-' },
  { head: 'KERNEL', cell: ({ software }) => software?.kernel || '-' },
];

function balancerCell({ balancer, backends }: HostStatus): string {
  if (balancer === undefined) return '';
  if (balancer !== 'active' || backends === undefined) return balancer || 'unknown';
  return `${backends.filter(({ state }) => state === 'UP').length} of ${backends.length} up`;
}

function etcdCell({ name }: HostStatus, { etcd }: ClusterStatus): string {
  const member = etcd.members.find((candidate) => candidate.name === name);
  if (member === undefined) return '-';
  return !member.healthy ? 'down' : member.leader ? 'leader' : member.learner ? 'learner' : 'member';
}

/** What these columns show is also in the cluster file, or below the table if it is a problem. */
const dispensable = ['CONTAINERD', 'KUBELET', 'ROLES', 'ADDRESS', 'ENDPOINT'];

function fittingTable(status: ClusterStatus, width: number): string {
  for (let dropped = 0; ; dropped += 1) {
    const text = table(
      status,
      columns.filter(({ head }) => !dispensable.slice(0, dropped).includes(head)),
    );
    if (dropped === dispensable.length || text.split('\n').every((line) => line.length <= width)) return text;
  }
}

function table(status: ClusterStatus, shown: readonly Column[]): string {
  const filled = shown.filter(
    ({ optional, cell }) => optional === undefined || status.machines.some((machine) => cell(machine, status) !== ''),
  );
  const rows = [
    filled.map(({ head }) => head),
    ...status.machines.map((machine) => filled.map(({ cell, optional = '' }) => cell(machine, status) || optional)),
  ];
  return alignColumns(rows).join('\n');
}

function endpointLine({ endpoint, scheme, machines }: ClusterStatus): string {
  const { address, port, keptBy, holders, answers, asked } = endpoint;
  const balancing = machines.filter(({ balancer }) => balancer !== undefined);
  const running = balancing.filter(({ balancer }) => balancer === 'active').length;
  const reached = `reached by ${answers.length} of ${asked} nodes`;
  const url = `https://${address}:${port}`;
  if (machines.every(({ unreachable }) => unreachable !== undefined)) return `${url} (${scheme}), unknown: no host can be asked`;
  switch (keptBy) {
    case 'one-machine':
      return `${url} (${scheme}), ${holders.length === 0 ? 'no host holds it' : `on ${holders.join(', ')}`}; ${reached}`;
    case 'every-node':
      return `${url} on each node (${scheme}), load balancer running on ${running} of ${balancing.length}; ${reached}`;
    case 'user':
      return `${url}, your own load balancer; ${reached}`;
  }
}

export function etcdLine({ topology, members, healthy, voters, quorum, spare }: ClusterStatus['etcd']): string {
  const where = { stacked: 'stacked', hosted: 'external', foreign: 'external, managed by you' }[topology];
  if (members.length === 0) return `${where}: no member answers`;
  const foreign = topology === 'foreign' ? ` (${members.map(({ name }) => name).join(', ')})` : '';
  const reserve =
    healthy < quorum
      ? 'no quorum, writes are refused'
      : `tolerates ${spare === 0 ? 'no' : spare} more ${spare === 1 ? 'failure' : 'failures'}`;
  return `${where}${foreign}: ${healthy} of ${voters} voting members healthy, quorum ${quorum}; ${reserve}`;
}

function certificatesLine({ certificates }: ClusterStatus): string {
  if (certificates === undefined) return '';
  const { until, name, host } = certificates;
  return `certs     valid until ${until.slice(0, 16).replace('T', ' ')} UTC (first to expire: ${name} on ${host})\n`;
}

function leadersLine({ leaders }: ClusterStatus): string {
  if (leaders.length === 0) return '';
  const named = leaders.map(({ of, holder, current }) => `${of.replace('kube-', '')} ${current ? (holder ?? 'none') : 'none'}`);
  return `leaders   ${named.join(', ')}\n`;
}

function addonsLine({ addons = [] }: ClusterStatus): string {
  const groups = [...Map.groupBy(addons, ({ state }) => state)].map(
    ([state, some]) => `${state}: ${some.map(({ name }) => name).join(', ')}`,
  );
  return groups.length === 0 ? '' : `add-ons   ${groups.join('; ')}\n`;
}
