/** Subjects: etcd accepts writes, has room, never starts empty, and its disk is fast enough. */

import { defaultQuota } from '../../components/etcd/etcd-alarms.ts';
import { foundedAtBoot, foundedUnit } from '../../components/upgrade/founded-once.ts';
import { podsOf } from './static-pods.ts';
import { type Examined, type Finding, type Subject, warning } from './subject.ts';

const defragment = 'trivet etcd defrag frees what is unused; spec.etcd.quota sets the limit';

export const etcdState: Subject = {
  means: 'When etcd is full or has an alarm, the cluster refuses every change.',
  see: 'trivet etcd status',
  // The alarms are among the checks of status.
  judge: (examined) =>
    examined.facts.members.flatMap((member): readonly Finding[] => {
      const { name, dbBytes, dbBytesInUse } = member;
      const quota = quotaOf(member, examined);
      if (dbBytes < 0.8 * quota) return [];
      const unused = dbBytes - dbBytesInUse > dbBytes / 3 ? `, ${megabytes(dbBytes - dbBytesInUse)} of it unused` : '';
      return [
        warning(name, `the database has ${megabytes(dbBytes)}${unused}, and etcd refuses writes from ${megabytes(quota)}`, defragment),
      ];
    }),
};

function quotaOf({ name, quotaBytes }: Examined['facts']['members'][number], { hosts }: Examined): number {
  if (quotaBytes > 0) return quotaBytes;
  const on = hosts.find(({ host }) => host.name === name);
  const flags = on === undefined ? [] : podsOf(on).flatMap((pod) => pod.flags);
  const flag = flags.find((each) => each.startsWith('--quota-backend-bytes='));
  return Number(flag?.split('=')[1] ?? 0) || defaultQuota;
}

/** `up` does this on its own hosts. An adopted one changes only when the user asks. */
export const etcdFounder: Subject = {
  means: 'If this node loses the data of etcd, it starts an empty cluster and serves that to clients.',
  see: 'grep initial-cluster /etc/kubernetes/manifests/etcd.yaml',
  reads: { 'etcd-founded': `systemctl is-enabled ${foundedUnit}` },
  judge: ({ hosts }) =>
    hosts.flatMap((on) => {
      const flags = podsOf(on).find(({ name }) => name === 'etcd')?.flags;
      const isSafe = on.text('etcd-founded') === 'enabled' || flags?.some((flag) => flag.startsWith('--initial-cluster-state='));
      if (!on.host.adopted || flags === undefined || isSafe) return [];
      const [last, ...after] = foundedAtBoot(on.host).toReversed();
      const remedy =
        'add --initial-cluster-state=existing to /etc/kubernetes/manifests/etcd.yaml, which restarts etcd; or at its next boot';
      return [warning(on.host.name, 'without its data, etcd would found an empty cluster', remedy, last && { fix: { ...last, after } })];
    }),
};

/** Enough writes for a percentile, and slower than etcd's heartbeat of 100 ms; a bound of its histogram. */
const enoughWrites = 1000;
const slowSeconds = 0.128;

export const etcdDisk: Subject = {
  means: 'Every write to the API waits for this disk, and if it takes longer than an election, etcd changes its leader.',
  see: 'curl -s http://127.0.0.1:2381/metrics | grep wal_fsync',
  reads: {
    'etcd-fsync': "curl -s --noproxy '*' --max-time 2 http://127.0.0.1:2381/metrics | grep '^etcd_disk_wal_fsync_duration_seconds_bucket'",
  },
  judge: ({ hosts }) =>
    hosts.flatMap(({ host, lines }) => {
      const buckets = lines('etcd-fsync').flatMap((line) => {
        const [, upTo, count] = /le="([^"]+)"\} (\S+)$/.exec(line) ?? [];
        return upTo === undefined ? [] : [{ upTo: upTo === '+Inf' ? Number.POSITIVE_INFINITY : Number(upTo), count: Number(count) }];
      });
      const all = buckets.at(-1)?.count ?? 0;
      const slowest = buckets.find(({ count }) => count >= 0.95 * all)?.upTo ?? 0;
      if (all < enoughWrites || slowest <= slowSeconds) return [];
      return [
        warning(
          host.name,
          `5 % of etcd's writes take longer than ${Math.round((buckets.findLast(({ count }) => count < 0.95 * all)?.upTo ?? 0) * 1000)} ms to reach the disk`,
          'give /var/lib/etcd a disk of its own, an SSD; find out what else writes there: iostat -x 1',
        ),
      ];
    }),
};

function megabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}
