/** systemd units of the kubelet. */

import { withoutProxies } from '../without-proxies.ts';
import { clientGoTimeouts } from './client-go-timeouts.ts';

/** Restarts the kubelet at once, however often it crashes: with kubeadm's ten seconds every crash would be a failover. */
export function kubeletUnit(): string {
  return `# Written by trivet.
[Unit]
Description=kubelet: the Kubernetes node agent
Wants=network-online.target
After=network-online.target containerd.service
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/local/bin/kubelet
Restart=always
RestartSec=200ms

[Install]
WantedBy=multi-user.target
`;
}

/**
 * Passes on the flags that kubeadm writes, as kubeadm's own packages do, and sets client-go's connection timeouts: no other host can
 * reset an idle connection when the VIP holder has lost power. Ignores the proxies of the system's services: the kubelet talks to the cluster
 * only, and images are containerd's business.
 */
export function kubeletDropIn(): string {
  return `# Written by trivet.
[Service]
${withoutProxies}
${clientGoTimeouts.map(({ name, value }) => `Environment=${name}=${value}`).join('\n')}
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/local/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`;
}
