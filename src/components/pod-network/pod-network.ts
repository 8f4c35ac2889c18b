/** Phase: the pod network: the built-in one, or the user's manifest. */

import { isAdopted, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { clusterTraces, cniPath } from '../host/cluster-traces.ts';
import { hostNetwork } from '../host/network.ts';
import { keepStep } from '../kernel-state/kernel-state.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { joinedNodes } from '../nodes/cluster-nodes.ts';
import { registersLater } from '../nodes/registered-nodes.ts';
import { fileStep, serviceStep, unitStep } from '../steps.ts';
import { formerRangeSteps, podAddresses } from './former-range.ts';
import { hostPortSteps, portGateSteps } from './host-ports.ts';
import { manifestSteps } from './network-manifest.ts';
import { routesToOthers } from './other-nodes.ts';
import { cniConfig, podRoutes, podRoutesProgram, podRoutesUnit, routesFile, undoPodNetwork } from './pod-routes.ts';
import { serviceRulesSteps } from './service-rules.ts';
import { tunnelDevice, tunnelMtu, tunnelPort } from './tunnel.ts';

const program = '/usr/local/lib/trivet/pod-routes';
const unit = 'trivet-pod-routes.service';

const networkManagerDirectory = '/etc/NetworkManager/conf.d';

const networkManager: Fact<boolean> = {
  name: 'network-manager',
  argv: ['ls', '-d', networkManagerDirectory],
  parse: ({ stdout }) => stdout.trim() !== '',
};

/** A node keeps the MTU of its pods: a bridge silently drops the large packets of older pods for newer ones with a smaller MTU. */
const configuredBridge: Fact<{ readonly mtu: number | undefined; readonly range: string | undefined } | undefined> = {
  name: 'configured-bridge',
  argv: ['cat', cniPath],
  parse: ({ code, stdout }) =>
    code === 0 ? { mtu: Number(/"mtu": (\d+)/.exec(stdout)?.[1]) || undefined, range: /"subnet": "(.*)"/.exec(stdout)?.[1] } : undefined,
};

/** NetworkManager configures every interface that it finds when it starts. `+=` keeps the list of the distribution and the user. */
const unmanagedInterfaces = `# Written by trivet.
[keyfile]
unmanaged-devices+=interface-name:cni0;interface-name:veth*;interface-name:${tunnelDevice}
`;

export const podNetwork: Phase = {
  name: 'pod-network',
  summary: 'pods reach pods and Services on every node',
  usualSeconds: 3,
  hosts: nodes,
  // The built-in network also connects nodes that have joined by hand.
  adopted: true,
  plan: async (input) => {
    const { cluster, host } = input;
    const isBuiltin = cluster.network.podNetwork.kind === 'builtin';
    if (host.adopted) return isBuiltin && !isAdopted(cluster) && !(await hasOtherNetwork(input)) ? builtin(input) : [];
    const [network, gate] = await Promise.all([isBuiltin ? builtin(input) : manifestSteps(input), portGateSteps(input)]);
    return [...network, ...serviceRulesSteps(cluster, host), ...gate];
  },
};

/** The owner of the host may have configured one. */
async function hasOtherNetwork({ host, read }: PlanInput): Promise<boolean> {
  return (await read(host, clusterTraces)).cni.some((path) => path !== cniPath);
}

async function builtin({ cluster, host, read }: PlanInput): Promise<readonly Step[]> {
  const [ranges, hasNetworkManager, bridge, addresses] = await Promise.all([
    podRanges({ cluster, host, read }),
    read(host, networkManager),
    read(host, configuredBridge),
    read(host, podAddresses),
    read(host, hostNetwork),
  ]);
  const own = ranges.get(host.name) ?? 'known once the node has joined';
  if (ranges.size > 0 && !ranges.has(host.name)) await refuseWithoutRange({ cluster, host, read });
  const others = await routesToOthers({ cluster, host, read }, ranges);
  const end = others.some(({ tunnel }) => tunnel) ? { address: host.internalAddress, mtu: await read(host, tunnelMtu(host)) } : undefined;
  return [
    fileStep(host, 'pod-network/program', program, podRoutesProgram(routesFile, tunnelPort(cluster)), { mode: 0o755, restarts: unit }),
    fileStep(host, 'pod-network/routes', routesFile, podRoutes(cluster.network, own, others, end), { restarts: unit }),
    unitStep(host, 'pod-network/unit', unit, podRoutesUnit(program)),
    {
      ...serviceStep(host, 'pod-network/service', unit, 'set the pod routes now and at every boot', { reloads: true }),
      // Undone after the CNI configuration, so that no pod creates the bridge again.
      undo: undoPodNetwork,
    },
    keepStep(host, 'pod-network/keep', {
      name: 'pod-network',
      tables: ['ip trivet-pods'],
      routes: others.map(({ podCidr, via, tunnel }) => ({ cidr: podCidr, via: tunnel ? podCidr.replace(/\/.*/, '') : via })),
      checks: [
        { what: 'a firewall rule that accepts pods', command: `${program} check` },
        // pod-routes adds one on hosts without a default route.
        ...(others.length === 0
          ? []
          : [{ what: 'a route to Services', command: `ip route get ${cluster.network.serviceSubnet.split('/')[0]}` }]),
      ],
      restore: `systemctl try-reload-or-restart ${unit}`,
    }),
    ...hostPortSteps(host),
    ...(hasNetworkManager
      ? [fileStep(host, 'pod-network/network-manager', `${networkManagerDirectory}/trivet.conf`, unmanagedInterfaces)]
      : []),
    fileStep(host, 'pod-network/cni', cniPath, cniConfig(own, (bridge ?? end)?.mtu), { restarts: 'kubelet.service' }),
    // Only when the network is new: without a restart the kubelet may take more than 10 s to notice it.
    serviceStep(host, 'pod-network/kubelet', 'kubelet.service', 'restart the kubelet if the pod network is new', { active: undefined }),
    ...formerRangeSteps(host, own, bridge?.range, addresses),
  ];
}

/** Pod ranges by node name. Empty in a dry run of a new cluster. */
async function podRanges({ cluster, read }: PlanInput): Promise<ReadonlyMap<string, string>> {
  const master = await completedMaster(cluster, read);
  if (master === undefined) return new Map();
  const known = await joinedNodes(cluster, master, read);
  return new Map(known.flatMap((node) => (node.podCidr === undefined ? [] : [[node.name, node.podCidr] as const])));
}

/** Every node that has joined has a range by now. In a plan, one that leaves and joins again does not, or one that registers again. */
async function refuseWithoutRange({ cluster, host, read }: PlanInput): Promise<void> {
  if (cluster.leaving?.some((one) => one.host.name === host.name) || !(await read(host, kubernetesState)).completed) return;
  if (await read(host, registersLater)) return;
  throw new Failure('KUBERNETES', `${host.name} has joined the cluster, but has no node there with a range for its pods`, {
    host: host.name,
    remedy: `if kubectl get nodes does not list it, it was deleted. On ${host.name}: systemctl restart kubelet, which registers it again; then run the same command again`,
  });
}
