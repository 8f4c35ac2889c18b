/** Phase: pins the cluster's id, which is the hash of its first CA, and adds the hashes of later ones. */

import { isAdopted, masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import { authorityHashes, clusterIdPath } from '../host/cluster-traces.ts';
import { fileStep } from '../steps.ts';

export const clusterId: Phase = {
  name: 'cluster-id',
  summary: 'give the cluster an id that outlasts its CA',
  usualSeconds: 1,
  hosts: (cluster) => (isAdopted(cluster) && (cluster.security ?? 'none') === 'none' ? [] : nodes(cluster)),
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const lists = await Promise.all(reachableHosts(cluster, masters(cluster)).map((master) => read(master, authorityHashes)));
    // A host that has just joined knows only the present CA.
    const all = new Set(lists.toSorted((one, other) => other.length - one.length).flat());
    return [fileStep(host, 'cluster-id/file', clusterIdPath, [...all].map((one) => `${one}\n`).join(''), { mode: 0o600 })];
  },
};
