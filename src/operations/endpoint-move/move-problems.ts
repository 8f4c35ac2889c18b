/** Checks before a move begins what would stop it halfway: the new address, its port, the key of the CA, kubeadm's configuration. */

import type { EndpointMove } from '../../components/endpoint-move/endpoint-move.ts';
import { ownAddressFirst } from '../../components/endpoint-move/move-obstacle.ts';
import { answersOnLink } from '../../components/host/answers-on-link.ts';
import { endpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import { hostListeners } from '../../components/host/listeners.ts';
import { hostNetwork, subnetOf } from '../../components/host/network.ts';
import { keepalivedFound } from '../../components/keepalived/keepalived-found.ts';
import { hasAuthorityWithoutKey } from '../../components/kubeadm/authority-key.ts';
import { foundCluster } from '../../components/nodes/found-cluster.ts';
import type { Problem } from '../../model/check.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';

export async function moveProblems(cluster: Cluster, move: EndpointMove, read: ReadFact): Promise<readonly Problem[]> {
  const members = cluster.hosts.filter(({ name }) => move.members.includes(name));
  const control = members.filter((host) => masters(cluster).includes(host));
  const found = await Promise.all([
    ...control.flatMap((host) => [certificateProblems(cluster, host, read), addressOfApiserver(cluster, move, host, read)]),
    ...control.slice(0, 1).map((host) => configurationProblems(host, read)),
    ...members.map((host) => portProblems(cluster, host, read)),
    ...cluster.scheme.vipHosts(cluster).map((host) => keepalivedProblems(move, host, read)),
    move.from.endpoint.address === move.to.endpoint.address ? [] : addressProblems(cluster, read),
  ]);
  return found.flat();
}

/** The move edits kubeadm's configuration, and issues certificates from it. An API that does not answer is a finding of healthProblems(). */
async function configurationProblems(host: Host, read: ReadFact): Promise<readonly Problem[]> {
  const { apiVersion } = (await read(host, foundCluster)).configuration;
  if (apiVersion === undefined || apiVersion === 'kubeadm.k8s.io/v1beta4') return [];
  return [
    {
      severity: 'error',
      check: 'kubeadm-config',
      message: `kubeadm stored its configuration as ${String(apiVersion)}, and trivet reads kubeadm.k8s.io/v1beta4`,
      remedy:
        'with kubeadm 1.31 or newer, save ClusterConfiguration of the ConfigMap kube-system/kubeadm-config as old.yaml, then: kubeadm config migrate --old-config old.yaml --new-config new.yaml; kubeadm init phase upload-config kubeadm --config new.yaml',
    },
  ];
}

/** An adopted cluster may have a load balancer of the user on port 6443 of 127.0.0.1, beside the apiserver. */
async function addressOfApiserver({ scheme }: Cluster, { from }: EndpointMove, host: Host, read: ReadFact): Promise<readonly Problem[]> {
  const { bindAddress } = await read(host, endpointAsBuilt(host.internalAddress));
  if (scheme.balancer !== undefined || from.scheme.bindsApiservers || bindAddress === undefined) return [];
  return [
    {
      severity: 'error',
      check: 'apiserver-address',
      host: host.name,
      message: `its apiserver listens on ${bindAddress} only, and would not answer at the virtual IP`,
      remedy:
        'choose local-care or vip-on-masters/haproxy, which do not need that; or delete --bind-address in /etc/kubernetes/manifests/kube-apiserver.yaml on one control-plane node after another, once nothing else uses port 6443 there',
    },
  ];
}

async function certificateProblems({ endpoint }: Cluster, host: Host, read: ReadFact): Promise<readonly Problem[]> {
  const [{ certificate }, withoutKey] = await Promise.all([
    read(host, endpointAsBuilt(host.internalAddress)),
    read(host, hasAuthorityWithoutKey),
  ]);
  const missing = [endpoint.domain, endpoint.address].filter((name) => certificate?.names.includes(name) === false);
  if (!withoutKey || missing.length === 0) return [];
  return [
    {
      severity: 'error',
      check: 'authority-key',
      host: host.name,
      message: `the certificate of its apiserver lacks ${missing.join(' and ')}, and the key of the CA is not there to issue another one`,
      remedy: `put ca.key into /etc/kubernetes/pki during the move, or issue apiserver.crt with these names and its present ones yourself`,
    },
  ];
}

async function portProblems(cluster: Cluster, host: Host, read: ReadFact): Promise<readonly Problem[]> {
  const wanted = cluster.scheme.ports(cluster, host);
  if (wanted.length === 0) return [];
  const listeners = await read(host, hostListeners(wanted.map(({ port }) => port)));
  // A balancer with a VIP listens on all addresses.
  const onAll = cluster.scheme.address.kind === 'one-host';
  // An apiserver leaves port 6443 of the new address before a balancer listens there.
  const taken = listeners.find(
    ({ address, process }) => process !== 'kube-apiserver' && (onAll || address === '*' || address === cluster.endpoint.address),
  );
  if (taken === undefined) return [];
  return [
    {
      severity: 'error',
      check: 'ports',
      host: host.name,
      message: `port ${taken.port} is in use${taken.process === undefined ? '' : ` by ${taken.process}`}, and ${cluster.scheme.variant} needs it`,
      remedy: 'stop that program, or choose another port: spec.controlPlaneEndpoint.port',
    },
  ];
}

/** A host has one keepalived.conf. */
async function keepalivedProblems({ from, to }: EndpointMove, host: Host, read: ReadFact): Promise<readonly Problem[]> {
  const { ours, configured, active, instances } = await read(host, keepalivedFound);
  if (ours || !configured || !active) return [];
  return [
    {
      severity: 'error',
      check: 'own-keepalived',
      host: host.name,
      message: `a keepalived that trivet did not configure is running${instances.length === 0 ? '' : ` (${instances.join(', ')})`}`,
      remedy:
        from.scheme.balancer === 'user' && host.roles.includes('master')
          ? ownAddressFirst('systemctl disable --now keepalived on every control-plane node', to)
          : 'move its address to another host, then systemctl disable --now keepalived; or choose a scheme without a virtual IP',
    },
  ];
}

/** For an address that moves between hosts. */
async function addressProblems(cluster: Cluster, read: ReadFact): Promise<readonly Problem[]> {
  const { address } = cluster.endpoint;
  const holders = cluster.scheme.vipHosts(cluster);
  const [first] = holders;
  if (first === undefined) return [];
  const networks = await Promise.all(holders.map(async (host) => ({ host, network: await read(host, hostNetwork) })));
  const outside = networks.filter(({ network }) => network.subnets.length > 0 && subnetOf(network, address) === undefined);
  const problem = (check: string, message: string): Problem => ({
    severity: 'error',
    check,
    message,
    remedy: 'choose an unused address in the subnet that these hosts share, outside the range of DHCP: --vip ADDRESS',
  });
  if (outside.length > 0 && cluster.scheme.vrrp?.interface === undefined) {
    return [
      problem('vip-subnet', `the virtual IP ${address} is outside the subnets of ${outside.map(({ host }) => host.name).join(', ')}`),
    ];
  }
  const owner = networks.find(({ network }) => network.addresses.includes(address))?.host;
  if (owner !== undefined) return [problem('vip-taken', `${owner.name} already has the virtual IP ${address}`)];
  const answer = await read(
    first,
    answersOnLink(
      address,
      cluster.hosts.map(({ internalAddress }) => internalAddress),
    ),
  );
  return answer === undefined || answer.sameAs.length > 0
    ? []
    : [problem('vip-taken', `the virtual IP ${address} is in use: ${answer.mac} answers ARP requests of ${first.name}`)];
}
