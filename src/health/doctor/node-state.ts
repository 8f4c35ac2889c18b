/** Subject: no node is short of something, cordoned, or known by the virtual IP. */

import type { NodeDetail } from '../apiserver-view.ts';
import { byHand, parseKeepalived } from './keepalived-file.ts';
import { type Examined, error, type Finding, type Subject, warning } from './subject.ts';

const meanings: Readonly<Record<string, string>> = {
  MemoryPressure: 'is short of memory: pods are evicted',
  DiskPressure: 'is short of disk space: pods are evicted, and images deleted',
  PIDPressure: 'has too many processes',
  NetworkUnavailable: 'has no pod network',
};

export const nodeState: Subject = {
  means: 'The node runs no new pods, or evicts those that it has.',
  see: 'kubectl describe node NAME',
  judge: ({ facts, cluster, hosts }) =>
    facts.nodes.flatMap(({ name, cordoned, pressures, internalAddress }): readonly Finding[] => [
      ...pressureProblems([{ name, pressures }]),
      ...(cordoned
        ? [warning(name, 'the node is cordoned: it gets no new pods', `if its maintenance is over: kubectl uncordon ${name}`)]
        : []),
      ...(internalAddress === cluster.endpoint.address &&
      cluster.hosts.length > 1 &&
      cluster.scheme.address.kind !== 'every-node' &&
      (moves(hosts, internalAddress) || !cluster.hosts.some((host) => host.internalAddress === internalAddress))
        ? [
            error(
              name,
              `the node is known by the endpoint's address ${internalAddress}, which may move to another host`,
              'add --node-ip=ADDRESS to KUBELET_KUBEADM_ARGS in /var/lib/kubelet/kubeadm-flags.env; systemctl restart kubelet',
            ),
          ]
        : []),
    ]),
};

/** Also for status. */
export function pressureProblems(nodes: readonly Pick<NodeDetail, 'name' | 'pressures'>[]): readonly Finding[] {
  return nodes.flatMap(({ name, pressures }) =>
    pressures.map((pressure) =>
      error(
        name,
        `the node ${meanings[pressure] ?? `reports ${pressure}`}`,
        `kubectl describe node ${name}; df -h and free -m on that host`,
      ),
    ),
  );
}

/** Whether a keepalived that was set up by hand moves the address between hosts. */
function moves(hosts: Examined['hosts'], address: string | undefined): boolean {
  return hosts
    .filter(byHand)
    .some(({ text }) => parseKeepalived(text('keepalived')).instances.some(({ addresses }) => addresses.some((each) => each === address)));
}
