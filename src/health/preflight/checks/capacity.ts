/** Preflight check: free disk space, memory and processors. */

import type { Disk } from '../../../components/host/capacity.ts';
import { diskSignals, diskThreshold } from '../../../components/settings/kubelet-room.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import type { Cluster } from '../../../model/cluster.ts';
import type { Host } from '../../../model/host.ts';
import { belongs, isMaster, isNode, type Survey, type SurveyedHost } from '../survey.ts';
import { unlessIgnored } from '../unless-ignored.ts';

const GB = 1_000_000_000;
/** The images of a control-plane node have some thousand files. */
const leastInodes = 10_000;

const isForPrograms = (paths: readonly string[]): boolean => paths.every((path) => path === '/opt');

export const capacity: Judge<Survey> = ({ cluster, hosts }) =>
  hosts.flatMap((surveyed) =>
    [...disks(surveyed, cluster), ...memory(surveyed, cluster), ...processors(surveyed)].map((finding) => ({
      ...finding,
      host: surveyed.host.name,
    })),
  );

function disks({ host, capacity, traces }: SurveyedHost, cluster: Cluster): readonly Problem[] {
  return (capacity?.disks ?? []).flatMap((disk): readonly Problem[] => {
    // Its programs are there already.
    if (isForPrograms(disk.paths) && belongs(cluster, traces)) return [];
    if (disk.freeInodes !== undefined && disk.freeInodes < leastInodes) {
      return [
        {
          severity: 'error',
          check: 'disk',
          message: `only ${disk.freeInodes} more files fit on ${disk.mount}: it has no free inodes, whatever its free space`,
          remedy: `delete small files there; du --inodes -xS ${disk.mount} | sort -n | tail shows where they are`,
          code: 'DISK_FULL',
        },
      ];
    }
    const { least, enough, remedy } = spaceFor(host, disk.paths);
    const isNew = isNode(host) && !belongs(cluster, traces);
    const pressure = isNew && disk.freeBytes >= least ? diskPressure(cluster, disk, capacity?.disks ?? []) : undefined;
    if (pressure !== undefined) return [pressure];
    // On a host of this cluster only a shortage counts: its own images fill the disk.
    if (disk.freeBytes >= (belongs(cluster, traces) ? least : enough)) return [];
    const short = disk.freeBytes < least;
    return [
      {
        severity: short ? 'error' : 'warning',
        check: 'disk',
        message: `${(disk.freeBytes / GB).toFixed(1)} GB free on ${disk.mount} (for ${disk.paths.join(', ')})`,
        remedy,
        ...(short ? { code: 'DISK_FULL' } : {}),
      } as const,
    ];
  });
}

/** The kubelet counts in percent: it starts no pod on a disk of 1 TB with 140 GB free. */
export function evictionBytes(cluster: Cluster, { paths, totalBytes }: Disk, all: readonly Disk[]): number {
  const limits = Object.entries(diskSignals)
    .filter(([, path]) => paths.includes(all.some((disk) => disk.paths.includes(path)) ? path : '/var/lib'))
    .map(([signal]) => diskThreshold(cluster.kubernetes.kubeadm.kubelet, signal, totalBytes));
  return Math.max(0, ...limits);
}

function diskPressure(cluster: Cluster, disk: Disk, all: readonly Disk[]): Problem | undefined {
  const { mount, freeBytes } = disk;
  const limit = evictionBytes(cluster, disk, all);
  if (freeBytes >= limit) return undefined;
  return {
    severity: unlessIgnored(cluster, 'DiskPressure'),
    check: 'disk',
    message: `${(freeBytes / GB).toFixed(1)} GB free on ${mount}: below ${(limit / GB).toFixed(1)} GB, the kubelet evicts pods and starts none`,
    remedy:
      'free space there, or set lower thresholds in spec.kubernetes.kubeadm.kubeletConfiguration: {mergeDefaultEvictionSettings: true, evictionHard: {nodefs.available: 2Gi, imagefs.available: 2Gi}}',
    code: 'DISK_FULL',
  };
}

/** A load balancer host stores little but packages. etcd limits its own data to 2 GB. */
function spaceFor(host: Host, paths: readonly string[]): { readonly least: number; readonly enough: number; readonly remedy: string } {
  if (host.roles.every((role) => role === 'lb')) return { least: 0.5 * GB, enough: GB, remedy: 'free at least 0.5 GB for packages' };
  if (isForPrograms(paths))
    return {
      least: 0.6 * GB,
      enough: 1.5 * GB,
      remedy: 'free at least 0.6 GB for programs, preferably 1.5 GB for those of an upgrade too',
    };
  if (paths.every((path) => path.startsWith('/var/lib/etcd')))
    return {
      least: 0.2 * GB,
      enough: 2.5 * GB,
      remedy: 'free at least 0.2 GB, preferably 2.5 GB: when the disk of etcd is full, the cluster refuses writes',
    };
  return { least: 2 * GB, enough: 10 * GB, remedy: 'free at least 2 GB, preferably 10 GB, for images, etcd and the bundle' };
}

function memory({ host, capacity }: SurveyedHost, cluster: Cluster): readonly Problem[] {
  const bytes = capacity?.memoryBytes ?? 0;
  if (!isNode(host)) return memoryBesideNodes(host, bytes);
  if (bytes === 0 || bytes >= (isMaster(host) ? 1.7 : 1) * GB) return [];
  return [
    {
      severity: bytes < GB ? unlessIgnored(cluster, 'Mem') : 'warning',
      check: 'memory',
      message: `${(bytes / GB).toFixed(1)} GB of memory`,
      remedy: 'add memory: 2 GB or more for a control-plane node, 1 GB or more for a worker',
    },
  ];
}

function memoryBesideNodes(host: Host, bytes: number): readonly Problem[] {
  const wanted = host.roles.includes('etcd') ? 1 : 0.25;
  if (bytes === 0 || bytes >= wanted * GB) return [];
  const message = `${(bytes / GB).toFixed(1)} GB of memory`;
  return [{ severity: 'warning', check: 'memory', message, remedy: `add memory: ${wanted} GB or more` }];
}

function processors({ host, capacity }: SurveyedHost): readonly Problem[] {
  const count = capacity?.processors ?? 0;
  if (count === 0 || count >= 2 || !isMaster(host)) return [];
  return [
    {
      severity: 'warning',
      check: 'processors',
      message: 'one processor: kubeadm requires two on a control-plane node',
      remedy: 'add a processor, or add NumCPU to ignorePreflightErrors',
    },
  ];
}
