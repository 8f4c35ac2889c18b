/** The built-in pod network: a bridge on each node, and a route or a tunnel to the pods of every other node. */

import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { routeProtocol } from '../kernel-state/kernel-state.ts';
import { shellProgram } from '../shell-program.ts';
import { tableLeft, undoScript } from '../undo.ts';
import { tunnelDevice } from './tunnel.ts';

export const routesFile = '/etc/trivet/pod-routes';

export interface PodRoute {
  readonly podCidr: string;
  /** The address of the node. */
  readonly via: string;
  readonly tunnel?: boolean;
}

/** The content of `cniPath`. */
export function cniConfig(podCidr: string, mtu?: number): string {
  const config = {
    cniVersion: '1.0.0',
    name: 'trivet',
    plugins: [
      {
        type: 'bridge',
        bridge: 'cni0',
        mtu,
        isGateway: true,
        // kubeadm reset leaves the bridge of an earlier cluster, with an address of another range: no pod would start.
        forceAddress: true,
        // pod-routes masquerades: it must leave traffic between pods of different nodes alone.
        ipMasq: false,
        hairpinMode: true,
        ipam: { type: 'host-local', ranges: [[{ subnet: podCidr }]], routes: [{ dst: '0.0.0.0/0' }] },
      },
      { type: 'portmap', capabilities: { portMappings: true } },
    ],
  };
  return `${JSON.stringify(config, null, 2)}\n`;
}

/** The file that pod-routes reads: the ranges of the cluster's pods, of this node's and of Services, then a line for each other node. */
export function podRoutes(
  { podSubnet, serviceSubnet }: Pick<ClusterSpec['network'], 'podSubnet' | 'serviceSubnet'>,
  own: string,
  others: readonly PodRoute[],
  end?: { readonly address: string; readonly mtu: number },
): string {
  const lines = others.map(({ podCidr, via, tunnel }) => `${tunnel ? 'peer' : 'route'} ${podCidr} via ${via}\n`);
  const tunnel = end === undefined ? '' : `tunnel ${end.address} mtu ${end.mtu}\n`;
  return `# Written by trivet.\ncluster ${podSubnet}\nself ${own}\nservices ${serviceSubnet}\n${tunnel}${lines.join('')}`;
}

/** A program for sh: sets the kernel's routes as the file lists them. */
export function podRoutesProgram(routes: string, port: number): string {
  return shellProgram('components/pod-network/pod-routes.sh', {
    routes,
    protocol: routeProtocol,
    device: tunnelDevice,
    port,
  });
}

/** Removes the kernel state. Otherwise a pod's bridge port would stay until the last socket in the pod has timed out. */
export const undoPodNetwork = undoScript(
  `ip route flush proto 201 2> /dev/null
nft delete table ip trivet-pods 2> /dev/null
for port in $(ip -o link show master cni0 2> /dev/null | cut -d : -f 2 | cut -d @ -f 1); do ip link delete "$port"; done
ip link delete ${tunnelDevice} 2> /dev/null
ip link delete cni0 2> /dev/null`,
  `ip route show proto 201 2> /dev/null
${tableLeft('ip trivet-pods')}
ip -o link show ${tunnelDevice} 2> /dev/null
ip -o link show cni0 2> /dev/null`,
);

/** Sets the routes at every boot and after every change of the file. */
export function podRoutesUnit(program: string): string {
  return `# Written by trivet.
[Unit]
Description=trivet: routes to the pods of other nodes
# Docker closes the firewall when it starts.
After=network-online.target docker.service
Wants=network-online.target
Before=kubelet.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${program} up
ExecReload=${program} up
ExecStop=${program} down

[Install]
WantedBy=multi-user.target
`;
}
