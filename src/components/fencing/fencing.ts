/** Phase: a host notices that it was removed from the cluster while it was off, and takes itself out of service. */

import { type Cluster, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { renewalConfigPath } from '../certificates/renewal-script.ts';
import { removalRecord } from '../host/removal-record.ts';
import { founder } from '../kubeadm/first-master.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep, serviceStep } from '../steps.ts';
import { balancerFencing, vipBalancers } from './balancer-fencing.ts';

const program = '/usr/local/lib/trivet/fence';
const unitName = 'trivet-fence.service';
/** systemd creates it for the service, and removes it with it. */
const runtimeDirectory = 'trivet-fence';

export const fencing: Phase = {
  name: 'fencing',
  summary: 'keep removed hosts out of service when they boot',
  usualSeconds: 1,
  hosts: (cluster) => [...masters(cluster), ...vipBalancers(cluster)],
  plan: async (input) => {
    const { cluster, host } = input;
    if (!masters(cluster).includes(host)) return balancerFencing(input);
    if (masters(cluster).length === 1) return [];
    return fenceSteps(input, 'fencing', { starts: true });
  },
};

/** A host that dies while it joins may have a control plane already, and is removed like any other. */
export const joinersFencing: Phase = {
  name: 'joiners-fencing',
  summary: 'let a joining control-plane node notice its removal, in case it dies',
  usualSeconds: 1,
  hosts: masters,
  plan: async (input) => {
    const { cluster, host, read } = input;
    if ((await read(host, kubernetesState)).completed || host === (await founder(cluster, read))) return [];
    return fenceSteps(input, 'joiners-fencing', { starts: false });
  },
};

/** `starts`: now; otherwise at the next boot. */
function fenceSteps({ cluster, host }: PlanInput, phase: string, { starts }: { readonly starts: boolean }): readonly Step[] {
  const restarts = starts ? unitName : undefined;
  return [
    fileStep(host, `${phase}/program`, program, fence(cluster, host), { mode: 0o755, restarts }),
    fileStep(host, `${phase}/unit`, `/etc/systemd/system/${unitName}`, fenceUnit, { restarts }),
    serviceStep(host, `${phase}/service`, unitName, 'watch whether this host was removed', { active: starts || undefined }),
  ];
}

/** A program for sh. */
export function fence(cluster: Cluster, host: Host): string {
  const { scheme, endpoint } = cluster;
  const others = masters(cluster).filter((other) => other !== host);
  const addressOf = ({ internalAddress }: Host) => `${internalAddress}:6443`;
  // An address that every node has for itself leads to the same apiservers.
  const shared = scheme.address.kind === 'every-node' ? [] : [`${endpoint.address}:${endpoint.port}`];
  const apiservers = [...others.map(addressOf), ...shared, addressOf(host)];
  return shellProgram('components/fencing/fence.sh', {
    apiservers: [...new Set(apiservers)].join(' '),
    endpoint: shared.filter((address) => !masters(cluster).map(addressOf).includes(address)).join(),
    record: removalRecord(host.name),
    interval: 10,
    config: renewalConfigPath,
    run: `/run/${runtimeDirectory}`,
  });
}

export const fenceUnit = `# Written by trivet.
[Unit]
Description=trivet: stops serving once the cluster has removed this host
After=network-online.target
Wants=network-online.target
Before=keepalived.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=-${program} boot
ExecStart=${program}
RuntimeDirectory=${runtimeDirectory}
RuntimeDirectoryMode=0700
Restart=on-failure
RestartSec=1s
# The program ends once it has fenced the host.
RemainAfterExit=yes

[Install]
WantedBy=multi-user.target
`;
