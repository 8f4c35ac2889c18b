/** Check: quotes the parts of Kubernetes that keep crashing, in place of their symptoms. */

import { shellProgram } from '../components/shell-program.ts';
import type { Check, CheckInput, Problem } from '../model/check.ts';
import { type Cluster, nodes } from '../model/cluster.ts';
import type { Fact } from '../model/fact.ts';
import { unlessUnreadable } from '../model/failure.ts';
import { fieldsOf, parseJson } from '../model/json.ts';
import { type ClusterFacts, clusterFacts } from './cluster-facts.ts';

const check = 'crashes';

export const crashes: Check = { name: check, run: async (input) => crashProblems(input, (await clusterFacts(input)).members) };

export async function crashProblems({ cluster, hosts, read }: CheckInput, members: ClusterFacts['members']): Promise<readonly Problem[]> {
  const hasQuorum = members.filter(({ healthy }) => healthy).length * 2 > cluster.etcd.members(cluster);
  const each = nodes({ ...cluster, hosts }).map(async (host) =>
    ((await unlessUnreadable(read(host, lastWords(cluster)))) ?? []).map(([name, words]) =>
      crashProblem(host.name, name, words, hasQuorum),
    ),
  );
  return (await Promise.all(each)).flat();
}

/** Pairs of a container's name and its reason. One that has ended without a complaint is left out. */
function lastWords({ kubernetes }: Cluster): Fact<readonly (readonly [string, string])[]> {
  const logs = String(kubernetes.kubeadm.kubelet.podLogsDir ?? '/var/log/pods');
  return {
    name: 'last-words',
    argv: ['sh', '-c', shellProgram('health/crashes.sh', { logs }), 'last-words'],
    parse: ({ stdout }) => Array.from(stdout.matchAll(/^== (\S+)\n(?!== )(.+)/gm), ([, name = '', line = '']) => [name, reasonIn(line)]),
  };
}

export function reasonIn(line: string): string {
  const { msg, error } = fieldsOf(parseJson(line));
  const text = msg
    ? [msg, error ?? []].flat().join(': ')
    : (/ err="((?:\\.|[^"\\])*)"/.exec(line)?.[1] ?? line.replace(/^F\d{4} [^\]]*\] /, ''));
  return text.replace(/\p{Cc}/gu, ' ').slice(0, 300);
}

/** Only etcd and the apiserver are errors: the cluster serves without the other containers of a host. */
function crashProblem(host: string, source: string, words: string, hasQuorum: boolean): Problem {
  const [name = '', ending] = source.split('.');
  const message = ending ? `the kubelet cannot read a manifest: ${words}` : `${name} keeps crashing: ${words}`;
  const log = `on that host: ${ending ? `correct /etc/kubernetes/manifests/${source}` : `tail -n 50 /var/log/pods/kube-system_*/${name}/*.log`}`;
  const isOf = (other: Problem, ...checks: string[]) => other.host === host && checks.includes(other.check);
  if (name !== 'etcd' && name !== 'kube-apiserver') {
    const explains = (other: Problem) => isOf(other, 'controllers') && other.message.startsWith(name);
    return { severity: 'warning', check, host, message, remedy: log, explains };
  }
  const explains = (other: Problem) =>
    isOf(other, 'apiservers', 'controllers') ||
    // The kubelet of a control-plane node uses the apiserver beside it.
    (isOf(other, 'nodes') && other.message.includes('NotReady')) ||
    (isOf(other, check) && /^kube-/.test(other.message) && other.message !== message) ||
    (isOf(other, 'kernel-state') && other.message.includes('kube-proxy')) ||
    (name === 'etcd' && other.message === `etcd member ${host} does not answer`);
  return { severity: 'error', check, host, message, remedy: (name === 'etcd' && etcdRemedy(host, words, hasQuorum)) || log, explains };
}

function etcdRemedy(host: string, words: string, hasQuorum: boolean): string | undefined {
  if (/no space left/.test(words)) return 'free space on its disk; on that host: df -h /var/lib/etcd';
  if (/permission denied|read-only file|input\/output error/.test(words))
    return 'repair its disk; on that host: dmesg; ls -l /var/lib/etcd';
  if (!/\b(pages?|crc|corrupt\w*|checksum|invalid database|freelist|freepages|walpb|tocommit)\b/i.test(words)) return undefined;
  return hasQuorum
    ? `its data are damaged, and the other members have them all; unless it repairs itself within two minutes: trivet replace ${host}`
    : 'its data are damaged, and etcd has no quorum: start the other members; if they are damaged too: trivet restore --dry-run';
}
