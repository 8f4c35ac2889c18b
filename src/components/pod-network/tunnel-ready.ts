/** Preflight check: the nodes that are about to get the tunnel have VXLAN, and its port is free and open. */

import type { Check, Problem } from '../../model/check.ts';
import { nodes } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { hostKernel } from '../host/kernel.ts';
import { hostNetwork } from '../host/network.ts';
import { onVmware, tunnelDevice, tunnelPort, tunnelTest } from './tunnel.ts';

/** Each probe takes processes on a peer. */
const mostProbes = 100;

export const tunnelReady: Check = {
  name: 'tunnel',
  run: async ({ cluster, hosts, read }) => {
    if (cluster.network.podNetwork.kind !== 'builtin') return [];
    const present = nodes({ ...cluster, hosts });
    const needsTunnel = await tunnelTest(cluster, read);
    const port = tunnelPort(cluster);
    const hasIt = await Promise.all(
      present.map(
        async (host) =>
          (await read(host, hostNetwork)).interfaces.includes(tunnelDevice) &&
          (cluster.network.tunnelPort === undefined || (await read(host, portInUse)) === port),
      ),
    );
    const pairs = present.flatMap((host, index) => {
      const peer = hasIt[index] ? undefined : present.find((other) => needsTunnel(host, other));
      return peer === undefined ? [] : [{ host, peer }];
    });
    const probes = cluster.kubernetes.ignorePreflightErrors.some((name) => /^(tunnelport|all)$/i.test(name)) ? 0 : mostProbes;
    const found = await Promise.all(pairs.map(({ host, peer }, index) => problemsOf(host, index < probes ? peer : undefined, port, read)));
    return found.flat();
  },
};

async function problemsOf(host: Host, peer: Host | undefined, port: number, read: ReadFact): Promise<readonly Problem[]> {
  const problem = (message: string, remedy: string) => [{ severity: 'error', check: 'tunnel', host: host.name, message, remedy } as const];
  const [{ features, release }, isTaken] = await Promise.all([read(host, hostKernel), read(host, portTaken(port))]);
  if (features.vxlan === 'absent')
    return problem(
      `kernel ${release} has no vxlan, which the tunnel between pods needs`,
      'run modprobe vxlan for the reason; on a cloud kernel install its extra modules',
    );
  if (isTaken)
    return problem(
      `UDP port ${port}, which the tunnel between pods needs, is in use`,
      `find its owner, often the tunnel of an earlier cluster: ip -d link show type vxlan; ss -ulpn sport = :${port}; or set spec.network.tunnelPort`,
    );
  if (peer === undefined || !(await read(peer, portSilent(host, port)))) return [];
  return problem(
    `a firewall drops UDP port ${port} from ${peer.name}, which the tunnel between pods needs`,
    `admit UDP port ${port} between all nodes, in their firewalls and security groups. If only the ICMP replies are dropped, add TunnelPort to spec.kubernetes.ignorePreflightErrors. ${onVmware}`,
  );
}

const portInUse: Fact<number> = {
  name: 'tunnel-port-in-use',
  argv: ['ip', '-d', '-o', 'link', 'show', tunnelDevice],
  parse: ({ stdout }) => Number(/ dstport (\d+)/.exec(stdout)?.[1]),
};

const portTaken = (port: number): Fact<boolean> => ({
  name: 'tunnel-port-taken',
  argv: ['grep', '-Eis', `^ *[0-9]+: [0-9A-F]+:${port.toString(16).padStart(4, '0')} `, '/proc/net/udp'],
  parse: ({ stdout }) => stdout !== '',
});

/** Nothing listens yet, so a datagram that arrives is answered with "port unreachable". */
function portSilent({ internalAddress }: Host, port: number): Fact<boolean> {
  const script = `export LC_ALL=C; for attempt in 1 2 3; do
case $({ exec 3<> "/dev/udp/$1/${port}" && printf x >&3 && read -r -t 1 -u 3; } 2>&1) in *refused*) exit ;; esac
done; echo silent`;
  return {
    name: `tunnel-port ${internalAddress}`,
    argv: ['bash', '-c', script, 'tunnel-port', internalAddress],
    slow: true,
    parse: ({ stdout }) => stdout.trim() === 'silent',
  };
}
