/** Subjects: DNS, kube-proxy and aggregated APIs run, and bootstrap tokens expire. */

import { error, type Subject, warning } from './subject.ts';

export const addons: Subject = {
  means: 'Pods cannot resolve names or reach Services, at least on some nodes.',
  see: 'kubectl -n kube-system get pods -o wide',
  judge: ({ objects: { workloads }, facts }) => {
    const ready = facts.nodes.filter((node) => node.ready).length;
    return workloads.flatMap(({ name, wanted, available }) => {
      const remedy = `kubectl -n kube-system describe pods | grep -A5 Events; kubectl -n kube-system logs -l k8s-app=${name === 'coredns' ? 'kube-dns' : name}`;
      if (name === 'coredns' && wanted === 0)
        return [error(undefined, 'DNS is scaled to 0 replicas', 'kubectl -n kube-system scale deployment coredns --replicas=2')];
      if (name === 'coredns' && available === 0)
        return [error(undefined, `no replica of DNS (coredns) is available, of ${wanted}`, remedy)];
      // The pods of nodes that are not ready are reported with them.
      if (name === 'kube-proxy' && available < Math.min(wanted, ready))
        return [error(undefined, `kube-proxy runs on ${available} of ${wanted} nodes`, remedy)];
      return [];
    });
  },
};

export const aggregatedApis: Subject = {
  means: 'Its requests fail, and every deleted namespace stays Terminating.',
  see: 'kubectl get apiservices',
  judge: ({ objects: { deadApis } }) =>
    deadApis.map(({ name, why }) =>
      warning(
        undefined,
        `the API ${name} is unavailable (${why})`,
        `repair the pods of its Service; if its program is gone for good: kubectl delete apiservice ${name}`,
      ),
    ),
};

export const joinTokens: Subject = {
  means: 'Clients with such a token can add nodes to the cluster indefinitely.',
  see: 'kubeadm token list',
  judge: ({ objects: { eternalTokens } }) =>
    eternalTokens === 0
      ? []
      : [
          warning(
            undefined,
            `${eternalTokens === 1 ? 'a bootstrap token never expires' : `${eternalTokens} bootstrap tokens never expire`}`,
            'kubeadm token list; kubeadm token delete ID: kubeadm token create makes one for a day when it is needed',
          ),
        ],
};
