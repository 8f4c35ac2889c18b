/** Everything that `trivet doctor --fix` may do. Each fix is small, cannot cost a quorum or data, and can be undone or needs no undo. */

import { basename } from 'node:path';
import { hostsBlock } from '../../components/host/host.ts';
import { kernelStateProgram } from '../../components/kernel-state/kernel-state.ts';
import type { Fix } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { receiptDirectory } from '../../model/receipt.ts';

/** For the documentation: what may be fixed, and how it is undone. @internal */
export const safeFixes: readonly { readonly does: string; readonly undo: string }[] = [
  { does: 'start a service of the cluster, and enable it at boot', undo: 'recorded with its earlier state, which reset restores' },
  { does: "add the endpoint's name to /etc/hosts", undo: 'recorded: reset removes the block' },
  { does: 'set a sysctl that Kubernetes needs, until the next boot', undo: 'needs none: no file changes' },
  { does: 'restore routes, firewall tables and sysctls that another program removed', undo: 'needs none: they are recorded already' },
  { does: 'make a private key or an admin kubeconfig readable by root only', undo: 'needs none: kubeadm creates them so' },
  { does: 'set a damaged checkpoint of the kubelet aside', undo: 'it stays in /var/lib/trivet until a reset' },
  { does: 'free the addresses of pods that no longer exist', undo: 'needs none' },
  { does: 'restart the pods of the DNS in turn, so that they use the present name servers', undo: 'needs none' },
  { does: "create the binding of trivet's own access again", undo: 'kubectl delete clusterrolebinding kubeadm:cluster-admins' },
  {
    does: "from the next boot on, keep an adopted node's etcd from founding another cluster",
    undo: 'recorded: reset removes the unit, which edits the manifest only if the data are lost',
  },
];

export function runUnit(unit: string): Fix {
  return { id: `fix/run-${unit}`, title: `start ${unit}, also at boot`, action: { kind: 'service', unit, enabled: true, active: true } };
}

export const endpointNameFix = 'fix/endpoint-name';

/** The block is the one that `up` writes. */
export function addEndpointName(cluster: Cluster, host: Host): Fix {
  return {
    id: endpointNameFix,
    title: `add ${cluster.endpoint.domain} to /etc/hosts`,
    action: { kind: 'block', path: '/etc/hosts', name: 'cluster', content: hostsBlock(cluster, host) },
  };
}

/** `name`: net.ipv4.ip_forward */
export function setSysctl(name: string): Fix {
  const path = `/proc/sys/${name.replaceAll('.', '/')}`;
  return command(`sysctl-${name}`, `set ${name} = 1`, ['sh', '-c', `echo 1 > ${path}`], ['grep', '-qx', '1', path]);
}

export const restoreKernelState: Fix = command(
  'kernel-state',
  'restore routes, firewall tables and sysctls',
  [kernelStateProgram, 'restore'],
  [kernelStateProgram, 'check'],
);

export function makePrivate(path: string): Fix {
  return command(
    `private-${path}`,
    `make ${path} readable by root only`,
    ['chmod', '600', path],
    ['sh', '-c', 'test "$(stat -c %a "$1")" = 600', 'private', path],
  );
}

/** Its program writes another one at its next start. */
export function setAside(path: string): Fix {
  const aside = `${receiptDirectory}/${basename(path)}.damaged`;
  const run = (script: string) => ['sh', '-c', script, 'set-aside', path, aside];
  const isNew = 'test ! -e "$1" || { test -e "$2" && systemctl -q is-active kubelet; }';
  return command(`set-aside-${path}`, `move ${path} to ${aside}`, run('mkdir -p "$(dirname "$2")" && mv -f "$1" "$2"'), run(isNew));
}

function command(id: string, title: string, argv: readonly string[], check: readonly string[]): Fix {
  return { id: `fix/${id}`, title, action: { kind: 'command', argv, check, timeoutSeconds: 60 } };
}
