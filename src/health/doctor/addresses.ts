/** Subjects: the ranges of pods and Services cover nothing that the hosts need, and Services are reachable from the hosts. */

import { ownSubnets } from '../../components/host/network.ts';
import { subnetContains } from '../../model/ipv4.ts';
import { type Examined, type Finding, type Subject, warning } from './subject.ts';

export const addressRanges: Subject = {
  means: 'Packets to these addresses go to pods or Services instead.',
  see: 'ip -br address; cat /etc/resolv.conf; kubectl -n kube-system get configmap kubeadm-config -o yaml | grep Subnet',
  judge: (examined) => {
    const { cluster, hosts, survey } = examined;
    const { address } = cluster.endpoint;
    const needed = hosts.flatMap(({ host, text }) => [
      { host: host.name, what: 'its address', address: host.internalAddress },
      ...Array.from(text('resolv-conf').matchAll(/^\s*nameserver\s+([\d.]+)$/gm), ([, server = '']) => ({
        host: host.name,
        what: 'its name server',
        address: server,
      })),
      ...Array.from(text('default-route').matchAll(/\bvia ([\d.]+)/g), ([, via = '']) => ({
        host: host.name,
        what: 'its gateway',
        address: via,
      })),
    ]);
    const subnets = survey.hosts.flatMap(({ host, network }) =>
      (network === undefined ? [] : ownSubnets(network)).map((subnet) => ({
        host: host.name,
        what: `the network of ${subnet.interface}`,
        address: subnet.network,
      })),
    );
    return rangesOf(examined).flatMap(({ name, network, prefixLength }) => {
      const covered = (each: string) => subnetContains({ network, prefixLength }, each);
      const range = `the range of ${name} ${network}/${prefixLength}`;
      const remedy =
        'the range of a running cluster cannot be changed: give the other address up, or build a new cluster with network.serviceSubnet and podSubnet';
      return [
        ...(covered(address)
          ? [warning(undefined, `the endpoint ${address} is in ${range}: a Service may get the same address`, remedy)]
          : []),
        ...[...needed, ...subnets]
          .filter((each) => covered(each.address))
          .map((each): Finding => warning(each.host, `${each.what} (${each.address}) is in ${range}`, remedy)),
      ];
    });
  },
};

function rangesOf({ cluster: { network }, objects }: Examined) {
  const named = [
    ['pods', objects.podSubnet ?? network.podSubnet],
    ['Services', objects.serviceSubnet ?? network.serviceSubnet],
  ] as const;
  return named.flatMap(([name, text]) => {
    const [, start, length] = /^([\d.]+)\/(\d+)/.exec(text) ?? [];
    return start === undefined ? [] : [{ name, network: start, prefixLength: Number(length) }];
  });
}

export const defaultRoute: Subject = {
  means:
    'Programs in the host’s network, such as CNI plugins and host-network pods, cannot connect to Services: the kernel refuses before kube-proxy’s rules apply.',
  see: 'ip route get 10.96.0.1',
  reads: { 'default-route': 'command -v ip > /dev/null && { ip -4 route show default; echo known; }' },
  judge: ({ hosts }) =>
    hosts
      .filter(({ isNode, text }) => isNode && text('default-route') === 'known')
      .map(({ host }) =>
        warning(
          host.name,
          'there is no default route',
          'ip route add default via GATEWAY, and in the network configuration; without a gateway: ip route add default dev INTERFACE',
        ),
      ),
};
