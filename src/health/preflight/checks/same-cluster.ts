/** Preflight check: hosts of this cluster have the same CA. */

import { hashesOf, isSameCluster } from '../../../components/host/cluster-traces.ts';
import type { Judge } from '../../../model/check.ts';
import { belongs, isMaster, type Survey, type SurveyedHost } from '../survey.ts';

type Traced = Pick<SurveyedHost, 'host' | 'traces'>;

export const sameCluster: Judge<Pick<Survey, 'cluster'> & { readonly hosts: readonly Traced[] }> = ({ cluster, hosts }) => {
  const members = hosts.filter(({ traces }) => belongs(cluster, traces) && traces?.caSha256 !== undefined);
  const reference = commonest(members);
  if (reference === undefined) return [];
  const like = [reference, ...members.filter(({ host, traces }) => isMaster(host) && isSameCluster(traces, reference.traces))];
  return members
    .filter(({ traces }) => !like.some((one) => isSameCluster(traces, one.traces)))
    .map(({ host, traces }) => ({
      severity: 'error',
      host: host.name,
      check: 'foreign-cluster',
      message: `its cluster CA (${short(hashesOf(traces).at(-1))}) differs from that of ${reference.host.name} (${short(hashesOf(reference.traces).at(-1))}): there are two clusters named ${cluster.name}`,
      remedy: `list the hosts of only one of them in the cluster file; ${damagedAuthority}`,
      code: 'FOREIGN_CLUSTER',
    }));
};

export const damagedAuthority = 'if only its /etc/kubernetes/pki/ca.crt is damaged or outdated, copy that file from a control-plane node';

/** A host with the CA of most control-plane nodes; the first in the file if there is a tie. */
function commonest(members: readonly Traced[]): Traced | undefined {
  const votes = (member: Traced) =>
    members.filter(({ host, traces }) => isMaster(host) && hashesOf(traces).at(-1) === hashesOf(member.traces).at(-1)).length;
  return members.reduce<Traced | undefined>(
    (best, member) => (best === undefined || votes(member) > votes(best) ? member : best),
    undefined,
  );
}

function short(digest: string | undefined): string {
  return `sha256:${digest?.slice(0, 12)}`;
}
