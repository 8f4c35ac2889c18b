/** Objects of the API that say how the cluster is configured. Read on a control-plane node whose apiserver serves. */

import { parse } from 'yaml';
import { jsonLines, ownApiCurl, ownApiserver } from '../../components/kubeadm/api-curl.ts';
import { type AddonWorkloads, parseWorkloads } from '../../components/kubeadm-addons/addon-workloads.ts';
import type { Fact } from '../../model/fact.ts';
import { fieldsOf, type JsonObject, recordsOf, textOf } from '../../model/json.ts';
import { podCounts, whyUnready } from '../../model/readiness.ts';

export interface Workload {
  readonly name: string;
  readonly wanted: number;
  readonly available: number;
}

/** A value is undefined if its object cannot be read. */
export interface ClusterObjects {
  /** controlPlaneEndpoint of kubeadm's ClusterConfiguration; '' if the cluster was created without one. */
  readonly controlPlaneEndpoint: string | undefined;
  readonly podSubnet: string | undefined;
  readonly serviceSubnet: string | undefined;
  /** The server in kube-public/cluster-info, which joining hosts use. */
  readonly clusterInfoServer: string | undefined;
  readonly kubeProxyServer: string | undefined;
  readonly corefile: string | undefined;
  /** Users edit it by hand, so it may be anything. */
  readonly kubeProxyConfig: JsonObject | undefined;
  readonly addons: AddonWorkloads;
  /** Deployments and DaemonSets in kube-system. */
  readonly workloads: readonly Workload[];
  /** Aggregated APIs that are unavailable. */
  readonly deadApis: readonly { readonly name: string; readonly why: string }[];
  /** Bootstrap tokens that never expire. */
  readonly eternalTokens: number;
}

const paths = [
  'api/v1/namespaces/kube-public/configmaps/cluster-info',
  ...['kubeadm-config', 'kube-proxy', 'coredns'].map((name) => `api/v1/namespaces/kube-system/configmaps/${name}`),
  'apis/apps/v1/namespaces/kube-system/deployments',
  'apis/apps/v1/namespaces/kube-system/daemonsets',
  'apis/apiregistration.k8s.io/v1/apiservices',
];

/** `address`: of the apiserver on this host. Of the tokens, only the names of their keys leave the host. */
export function clusterObjects(address: string): Fact<ClusterObjects> {
  const tokens = 'api/v1/namespaces/kube-system/secrets?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken';
  return {
    name: `cluster-objects ${address}`,
    argv: [
      'sh',
      '-c',
      `${ownApiCurl} -w '\\n' ${paths.map((path) => `${ownApiserver}/${path}`).join(' ')}
${ownApiCurl} "${ownApiserver}/${tokens}" | grep -oE '"(token-id|expiration)":' | sort | uniq -c`,
      'cluster-objects',
      address,
    ],
    parse: ({ stdout }) => parseObjects(stdout),
  };
}

export function parseObjects(stdout: string): ClusterObjects {
  const objects = jsonLines(stdout).map(fieldsOf);
  const data = (name: string) => fieldsOf(objects.find(({ metadata }) => fieldsOf(metadata).name === name)?.data);
  const configuration = fieldsOf(yaml(data('kubeadm-config').ClusterConfiguration));
  const networking = fieldsOf(configuration.networking);
  const proxy = yaml(data('kube-proxy')['config.conf']);
  const known = data('kubeadm-config').ClusterConfiguration !== undefined;
  const count = (key: string) => Number(new RegExp(`(\\d+) "${key}":`).exec(stdout)?.[1] ?? 0);
  return {
    controlPlaneEndpoint: known ? (textOf(configuration.controlPlaneEndpoint) ?? '') : undefined,
    podSubnet: textOf(networking.podSubnet),
    serviceSubnet: textOf(networking.serviceSubnet),
    clusterInfoServer: serverIn(data('cluster-info').kubeconfig),
    kubeProxyServer: serverIn(data('kube-proxy')['kubeconfig.conf']),
    corefile: textOf(data('coredns').Corefile),
    kubeProxyConfig: proxy === undefined || proxy === null ? undefined : Object(proxy),
    addons: parseWorkloads(stdout),
    workloads: objects.flatMap(({ kind, items }) =>
      (kind === 'DeploymentList' || kind === 'DaemonSetList') && Array.isArray(items) ? items.map(workload) : [],
    ),
    deadApis: recordsOf(objects.find(({ kind }) => kind === 'APIServiceList')?.items).flatMap((api) => {
      const why = whyUnready(api);
      return why === undefined ? [] : { name: String(fieldsOf(api.metadata).name), why };
    }),
    eternalTokens: Math.max(0, count('token-id') - count('expiration')),
  };
}

function workload(item: unknown): Workload {
  return { name: String(fieldsOf(fieldsOf(item).metadata).name), ...podCounts(item) };
}

function serverIn(kubeconfig: unknown): string | undefined {
  return /server:\s*(\S+)/.exec(textOf(kubeconfig) ?? '')?.[1];
}

function yaml(value: unknown): unknown {
  try {
    return parse(textOf(value) ?? '');
  } catch {
    return undefined;
  }
}
