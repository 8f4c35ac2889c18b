/** Check: the running pods still fit on their nodes with a changed kubelet configuration. */

import type { KubeNode } from '../../model/api-objects.ts';
import type { Check, Problem } from '../../model/check.ts';
import { masters, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { JsonObject } from '../../model/json.ts';
import type { PlanInput } from '../../model/phase.ts';
import { asObject } from '../apply-difference.ts';
import { apiFor, list } from '../drain/cluster-objects.ts';
import { milli } from '../drain/objects.ts';
import { type Pod, podsOn, requested } from '../drain/pods.ts';
import { hostCapacity } from '../host/capacity.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { settingsIfReadable } from './cluster-settings.ts';
import { askedReservation, nextReservation, withReservation } from './reservation.ts';
import { sameSettings, wantedSettings } from './settings.ts';

const reservations = ['kubeReserved', 'systemReserved'];
const thresholds = ['evictionHard', 'evictionSoft'];

/** The kubelet's signals for disks, and the directories that they watch. */
export const diskSignals = { 'imagefs.available': '/var/lib/containerd', 'nodefs.available': '/var/lib/kubelet' } as const;

/** The free bytes below which the kubelet evicts pods. */
export function diskThreshold(kubelet: JsonObject, signal: string, totalBytes: number): number {
  return threshold(kubelet, thresholds, signal, totalBytes * 1000) / 1000;
}

/** By resource: the settings that limit it. */
const limiting = {
  pods: ['maxPods', 'podsPerCore'],
  cpu: [...reservations, 'reservedSystemCPUs'],
  memory: [...reservations, ...thresholds, 'reservedMemory'],
  'ephemeral-storage': [...reservations, ...thresholds],
} as const;

/** Reads nodes and pods only if one of these settings changes. Like fixedSettings, it reports nothing while the settings cannot be read. */
export const kubeletRoom: Check = {
  name: 'kubelet-room',
  run: async ({ cluster, hosts, read }) => {
    const master = await completedMaster({ ...cluster, hosts: masters(cluster).filter((host) => hosts.includes(host)) }, read);
    const own = nodes({ ...cluster, hosts });
    const tooSmall = (await Promise.all(own.map((host) => withoutRoom({ cluster, host, read })))).flat();
    if (master === undefined || tooSmall.length > 0) return tooSmall;
    const before = await settingsIfReadable(cluster, master, read);
    if (before === undefined) return [];
    const { kubelet } = wantedSettings(cluster, before);
    const changed = [...new Set(Object.values(limiting).flat())].filter(
      (key) => key !== 'reservedMemory' && !sameSettings(before.kubelet[key], kubelet[key]),
    );
    if (changed.length === 0 && cluster.reservedMemory === undefined) return [];
    const memories = await Promise.all(own.map((host) => nextReservation(cluster, host, read)));
    if (changed.length === 0 && memories.every(({ has, wants }) => has === wants)) return [];
    const api = await apiFor({ cluster, host: master, read });
    const [known, pods] = await Promise.all([
      list<KubeNode>(api, '/api/v1/nodes'),
      podsOn(
        api,
        own.map(({ name }) => name),
      ),
    ]);
    const byName = new Map(known.map((node) => [node.metadata.name, node]));
    const byNode = Map.groupBy(pods, ({ node }) => node);
    const found = own.map(async (host, index) => {
      const node = byName.get(host.name);
      if (node?.status?.capacity === undefined) return [];
      const disks = changed.some((key) => thresholds.includes(key)) ? (await read(host, hostCapacity)).disks : [];
      const full = disks.flatMap(({ mount, paths, freeBytes, totalBytes }) =>
        Object.entries(diskSignals).flatMap(([signal, path]) => {
          const [had = 0, wants = 0] = [before.kubelet, kubelet].map((one) => diskThreshold(one, signal, totalBytes));
          if (!paths.includes(path) || wants <= freeBytes || had > freeBytes) return [];
          return [
            problem(
              host.name,
              `${mount} has ${shown('disk', freeBytes * 1000)} free, less than the new threshold ${signal}: the kubelet would evict pods`,
            ),
          ];
        }),
      );
      const { has, wants } = memories[index] ?? {};
      const causes = has === wants || cluster.reservedMemory === undefined ? changed : [...changed, 'reservedMemory'];
      const used = milli(wants) > milli(has) || changed.includes('kubeReserved') ? await read(host, podsMemory) : 0;
      return [...shortages(node, { pods: byNode.get(host.name) ?? [], used }, withReservation(kubelet, wants), causes), ...full];
    });
    return (await Promise.all(found)).flat();
  },
};

/** Bytes that all pods use and the kernel cannot drop, with either version of cgroups. */
export const podsMemory: Fact<number> = {
  name: 'pods-memory',
  argv: ['sh', '-c', 'cat /sys/fs/cgroup/kubepods*/memory.stat /sys/fs/cgroup/memory/kubepods*/memory.stat'],
  parse: ({ stdout }) =>
    Array.from(stdout.matchAll(/^(?:anon|total_rss|total_shmem) (\d+)$/gm)).reduce((sum, [, bytes]) => sum + Number(bytes), 0),
};

/** Also for a node that has not joined yet: its kubelet would not start, or have no room for the cluster's own pods. */
async function withoutRoom({ cluster, host, read }: PlanInput): Promise<readonly Problem[]> {
  const asked = await askedReservation(cluster, host, read);
  if (asked === undefined) return [];
  const all = (await read(host, hostCapacity)).memoryBytes * 1000;
  const least = milli(host.roles.includes('master') ? '1Gi' : '256Mi');
  if (all === 0 || all - milli(asked) >= least) return [];
  const message = `it has ${shown('memory', all)} of memory, and reservedMemory ${asked} would leave its pods less than ${shown('memory', least)}`;
  return [{ severity: 'error', check: 'kubelet-room', host: host.name, message, remedy: 'lower spec.reservedMemory, or set it to auto' }];
}

/** A kubelet that restarts admits its pods anew, against its capacity less what is reserved and its hard thresholds. */
function shortages(
  { metadata, status }: KubeNode,
  { pods, used }: { readonly pods: readonly Pod[]; readonly used: number },
  kubelet: JsonObject,
  changed: readonly string[],
): readonly Problem[] {
  const capacity = (resource: string) => milli(status?.capacity?.[resource]);
  const reserved = (resource: string) => reservations.reduce((sum, key) => sum + milli(asObject(kubelet[key])[resource]), 0);
  const left = (resource: string, signal: string) =>
    capacity(resource) - reserved(resource) - threshold(kubelet, ['evictionHard'], signal, capacity(resource));
  const hugePages = Object.keys(status?.capacity ?? {}).reduce(
    (sum, name) => sum + (name.startsWith('hugepages-') ? capacity(name) : 0),
    0,
  );
  const room: Readonly<Record<string, number>> = {
    pods: Math.min(milli(kubelet.maxPods || 110), Number(kubelet.podsPerCore || Infinity) * capacity('cpu')),
    cpu: capacity('cpu') - (kubelet.reservedSystemCPUs ? 1000 * processors(String(kubelet.reservedSystemCPUs)) : reserved('cpu')),
    memory: left('memory', 'memory.available') - hugePages,
    'ephemeral-storage': left('ephemeral-storage', 'nodefs.available'),
  };
  return Object.entries(limiting).flatMap(([resource, keys]) => {
    const asked = requested(pods, resource);
    const [has, needs] = [Math.max(0, room[resource] ?? 0), Math.max(asked, resource === 'memory' ? used * 1000 : 0)];
    const causes = keys.filter((key) => changed.includes(key));
    if (causes.length === 0 || needs <= has || has >= milli(status?.allocatable?.[resource])) return [];
    const use =
      resource === 'pods'
        ? `it runs ${needs / 1000} pods`
        : `its pods ${needs > asked ? 'use' : 'request'} ${shown(resource, needs)} of ${resource}`;
    return [
      problem(
        metadata.name,
        `${use}, and the new ${causes.join(' and ')} would leave room for ${shown(resource, has)}: the kubelet would end pods`,
      ),
    ];
  });
}

/** In thousandths. The kubelet's defaults apply only while evictionHard is absent, or if they are merged. */
function threshold(kubelet: JsonObject, keys: readonly string[], signal: string, capacity: number): number {
  const defaults = { 'memory.available': '100Mi', 'nodefs.available': '10%', 'imagefs.available': '15%' };
  const evictionHard = {
    ...(!kubelet.evictionHard || kubelet.mergeDefaultEvictionSettings ? defaults : {}),
    ...asObject(kubelet.evictionHard),
  };
  const values = keys.map((key) => String(asObject(key === 'evictionHard' ? evictionHard : kubelet[key])[signal]));
  // 100% turns a threshold off.
  return Math.max(...values.map((value) => (value.endsWith('%') ? ((Number.parseFloat(value) % 100) * capacity) / 100 : milli(value))));
}

/** Counts a list such as 0-3,8. */
function processors(set: string): number {
  const ranges = set.split(',').map((range) => range.split('-').map(Number));
  return ranges.reduce((sum, [first = 0, last = first]) => sum + last - first + 1, 0);
}

function shown(resource: string, amount: number): string {
  if (resource === 'pods') return String(amount / 1000);
  return resource === 'cpu' ? `${amount}m` : `${Math.round(amount / 1000 / 2 ** 20)}Mi`;
}

function problem(host: string, message: string): Problem {
  const key = message.includes('reservedMemory') ? 'reservedMemory' : 'kubernetes.kubeadm.kubeletConfiguration';
  const remedy = `correct spec.${key}, or first move pods away: kubectl drain ${host} --ignore-daemonsets`;
  return { severity: 'error', check: 'kubelet-room', host, message, remedy };
}
