/** Phases: set up an external etcd before the control plane; with stacked etcd, only the watchers. */

import type { EtcdPart } from '../../model/etcd-topology.ts';
import type { Phase } from '../../model/phase.ts';

function part(name: EtcdPart, about: Pick<Phase, 'summary' | 'usualSeconds'>): Phase {
  return {
    name: `etcd-${name}`,
    ...about,
    hosts: (cluster) => cluster.etcd.hosts(cluster, name),
    plan: (input) => input.cluster.etcd.plan({ ...input, part: name }),
  };
}

export const etcdAuthority = part('authority', { summary: 'external etcd: user and CA', usualSeconds: 3 });

export const etcdCertificates = part('certificates', {
  summary: 'external etcd: issue the certificates of every member',
  usualSeconds: 5,
});

/** For a rolling stage: restarting two members together could lose the quorum. */
export const etcdMembers = part('members', { summary: 'external etcd: run the members', usualSeconds: 5 });

export const etcdAccess = part('access', {
  summary: 'watch and check the connections to etcd',
  usualSeconds: 3,
});
