/** What the dashboard shows beside the status: the load of the hosts, workloads that are not ready, and the last backup. */

import { history, type Point } from '../addons/monitoring/queries.ts';
import { backupSuffix, snapshotDirectory, timeOf } from '../components/backup/backup-paths.ts';
import { isRecent } from '../components/backup/recent-backup.ts';
import { apiList, itemsOf } from '../components/kubeadm/api-list.ts';
import { hasAddon } from '../model/addon.ts';
import type { Named } from '../model/api-objects.ts';
import type { CheckInput } from '../model/check.ts';
import type { Fact } from '../model/fact.ts';
import { unlessUnreadable } from '../model/failure.ts';
import { fromApi, lackOf } from './addon-status.ts';

export interface HostLoad {
  readonly name: string;
  /** Shares of 1, over the last hour. */
  readonly cpu: readonly Point[];
  readonly memory: readonly Point[];
  /** undefined: the host does not answer now. */
  readonly sample: Sample | undefined;
}

export interface Vitals {
  /** Seconds since 1970. */
  readonly now: number;
  readonly hosts: readonly HostLoad[];
  /** undefined: the API does not answer. */
  readonly unready: readonly string[] | undefined;
  /** `seconds`: the age of the newest one on a host that answers. */
  readonly backup: { readonly seconds: number | undefined; readonly isLate: boolean };
}

interface Sample {
  /** Ticks since the boot. */
  readonly ticks: number;
  readonly idle: number;
  readonly memoryBytes: number;
  readonly availableBytes: number;
  readonly backups: readonly number[];
}

const sample: Fact<Sample> = {
  name: 'load',
  argv: ['sh', '-c', `grep -hE '^(cpu |Mem)' /proc/stat /proc/meminfo; ls ${snapshotDirectory} 2> /dev/null`],
  parse: ({ stdout }) => {
    const times = (/^cpu +(.*)/m.exec(stdout)?.[1] ?? '').split(' ').slice(0, 8).map(Number);
    const bytes = (key: string) => 1024 * Number(new RegExp(`^${key}: +(\\d+)`, 'm').exec(stdout)?.[1]);
    const backups = stdout.split('\n').flatMap((line) => (line.endsWith(backupSuffix) ? (timeOf(line) ?? []) : []));
    return {
      ticks: times.reduce((sum, one) => sum + one),
      idle: times[3] ?? 0,
      memoryBytes: bytes('MemTotal'),
      availableBytes: bytes('MemAvailable'),
      backups: backups.slice(-1),
    };
  },
};

const queries = [
  '1 - avg by (host) (rate(node_cpu_seconds_total{mode="idle"}[2m]))',
  '1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes',
];

/** Continues `before`. The first reading takes the past from Prometheus, if the cluster has it. */
export async function readVitals(input: CheckInput, before: Vitals | undefined): Promise<Vitals> {
  const { cluster, read } = input;
  const now = Math.round((input.now ?? Date.now)() / 1000);
  const past =
    before === undefined && hasAddon(cluster, 'monitoring') ? queries.map((query) => history(input, query, now - 3600, now)) : [];
  const [samples, unready, [cpu, memory]] = await Promise.all([
    Promise.all(cluster.hosts.map((host) => (input.hosts.includes(host) ? unlessUnreadable(read(host, sample)) : undefined))),
    unreadyWorkloads(input),
    Promise.all(past),
  ]);
  // Older points are thinned out to one a minute.
  const continued = (points: readonly Point[], value = Number.NaN): readonly Point[] => [
    ...points.filter(
      ([time], index) =>
        time > now - 300 || (time >= now - 3600 && Math.floor(time / 60) !== Math.floor((points[index - 1]?.[0] ?? 0) / 60)),
    ),
    ...(value >= 0 && value <= 1 ? [[now, Number(value.toFixed(3))] as const] : []),
  ];
  const hosts = cluster.hosts.map(({ name }, index): HostLoad => {
    const [former, own] = [before?.hosts[index], samples[index]];
    const busy = own && former?.sample && 1 - (own.idle - former.sample.idle) / (own.ticks - former.sample.ticks);
    const used = own && 1 - own.availableBytes / own.memoryBytes;
    return {
      name,
      sample: own,
      cpu: continued(former?.cpu ?? cpu?.get(name) ?? [], busy),
      memory: continued(former?.memory ?? memory?.get(name) ?? [], used),
    };
  });
  const times = samples.flatMap((one) => one?.backups ?? []);
  const seconds = times.length === 0 ? undefined : Math.max(0, now - Math.max(...times) / 1000);
  return {
    now,
    hosts,
    unready,
    backup: { seconds, isLate: !isRecent(cluster, seconds ?? 0) },
  };
}

async function unreadyWorkloads(input: CheckInput): Promise<Vitals['unready']> {
  const lists = ['Deployment', 'StatefulSet', 'DaemonSet'].map(async (kind) => {
    const { name, argv, parse } = apiList<Named>(`/apis/apps/v1/${kind.toLowerCase()}s`);
    const items = await fromApi(input, { name, argv, secret: true, parse: (result) => itemsOf(parse(result), kind) });
    return items?.filter(lackOf).map((item) => `${kind} ${item.metadata.namespace}/${item.metadata.name} ${lackOf(item)}`);
  });
  const found = await Promise.all(lists);
  return found.includes(undefined) ? undefined : found.flatMap((lines) => lines ?? []);
}
