/** kubeadm's addons in the cluster: CoreDNS, by its Deployment or trivet's DaemonSet, and kube-proxy. */

import type { Fact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Json, JsonObject } from '../../model/json.ts';
import { podCounts } from '../../model/readiness.ts';
import { lastLine } from '../../model/text.ts';
import { apiFunction, jsonLines } from '../kubeadm/api-curl.ts';

export interface AddonWorkload {
  readonly spec: JsonObject;
  readonly annotations: Readonly<Record<string, string>>;
  /** Available pods. */
  readonly available: number;
}

/** undefined: there is none. Users may replace kubeadm's addons. */
export interface AddonWorkloads {
  readonly dnsDeployment: AddonWorkload | undefined;
  readonly dnsDaemonSet: AddonWorkload | undefined;
  readonly kubeProxy: AddonWorkload | undefined;
}

/** Read on a complete control-plane node. Several tries: while others join, etcd changes its members and may fail a request. */
export const addonWorkloads: Fact<AddonWorkloads> = {
  name: 'addon-workloads',
  lasting: true,
  argv: [
    'sh',
    '-c',
    `${apiFunction}
for i in 1 2 3 4 5; do
  # A try that fails halfway has printed a part.
  all=$(api ${['deployments', 'daemonsets'].map((kind) => `/apis/apps/v1/namespaces/kube-system/${kind}`).join(' ')}) && printf '%s\\n' "$all" && exit 0
  sleep 1
done; exit 1`,
  ],
  timeoutSeconds: 60,
  parse: ({ code, stdout, stderr }) => {
    if (code !== 0) {
      throw new Failure('KUBERNETES_UNREACHABLE', `cannot read CoreDNS and kube-proxy: ${lastLine(stderr)}`, {
        remedy: 'on that host: kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get deployments,daemonsets',
      });
    }
    return parseWorkloads(stdout);
  },
};

/** `stdout`: lists of Deployments and DaemonSets, each on a line. */
export function parseWorkloads(stdout: string): AddonWorkloads {
  const lists: readonly WorkloadList[] = jsonLines(stdout).map((list) => Object(list));
  const find = (kind: string, name: string): AddonWorkload | undefined => {
    const list = lists.find((candidate) => candidate.kind === `${kind}List`);
    const object = list?.items?.find((candidate) => candidate.metadata?.name === name);
    if (object?.spec === undefined) return undefined;
    return {
      spec: object.spec,
      annotations: object.metadata?.annotations ?? {},
      available: podCounts(object).available,
    };
  };
  return {
    dnsDeployment: find('Deployment', 'coredns'),
    dnsDaemonSet: find('DaemonSet', 'coredns'),
    kubeProxy: find('DaemonSet', 'kube-proxy'),
  };
}

interface Workload {
  readonly metadata?: { readonly name?: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec?: { readonly [key: string]: Json };
}

interface WorkloadList {
  readonly kind?: string;
  readonly items?: readonly Workload[];
}
