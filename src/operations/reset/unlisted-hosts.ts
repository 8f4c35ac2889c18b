/** Finds hosts that the cluster has and the cluster file does not list: reset would leave them as they are. */

import { moveRecord, recordedBalancers } from '../../components/endpoint-move/move-record.ts';
import { hostsFile } from '../../components/host/hosts-file.ts';
import { vrrpPeers } from '../../components/keepalived/vrrp-peers.ts';
import { nodesAt } from '../../components/nodes/cluster-nodes.ts';
import { hostReceipt } from '../../engine/receipt.ts';
import { type Cluster, isAdopted, masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

export interface UnlistedHosts {
  /** A move of the endpoint is under way, or the former endpoint is kept. */
  readonly moving: boolean;
  /** Load balancers that only the former endpoint uses. reset cleans them first, as it deletes the record of the move. */
  readonly balancers: readonly Host[];
  /** The hosts that reset cannot clean, and what to do. */
  readonly warnings: readonly string[];
}

/** Ignores hosts that do not answer: a cluster that no longer works can be reset too. */
export async function unlistedHosts(cluster: Cluster, read: ReadFact): Promise<UnlistedHosts> {
  const control = masters(cluster);
  const records = await Promise.all(control.map((host) => unlessUnreadable(read(host, moveRecord))));
  const record = records.find((one) => one !== undefined);
  const listed = new Set(cluster.hosts.flatMap(({ name, internalAddress }) => [name, internalAddress]));
  const isListed = (name: string, address: string | undefined) => listed.has(name) || (address !== undefined && listed.has(address));
  const [first] = control;
  const former = first === undefined ? [] : recordedBalancers(record, first).filter((host) => !isListed(host.name, host.internalAddress));
  const receipts = await Promise.all(former.map((host) => unlessUnreadable(read(host, hostReceipt))));
  const silent = former.filter((_, index) => receipts[index] === undefined);
  const others = isAdopted(cluster) ? [] : await Promise.all([unlistedNodes(cluster, isListed, read), unlistedPeers(cluster, read)]);
  return {
    moving: record !== undefined,
    balancers: former.filter((_, index) => receipts[index]?.cluster === cluster.name),
    warnings: [
      ...silent.map(
        ({ name, address }) =>
          `${name} (${address}) cannot be reached, so the former endpoint stays on it: start it first, or reinstall it before it boots again`,
      ),
      ...others.flat(),
    ],
  };
}

/** By what the hosts have in /etc/hosts, which needs no API. */
export async function hasMoreHosts({ hosts, endpoint }: Cluster, read: ReadFact): Promise<boolean> {
  const listed = new Set([endpoint.address, ...hosts.map(({ internalAddress }) => internalAddress)]);
  const entries = (await Promise.all(hosts.map((host) => unlessUnreadable(read(host, hostsFile))))).flatMap((found) => found ?? []);
  return entries.some(({ ours, address, names }) => ours && !listed.has(address) && !names.includes(endpoint.domain));
}

async function unlistedNodes(
  cluster: Cluster,
  isListed: (name: string, address: string | undefined) => boolean,
  read: ReadFact,
): Promise<readonly string[]> {
  const answers = await Promise.all(masters(cluster).map((host) => unlessUnreadable(read(host, nodesAt(host.internalAddress)))));
  const nodes = answers.find((one) => one !== undefined) ?? [];
  return nodes
    .filter(({ name, internalAddress }) => !isListed(name, internalAddress))
    .map(
      ({ name, internalAddress = 'no address' }) =>
        `${name} (${internalAddress}) is a node of this cluster, but is not in the cluster file, so it is not cleaned: restore its line first`,
    );
}

async function unlistedPeers(cluster: Cluster, read: ReadFact): Promise<readonly string[]> {
  const problems = (await unlessUnreadable(vrrpPeers.run({ cluster, hosts: cluster.hosts, read }))) ?? [];
  // Reset also cleans one that the file lists with another role.
  return problems.filter(({ host }) => host === undefined).map(({ message }) => `${message}, so it is not cleaned: restore its line first`);
}
