/** The watcher that decides whether a host may hold the VIP. */

import { apiGateTable } from '../etcd/api-gate.ts';
import { shellProgram } from '../shell-program.ts';

export interface VipWatchInput {
  /** Where the apiserver or the balancer listens on this host, and on the peers alike. */
  readonly address: string;
  readonly port: number;
  /** The other hosts that may hold the VIP. */
  readonly peers: readonly string[];
  readonly vip: string;
  /** Traffic of this host's own pods is no sign of another host. */
  readonly podSubnet: string;
  /** What serves at address:port, for the log. */
  readonly what: 'apiserver' | 'balancer';
  /** Unix socket that answers while the balancer runs; undefined: the endpoint is checked through it. */
  readonly socket: string | undefined;
  /** Control-plane nodes have a kubelet and the cluster's CA; balancer hosts have neither. */
  readonly onMaster: boolean;
  readonly trackFile: string;
}

/** A program for sh. */
export function vipWatch({ what, address, port, peers, vip, podSubnet, socket, onMaster, trackFile }: VipWatchInput): string {
  const parameters = {
    what,
    address,
    port,
    peers: peers.join(' '),
    vip,
    pod_subnet: podSubnet,
    socket: socket ?? '',
    control_plane: onMaster ? 'yes' : '',
    track_file: trackFile,
    gate_table: apiGateTable,
  };
  return shellProgram('components/keepalived/vip-watch.sh', parameters);
}
