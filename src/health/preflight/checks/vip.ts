/**
 * Preflight check: the virtual IP is free, and in a subnet of every host that may hold it. A node-local address must be outside all
 * subnets.
 */

import type { Judge, Problem } from '../../../model/check.ts';
import type { Cluster } from '../../../model/cluster.ts';
import type { Host } from '../../../model/host.ts';
import { subnetContains } from '../../../model/ipv4.ts';
import { belongs, hasOwnAddress, hasVip, type Survey, vipInterface } from '../survey.ts';

export const vip: Judge<Survey> = (survey) => {
  const { cluster } = survey;
  if (hasVip(cluster)) return [...outsideSubnets(survey), ...alreadyAssigned(survey, cluster.scheme.vipHosts(cluster)), ...inUse(survey)];
  if (hasOwnAddress(cluster)) return [...insideSubnet(survey), ...alreadyAssigned(survey, cluster.scheme.hosts(cluster)), ...inUse(survey)];
  return [];
};

/** Even if the address is free now, nodes could not reach a host that gets it later. */
function insideSubnet({ cluster, hosts }: Survey): readonly Problem[] {
  const address = cluster.endpoint.address;
  return hosts.flatMap(({ host, network }) => {
    const subnet = network?.subnets.find((candidate) => subnetContains(candidate, address));
    if (subnet === undefined || !cluster.scheme.hosts(cluster).includes(host)) return [];
    return [
      {
        severity: 'warning' as const,
        host: host.name,
        check: 'vip-subnet',
        message: `the endpoint's address ${address}, local to each node, is in the subnet ${subnet.network}/${subnet.prefixLength} of ${subnet.interface}: nodes could not reach a host with this address`,
        remedy: 'choose an address outside the networks of these hosts, or omit it; or never assign it',
      },
    ];
  });
}

function outsideSubnets({ cluster, hosts }: Survey): readonly Problem[] {
  const address = cluster.endpoint.address;
  return hosts.flatMap(({ host, network }) => {
    if (!cluster.scheme.vipHosts(cluster).includes(host) || network === undefined) return [];
    const wanted = vipInterface(cluster, host);
    // The check interfaces reports an interface that does not exist.
    if (wanted !== undefined && network.interfaces.length > 0 && !network.interfaces.includes(wanted)) return [];
    const subnets = network.subnets.filter((subnet) => wanted === undefined || subnet.interface === wanted);
    if (subnets.some((subnet) => subnetContains(subnet, address))) return [];
    const has = subnets.map((subnet) => `${subnet.network}/${subnet.prefixLength} on ${subnet.interface}`).join(', ') || 'none';
    return [
      {
        severity: 'error' as const,
        host: host.name,
        check: 'vip-subnet',
        message: `the virtual IP ${address} is outside every subnet of ${wanted ?? 'its interfaces'} (${has})`,
        remedy: `choose a free address in the subnet that ${names(cluster)} share, or set the interface in the cluster file`,
      },
    ];
  });
}

function names(cluster: Cluster): string {
  return cluster.scheme
    .vipHosts(cluster)
    .map((host) => host.name)
    .join(', ');
}

/** Only hosts of this cluster that may hold the address may have it already. */
function alreadyAssigned({ cluster, hosts }: Survey, holders: readonly Host[]): readonly Problem[] {
  return hosts
    .filter(({ network }) => network?.addresses.includes(cluster.endpoint.address))
    .filter(({ host, traces }) => !(holders.includes(host) && belongs(cluster, traces)))
    .map(({ host }) => ({
      severity: 'error',
      host: host.name,
      check: 'vip-taken',
      message: `the host already has the virtual IP ${cluster.endpoint.address}, and trivet did not add it`,
      remedy: 'remove it (systemctl stop keepalived; ip address del), or choose a free address',
    }));
}

/** An answer from a host of the cluster is its own address, or a stale ARP entry of an earlier cluster. */
function inUse({ cluster, hosts, vipAnswer }: Survey): readonly Problem[] {
  const answer = vipAnswer?.answer;
  const ours = hosts.some(({ network }) => network?.addresses.includes(cluster.endpoint.address));
  if (vipAnswer === undefined || answer === undefined || ours || answer.sameAs.length > 0) return [];
  const virtual = /^00:00:5e:00:01:(..)$/.exec(answer.mac)?.[1];
  const router = virtual === undefined ? '' : `, a VRRP router with the id ${Number.parseInt(virtual, 16)}`;
  return [
    {
      severity: 'error',
      check: 'vip-taken',
      message: `the virtual IP ${cluster.endpoint.address} is in use: ${answer.mac}${router} answers ARP requests of ${vipAnswer.from}`,
      remedy: 'choose a free address outside the range of DHCP',
    },
  ];
}
