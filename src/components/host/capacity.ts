/** The capacity of a host: processors, memory, active swap, and disk space where Kubernetes writes. */

import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Fact } from '../../model/fact.ts';
import { lines, readSections, sections } from './sections.ts';

export interface Disk {
  /** Where it is mounted. */
  readonly mount: string;
  readonly totalBytes: number;
  readonly freeBytes: number;
  /** Files that can still be created. Absent: without a limit, or unknown. */
  readonly freeInodes?: number;
  /** Which of the checked paths are on it. */
  readonly paths: readonly string[];
}

export interface HostCapacity {
  /** Available to processes; 0 when unknown. */
  readonly processors: number;
  /** 0 when unknown. */
  readonly memoryBytes: number;
  /** Swap areas by path. */
  readonly swaps: readonly string[];
  readonly disks: readonly Disk[];
}

const paths = ['/', '/opt', '/var/lib', '/var/lib/etcd', '/var/lib/containerd', '/var/lib/kubelet'];

const commands = {
  processors: 'nproc',
  memory: 'grep MemTotal /proc/meminfo',
  swaps: 'cat /proc/swaps',
  disks: `df -B1 --output=size,avail,file,target ${paths.join(' ')}`,
  inodes: `df --output=itotal,iavail,target ${paths.join(' ')}`,
};

export const hostCapacity: Fact<HostCapacity> = {
  name: 'host-capacity',
  argv: sections(commands),
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    return {
      processors: Number.parseInt(section('processors'), 10) || 0,
      memoryBytes: Number(/(\d+) kB/.exec(section('memory'))?.[1] ?? 0) * 1024,
      swaps: lines(section('swaps'))
        .slice(1)
        .map((line) => line.split(/\s+/)[0] ?? ''),
      disks: disks(section('disks'), freeInodes(section('inodes'))),
    };
  },
};

/** As it will be on a new node, once these directories are mounted on the usual ones. */
export function capacityWith(directories: ClusterSpec['directories']): Fact<HostCapacity> {
  const moved = Object.entries(directories ?? {}).flatMap(([program, path]) => (path ? [{ usual: `/var/lib/${program}`, path }] : []));
  if (moved.length === 0) return hostCapacity;
  const df = 'df -B1 --output=size,avail,file,target';
  const measured = [
    `${df} ${paths.filter((path) => moved.every(({ usual }) => usual !== path)).join(' ')}`,
    ...moved.map(({ usual, path }) => `{ ${df} ${path} || ${df} "$(dirname ${path})"; } | sed 's| /[^ ]*| ${usual}|'`),
  ];
  return { ...hostCapacity, name: 'host-capacity moved', argv: sections({ ...commands, disks: measured.join('\n') }) };
}

/** By mount point. btrfs has no limit, and shows 0 or a dash. */
function freeInodes(text: string): ReadonlyMap<string, number> {
  return new Map(
    lines(text).flatMap((line) => {
      const [, total, free, mount] = /^(\d+)\s+(\d+)\s+(\/.*)$/.exec(line) ?? [];
      return mount === undefined || total === '0' ? [] : [[mount, Number(free)] as const];
    }),
  );
}

function disks(text: string, inodes: ReadonlyMap<string, number>): readonly Disk[] {
  const byMount = new Map<string, Disk>();
  for (const line of lines(text)) {
    const [, total, available, path, mount] = /^(\d+)\s+(\d+)\s+(\S+)\s+(\/.*)$/.exec(line) ?? [];
    if (path === undefined || mount === undefined) continue;
    const known = byMount.get(mount);
    const free = inodes.get(mount);
    byMount.set(mount, {
      mount,
      totalBytes: Number(total),
      freeBytes: Number(available),
      ...(free === undefined ? {} : { freeInodes: free }),
      paths: [...(known?.paths ?? []), path],
    });
  }
  return [...byMount.values()];
}
