/** Offline clusters often have no name server. kubeadm's Corefile forwards to one, and CoreDNS would not start. */

import type { Cluster } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { type Api, requestAction } from '../drain/cluster-objects.ts';
import { nameServersIn, resolvConfPath } from '../host/name-servers.ts';
import { rewritten } from './config-maps.ts';

export function corefileStep({ kubernetes: { kubeadm } }: Cluster, host: Host): Step {
  const { resolvConf } = kubeadm.kubelet;
  const hasNameServer: Fact<boolean> = {
    name: 'has-name-server',
    argv: ['sh', '-c', `cat "$(${resolvConfPath(typeof resolvConf === 'string' ? resolvConf : '')})"`, 'has-name-server'],
    parse: ({ stdout }) => nameServersIn(stdout).length > 0,
  };
  const lacks = async (api: Api, acts: boolean) =>
    (await api.read(host, hasNameServer)) ? undefined : rewritten(api, acts, 'kube-system', 'coredns', withoutForwarding);
  return {
    id: 'addons/corefile',
    host: host.name,
    title: 'let DNS run without a name server',
    action: requestAction(host, lacks, 60, 'kubectl -n kube-system get configmap coredns -o yaml'),
  };
}

/**
 * The statement becomes a comment. With a block, it ends at the closing brace.
 * @internal
 */
export function withoutForwarding(corefile: string): string {
  return corefile.replaceAll(/^ *forward .*\/etc\/resolv\.conf(.*\{ *\n[^}]*\})?.*/gm, (statement) => statement.replaceAll(/^/gm, '#'));
}
