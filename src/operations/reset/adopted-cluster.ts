/** What must happen before trivet leaves a cluster that existed before it. */

import { securityIn } from '../../components/kubeadm/security/level.ts';
import { type Cluster, isAdopted } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';

/**
 * An adopted cluster goes on without trivet. Throws UNSAFE_REMOVAL if it would lose members of etcd, or its endpoint, on the way. `moving`: the
 * former endpoint still serves, and clients may use it. `manifests`: of its apiservers.
 */
export function refuseAdopted(
  cluster: Cluster,
  { moving, manifests = '' }: { readonly moving: boolean; readonly manifests?: string },
): void {
  if (!isAdopted(cluster)) {
    refuseByHand(cluster);
    return;
  }
  const own = cluster.hosts.filter((host) => !host.adopted).map(({ name }) => name);
  const reasons = [
    ...(own.length === 0 ? [] : [`${own.join(', ')} joined by trivet: first trivet remove ${own.join(' ')}`]),
    ...(cluster.scheme.balancer === 'user'
      ? []
      : ['its clients use the endpoint that trivet keeps: first trivet endpoint move --to external']),
    ...(securityIn(manifests).level === 'none'
      ? []
      : ["trivet renews its kubelets' certificates: first set spec.security to none, and run trivet up"]),
    ...(/\/etc\/kubernetes\/files\/[0-9a-f]{12}\//.test(manifests)
      ? [
          'its apiservers mount files of trivet: first remove spec.oidc, mount copies of your own in place of spec.kubernetes.files, and run trivet up',
        ]
      : []),
    ...(moving && cluster.scheme.balancer === 'user' ? ['its former endpoint still serves: first trivet endpoint retire'] : []),
  ];
  if (reasons.length === 0) return;
  throw new Failure('UNSAFE_REMOVAL', `the cluster ${cluster.name} existed before trivet, and would not survive this`, {
    findings: reasons,
    remedy: 'then run trivet reset again; to delete the cluster itself, run kubeadm reset on its hosts',
  });
}

/** trivet would leave their kubelets running, without a cluster. */
function refuseByHand({ name, hosts }: Cluster): void {
  const byHand = hosts.filter(({ adopted }) => adopted).map((host) => host.name);
  if (byHand.length === 0) return;
  throw new Failure('UNSAFE_REMOVAL', `${byHand.join(', ')} joined the cluster ${name} by hand, and must leave it first`, {
    remedy: `trivet remove ${byHand.join(' ')}, which runs kubeadm reset there; then trivet reset`,
  });
}
