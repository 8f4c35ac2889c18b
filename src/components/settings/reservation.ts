/** How much memory of a node its pods cannot have. */

import type { Cluster } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import { asObject } from '../apply-difference.ts';
import { hostCapacity } from '../host/capacity.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { reservationPatchPath } from '../kubeadm/kubeadm-patches.ts';
import { readDocument } from '../kubeadm/yaml-documents.ts';

export const kubeletConfigPath = '/var/lib/kubelet/config.yaml';

export const kubeletConfig: Fact<string> = { name: 'kubelet-config', argv: ['cat', kubeletConfigPath], parse: ({ stdout }) => stdout };

const reserves: Fact<boolean> = {
  name: 'reservation-patch',
  lasting: true,
  argv: ['cat', reservationPatchPath],
  parse: ({ stdout }) => stdout.includes('memory'),
};

/** 256 MiB, 8 % of the first 16 GiB and 2 % of the rest, at most 8 GiB. In steps of 64 MiB: a new kernel changes MemTotal a little. */
export function usualReservation(memoryBytes: number): string {
  const mebibytes = memoryBytes / 2 ** 20;
  const wanted = 256 + 0.08 * Math.min(mebibytes, 16_384) + 0.02 * Math.max(0, mebibytes - 16_384);
  return `${Math.min(8192, Math.round(wanted / 64) * 64)}Mi`;
}

/** What `reservedMemory` asks for, as systemReserved.memory; undefined: none, or the key is absent. */
export async function askedReservation({ reservedMemory }: Cluster, host: Host, read: ReadFact): Promise<string | undefined> {
  if (reservedMemory === 'auto') return usualReservation((await read(host, hostCapacity)).memoryBytes);
  return reservedMemory === 'none' ? undefined : reservedMemory;
}

/** For a node that has not joined yet. Without the key, a new cluster reserves memory, and a running one if its control plane does. */
export async function firstReservation(cluster: Cluster, host: Host, read: ReadFact): Promise<string | undefined> {
  if (cluster.reservedMemory !== undefined) return askedReservation(cluster, host, read);
  const { kubelet } = cluster.kubernetes.kubeadm;
  if ((reservationIn(kubelet) ?? asObject(kubelet.kubeReserved).memory) !== undefined) return undefined;
  const master = await completedMaster(cluster, read);
  if (master !== undefined && !(await read(master, reserves))) return undefined;
  return askedReservation({ ...cluster, reservedMemory: 'auto' }, host, read);
}

/** For a running node. What the user has in kubeletConfiguration wins; without the key, a node keeps what it has. */
export async function nextReservation(cluster: Cluster, host: Host, read: ReadFact): Promise<Record<'has' | 'wants', string | undefined>> {
  const text = await read(host, kubeletConfig);
  const has = text === '' ? undefined : reservationIn(readDocument(text));
  const asked = cluster.reservedMemory === undefined ? has : await askedReservation(cluster, host, read);
  return { has, wants: reservationIn(cluster.kubernetes.kubeadm.kubelet) ?? asked };
}

export function reservationIn(kubelet: JsonObject): string | undefined {
  return asObject(kubelet.systemReserved).memory?.toString();
}

export function withReservation({ systemReserved, ...kubelet }: JsonObject, memory: string | undefined): JsonObject {
  const { memory: _, ...others } = asObject(systemReserved);
  const reserved = { ...others, ...(memory !== undefined && { memory }) };
  return Object.keys(reserved).length === 0 ? kubelet : { ...kubelet, systemReserved: reserved };
}

/** For kubeadm. */
export function reservationPatch(memory: string | undefined): string {
  return `${JSON.stringify(withReservation({}, memory))}\n`;
}
