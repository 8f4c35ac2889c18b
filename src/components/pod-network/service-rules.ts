/** Restores kube-proxy's rules, which route Service addresses to pods, as kernel-state does for trivet's own. */

import type { Cluster } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { keepStep } from '../kernel-state/kernel-state.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep } from '../steps.ts';

const program = '/usr/local/lib/trivet/restart-kube-proxy';

/** None where the cluster file chooses another mode: kube-proxy restores its iptables rules itself, within 30 s. */
export function serviceRulesSteps({ kubernetes: { kubeadm } }: Cluster, host: Host): readonly Step[] {
  const { mode = 'nftables', metricsBindAddress = '' } = kubeadm.kubeProxy;
  if (mode !== 'nftables') return [];
  const [address = '', port = '10249'] = String(metricsBindAddress).split(':');
  const metrics = `${address === '' || address === '0.0.0.0' ? '127.0.0.1' : address}:${port}`;
  return [
    fileStep(host, 'pod-network/restart-kube-proxy', program, shellProgram('components/pod-network/restart-kube-proxy.sh', { metrics }), {
      mode: 0o755,
    }),
    keepStep(host, 'pod-network/keep-service-rules', {
      name: 'kube-proxy',
      tables: ['ip kube-proxy'],
      // A cluster may have no kube-proxy, because its pod network replaces it, or one that was switched to another mode.
      while: `ls -d /var/log/pods/kube-system_kube-proxy-* && case $(curl -s --noproxy '*' --max-time 2 http://${metrics}/proxyMode) in ''|nftables) ;; *) exit 1 ;; esac`,
      restore: program,
    }),
  ];
}
