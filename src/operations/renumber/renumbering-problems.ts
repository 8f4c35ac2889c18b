/** Decides whether hosts can join again with their new addresses, before they leave the cluster. */

import { memberAt } from '../../components/etcd/etcd-members.ts';
import { answersOnLink } from '../../components/host/answers-on-link.ts';
import { type HostNetwork, hostNetwork } from '../../components/host/network.ts';
import { reachable } from '../../components/host/reachable.ts';
import { keepalivedFound } from '../../components/keepalived/keepalived-found.ts';
import { controlPlaneLabel } from '../../components/nodes/cluster-members.ts';
import type { LivingCluster } from '../../components/nodes/living-cluster.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { subnetContains } from '../../model/ipv4.ts';

export interface MovedHost {
  /** As in the cluster file. */
  readonly host: Host;
  /** The internal address by which the cluster knows it. */
  readonly former: string;
  /** The host still has its former address, so the others reach it there. */
  readonly hasFormer: boolean;
}

export interface RenumberingInput {
  /** The moved hosts have their new addresses, the others those by which the cluster knows them. */
  readonly cluster: Cluster;
  readonly living: LivingCluster;
  readonly moved: readonly MovedHost[];
  readonly read: ReadFact;
}

export async function renumberingProblems(input: RenumberingInput): Promise<readonly Problem[]> {
  const { living, moved } = input;
  const names = moved.map(({ host }) => host.name);
  const stays = living.nodes.some(({ name, labels }) => controlPlaneLabel in labels && !names.includes(name));
  if (!stays) return [lastControlPlane(names, moved)];
  return (await Promise.all([withoutBalancer(input), ...moved.map((one) => problemsOf(input, one))])).flat();
}

/** Clients have no API while the only load balancer that runs leaves, and joins again. Those that are cut off serve nobody. */
async function withoutBalancer({ cluster, moved, read }: RenumberingInput): Promise<readonly Problem[]> {
  const leaving = moved.filter(({ host, hasFormer }) => host.roles.includes('lb') && hasFormer).map(({ host }) => host.name);
  const others = cluster.scheme.vipHosts(cluster).filter(({ name }) => !moved.some(({ host }) => host.name === name));
  const found = leaving.length === 0 ? [] : await Promise.all(others.map((host) => read(host, keepalivedFound)));
  if (leaving.length === 0 || found.some(({ ours, active }) => ours && active)) return [];
  return [
    {
      severity: 'error',
      check: 'renumbered-hosts',
      message: `no other load balancer would hold the virtual IP while ${leaving.join(' and ')} joins again with a new address`,
      remedy: 'repair or add another one first (role lb in the cluster file, then trivet up): trivet status shows them',
    },
  ];
}

/** A host leaves before it joins again, and the data of the cluster must stay somewhere. */
function lastControlPlane(names: readonly string[], moved: readonly MovedHost[]): Problem {
  const former = moved.map(({ former }) => former).join(' and ');
  return {
    severity: 'error',
    check: 'renumbered-hosts',
    message: `${names.join(' and ')} cannot leave the cluster to join again with a new address: no other control-plane node would keep its data`,
    remedy: `restore ${former} in the cluster file and, if it is gone, on the host, beside the new one; join another control-plane node: trivet join --master ADDRESS; then change the address again`,
  };
}

