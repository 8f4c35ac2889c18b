/** kubectl on a control-plane node, as the cluster's administrator. Shell programs call `admin_kubectl`: see shell-program.ts. */

import type { Host } from '../../model/host.ts';

/**
 * Asks the endpoint. The time limit is for each request, and a later `--request-timeout` replaces it: a watch needs 0. kubectl pages its lists
 * and honours Retry-After by itself.
 */
export const kubectlArgv: readonly string[] = ['kubectl', '--kubeconfig', '/etc/kubernetes/admin.conf', '--request-timeout=20s'];

/** The same, for a shell. */
export const kubectl: string = kubectlArgv.join(' ');

/** Asks the apiserver on `host`, because the endpoint may be down. Every certificate of kubeadm has this name, but may lack a new address. */
export function kubectlAt(host: Host): string {
  return `${kubectl} --server=https://${host.internalAddress}:6443 --tls-server-name=kubernetes`;
}
