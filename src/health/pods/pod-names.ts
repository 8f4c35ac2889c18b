/** What the answers of the cluster's DNS to a pod mean. */

import { apiList } from '../../components/kubeadm/api-list.ts';
import type { CheckInput, Fix, Problem } from '../../model/check.ts';
import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { valueOrReason } from '../cluster-facts.ts';
import type { Answer } from './name-answers.ts';

export const dnsLogs = 'kubectl -n kube-system logs -l k8s-app=kube-dns --prefix --tail 5';
const common = { severity: 'error', check: 'pod-names' } as const;

/** `answers`: to a pod on this host. It asks for the root only if the host's own name servers answer. */
export async function nameProblems(host: Host, answers: readonly Answer[], input: CheckInput): Promise<readonly Problem[]> {
  const own = answers.find(({ name }) => name !== '');
  if (own?.outcome === 'silent') {
    const message = `its pods reach the DNS by TCP, but get no answer by UDP (${own.server}, port 53)`;
    return [{ ...common, host: host.name, message, remedy: 'admit UDP port 53 for pods in the firewalls; on that host: nft list ruleset' }];
  }
  if (own !== undefined && own.outcome !== 'found') {
    const remedy = `correct the kubernetes plugin in its Corefile: kubectl -n kube-system edit configmap coredns; ${dnsLogs}`;
    return [{ ...common, message: `the cluster's DNS does not resolve ${own.name}`, remedy }];
  }
  const [master] = masters({ ...input.cluster, hosts: input.hosts });
  if (master === undefined || !answers.some(({ outcome }) => outcome === 'failed' || outcome === 'silent')) return [];
  const path = '/api/v1/namespaces/kube-system/configmaps?fieldSelector=metadata.name%3Dcoredns';
  const found = await valueOrReason(input.read(master, apiList<{ data?: { Corefile?: string } }>(path)));
  const corefile = (typeof found === 'object' && found.kind === 'listed' && found.items[0]?.data?.Corefile) || '';
  const [, servers] = /^\s*forward \. +([^{\n]*)/m.exec(corefile) ?? [];
  // Its owner wants no other names.
  if (servers === undefined) return [];
  const message = `pods do not resolve what hosts resolve: the cluster's DNS gets no answer from ${servers.trim()}`;
  if (!servers.includes('resolv.conf')) return [{ ...common, message, remedy: 'kubectl -n kube-system edit configmap coredns' }];
  const remedy = `its pods read resolv.conf only when they start; trivet doctor --fix restarts them in turn. If that does not help: ${dnsLogs}`;
  return [{ ...common, host: master.name, message, remedy, fix: restartDns(Date.now()) }];
}

function restartDns(now: number): Fix {
  const script = `k() { kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system "$@"; }
target=$(k get deployments,daemonsets -l k8s-app=kube-dns -o name | head -n 1)
`;
  const patch = JSON.stringify({ spec: { template: { metadata: { annotations: { 'trivet.dev/restarted': `at ${now}` } } } } });
  return {
    id: 'fix/restart-dns',
    title: 'restart the pods of the DNS, one after another',
    action: {
      kind: 'command',
      argv: ['sh', '-c', `${script}k patch "$target" -p "$1" && k rollout status "$target" --timeout 170s`, 'restart-dns', patch],
      check: ['sh', '-c', `${script}k get "$target" -o yaml | grep -qF "$1"`, 'restart-dns', `at ${now}`],
      timeoutSeconds: 180,
    },
  };
}