async function problemsOf({ cluster, living, read }: RenumberingInput, moved: MovedHost): Promise<readonly Problem[]> {
  const { host, former, hasFormer } = moved;
  const address = host.internalAddress;
  const problem = (check: string, message: string, remedy: string): Problem => ({
    severity: 'error',
    host: host.name,
    check,
    message,
    remedy,
  });
  const network = await read(host, hostNetwork);
  if (!network.addresses.includes(address)) {
    return [
      problem(
        'internal-address',
        `no interface has the new address ${address} (found: ${network.addresses.join(', ') || 'none'})`,
        `trivet does not configure networks: add it on the host (ip address add ${address}/PREFIX dev INTERFACE) and in the host's network configuration`,
      ),
    ];
  }
  const owner = living.nodes.find((node) => node.internalAddress === address && node.name !== host.name);
  if (owner !== undefined) {
    return [problem('address-in-use', `${address} is the address of ${owner.name}`, `choose another one, or first renumber ${owner.name}`)];
  }
  const others = cluster.hosts.filter((other) => other.name !== host.name);
  const clone =
    !hasFormer && (await formerAnswers(living, former, others, cluster, read))
      ? [
          problem(
            'address-in-use',
            `another host serves at its former address ${former}: it may be a clone, and two hosts cannot be the same node`,
            `switch one of them off, or restore ${former} in the cluster file`,
          ),
        ]
      : [];
  const away = outsideVipSubnet(cluster, host, network)
    ? [
        problem(
          'vip-subnet',
          `the virtual IP ${cluster.endpoint.address} is not in the subnet of its new address ${address}, so it could not hold it`,
          'choose an address in the subnet of the virtual IP; or first move the endpoint: trivet endpoint move --to local-care needs no shared subnet',
        ),
      ]
    : [];
  return [...clone, ...away, ...(await linkProblems(living.master, host, network, others, read, problem))];
}

/** Its former member of etcd, or its former kubelet, answers although the host has lost the address. */
async function formerAnswers(
  { master, members }: LivingCluster,
  former: string,
  others: readonly Host[],
  cluster: Cluster,
  read: ReadFact,
): Promise<boolean> {
  if (memberAt(members, former)?.healthy) return true;
  // The address may have been given to another host, or to the endpoint.
  if (former === cluster.endpoint.address || others.some(({ internalAddress }) => internalAddress === former)) return false;
  const [kubelet] = await read(master, reachable([{ address: former, port: 10250 }]));
  return kubelet?.outcome === 'open';
}

/** With an interface in the cluster file, the check vip compares that one. */
function outsideVipSubnet(cluster: Cluster, host: Host, { subnets }: HostNetwork): boolean {
  const { scheme, endpoint } = cluster;
  if (!scheme.vipHosts(cluster).includes(host) || (scheme.vrrp?.interface ?? host.interface) !== undefined) return false;
  const own = subnets.filter((subnet) => subnetContains(subnet, host.internalAddress));
  return own.length > 0 && !own.some((subnet) => subnetContains(subnet, endpoint.address));
}

/** `master`: a control-plane node that stays. */
async function linkProblems(
  master: Host,
  host: Host,
  { subnets, macs }: HostNetwork,
  others: readonly Host[],
  read: ReadFact,
  problem: (check: string, message: string, remedy: string) => Problem,
): Promise<readonly Problem[]> {
  const address = host.internalAddress;
  // A firewall may admit SSH from elsewhere only; the kubelet listens on all addresses already.
  const targets = [host.ssh.port, 10250].map((port) => ({ address, port }));
  const known = others.map(({ internalAddress }) => internalAddress);
  const [reached, answer] = await Promise.all([read(master, reachable(targets)), read(master, answersOnLink(address, known))]);
  const device = subnets.find((subnet) => subnetContains(subnet, address))?.interface;
  // A proxy that answers for every address has the MAC address of others too; bridges and bonds have none of their own in the list.
  const isForeign = answer !== undefined && answer.sameAs.length === 0 && ![...macs.values()].includes(answer.mac);
  if (isForeign && device !== undefined && macs.has(device)) {
    return [
      problem('address-in-use', `another host (${answer.mac}) answers at the new address ${address}`, 'choose an address that is free'),
    ];
  }
  if (reached.some(({ outcome }) => outcome !== 'silent')) return [];
  return [
    problem(
      'reach',
      `${master.name} does not reach the new address ${address}: no answer on the ports ${targets.map(({ port }) => port).join(' and ')}`,
      'check routes and firewalls between them: hosts must reach one another at their internal addresses',
    ),
  ];
}
