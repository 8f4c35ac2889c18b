/** Refuses to clean a machine that is not the leaving host: a wrong `address` in the cluster file may be that of a healthy node. */

import { hostNetwork } from '../../components/host/network.ts';
import { machineId } from '../../components/host/removal-record.ts';
import type { ClusterNode } from '../../components/nodes/cluster-nodes.ts';
import { type Cluster, cleanedHosts, type LeavingHost } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

/** `known`: the nodes as the cluster lists them. Throws UNSAFE_REMOVAL. */
export async function refuseWrongMachines(
  { hosts }: Pick<Cluster, 'hosts'>,
  known: readonly ClusterNode[],
  leaving: readonly LeavingHost[],
  read: ReadFact,
): Promise<void> {
  const staying = known.filter(({ name }) => !leaving.some(({ host }) => host.name === name));
  for (const host of cleanedHosts(leaving)) {
    refuseSuccessor(host, staying);
    const [{ addresses }, machine] = await Promise.all([read(host, hostNetwork), read(host, machineId)]);
    if (addresses.includes(host.internalAddress)) continue;
    const node = known.find(({ name, internalAddress }) => name === host.name && internalAddress === host.internalAddress);
    const isItself = machine !== '' && node?.machineId === machine;
    const other = hosts.find(({ name, internalAddress }) => name !== host.name && addresses.includes(internalAddress));
    // Cloned hosts may share a machine id. One that is renumbered may have the former address of another host.
    const isOther = node?.machineId !== undefined && machine !== '' && !isItself;
    if (!isOther && (other === undefined || (isItself && !sharesId(known, machine)))) continue;
    throw new Failure(
      'UNSAFE_REMOVAL',
      `the host at ${host.address} is ${other === undefined ? `not ${host.name}` : `${other.name}, not ${host.name}`}: it does not have the address ${host.internalAddress}`,
      { host: host.name, remedy: `correct the address of ${host.name} in the cluster file: it would be cleaned there` },
    );
  }
}

/** DHCP and autoscalers give the address of a dead node to a new one. */
function refuseSuccessor({ name, internalAddress }: Host, staying: readonly ClusterNode[]): void {
  const successor = staying.find((node) => node.internalAddress === internalAddress && node.ready);
  if (successor === undefined) return;
  throw new Failure('UNSAFE_REMOVAL', `the node ${successor.name} runs at ${internalAddress}, and would be cleaned in place of ${name}`, {
    host: name,
    remedy: `to delete only the old node: kubectl delete node ${name}; and delete its line, if the cluster file has one`,
  });
}

function sharesId(known: readonly ClusterNode[], machine: string): boolean {
  return known.filter(({ machineId: id }) => id === machine).length > 1;
}
