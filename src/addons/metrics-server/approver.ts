/** Phases: control-plane nodes approve the serving certificates of kubelets, so that the apiservers and metrics-server can verify them. */

import { withRunningSecurity } from '../../components/kubeadm/security/level.ts';
import { verifiesKubelets } from '../../components/kubeadm/security/level-settings.ts';
import { shellProgram } from '../../components/shell-program.ts';
import { hasAddon } from '../../model/addon.ts';
import { masters, nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { serviceRemoval, serviceSteps } from '../host-service.ts';

const name = 'approver';

/** Before kubelets ask: without its certificate, a kubelet serves neither logs nor exec. */
export const approver: Phase = {
  name,
  summary: 'approve the serving certificates of the kubelets in the cluster file',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host, read }) =>
    !hasAddon(cluster, 'metrics-server') && !verifiesKubelets(await withRunningSecurity(cluster, read))
      ? []
      : serviceSteps(host, {
          name,
          description: 'approves the serving certificates of known kubelets',
          program: shellProgram('addons/metrics-server/approver.sh', {}),
          files: { nodes: nodes(cluster).map(allowedNames).join('') },
        }),
};

/** A line with the node, and the DER of each name that it may ask for. In openssl's text, one name could pass for several lines. */
export function allowedNames(host: Pick<Host, 'name' | 'address' | 'internalAddress'>): string {
  const dns = [0x82, ...(host.name.length > 127 ? [0x81] : []), host.name.length, ...Buffer.from(host.name)];
  const addresses = [...new Set([host.internalAddress, host.address])].map((address) => [0x87, 4, ...address.split('.').map(Number)]);
  return `${host.name} ${[dns, ...addresses].map((bytes) => Buffer.from(bytes).toString('hex')).join('|')}\n`;
}

/** After the kubelets have gone back to their own certificates. The signed one would expire unused, and be reported. */
export const removeApprover: Phase = {
  name: `remove-${name}`,
  summary: 'approve no more serving certificates',
  usualSeconds: 1,
  hosts: nodes,
  adopted: true,
  plan: async ({ cluster, host, read }) =>
    hasAddon(cluster, 'metrics-server') || verifiesKubelets(await withRunningSecurity(cluster, read))
      ? []
      : serviceRemoval(
          host,
          name,
          cluster.kubernetes.kubeadm.kubelet.serverTLSBootstrap ? [] : ['/var/lib/kubelet/pki/kubelet-server-current.pem'],
        ),
};
