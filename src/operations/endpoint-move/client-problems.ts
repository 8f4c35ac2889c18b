/** Checks before a move begins which clients on the nodes would not follow it, or would notice it. */

import type { EndpointMove } from '../../components/endpoint-move/endpoint-move.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { hostsFile } from '../../components/host/hosts-file.ts';
import { lines, readSections, sections } from '../../components/host/sections.ts';
import { apiFunction, jsonLines } from '../../components/kubeadm/api-curl.ts';
import { completedMaster } from '../../components/kubeadm/joining.ts';
import type { ConfigMap, EndpointSlice } from '../../model/api-objects.ts';
import type { Problem } from '../../model/check.ts';
import { type Cluster, masters, nodes } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { listed } from '../../model/text.ts';

export async function clientProblems(cluster: Cluster, move: EndpointMove, read: ReadFact): Promise<readonly Problem[]> {
  const members = cluster.hosts.filter(({ name }) => move.members.includes(name));
  const workers = members.filter((host) => host.roles.includes('worker') && !masters(cluster).includes(host));
  const found = await Promise.all([
    ...members.filter(({ adopted }) => adopted).map((host) => nameProblems(cluster, host, read)),
    ...members.filter((host) => host.adopted && nodes(cluster).includes(host)).map((host) => credentialProblems(host, read)),
    ...workers.map((host) => kubeletProblems(move, host, read)),
    recordProblems(cluster, move, read),
    move.servers.from === move.servers.to ? [] : restartWarnings(cluster, workers, read),
  ]);
  return found.flat();
}

/** The first line in /etc/hosts applies, and trivet's block is the last. */
async function nameProblems({ endpoint: { domain, address } }: Cluster, host: Host, read: ReadFact): Promise<readonly Problem[]> {
  const line = (await read(host, hostsFile)).find((entry) => !entry.ours && entry.address !== address && entry.names.includes(domain));
  if (line === undefined) return [];
  return [
    {
      severity: 'error',
      check: 'endpoint-domain',
      host: host.name,
      message: `your line in /etc/hosts leads ${domain} to ${line.address}, so its clients would never use ${address}`,
      remedy: 'give the new endpoint its own name, and leave that line: spec.controlPlaneEndpoint.domain: apiserver.cluster.local',
    },
  ];
}

async function kubeletProblems({ servers }: EndpointMove, host: Host, read: ReadFact): Promise<readonly Problem[]> {
  const { kubeletServer } = await read(host, clusterTraces);
  const known = [servers.from, servers.to].map((server) => `https://${server}`);
  if (kubeletServer === undefined || known.includes(kubeletServer)) return [];
  return [
    {
      severity: 'error',
      check: 'kubelet-server',
      host: host.name,
      message: `its kubelet uses ${kubeletServer}, not the endpoint https://${servers.from}, and would not move`,
      remedy: `on that host: sed -i 's|server: .*|server: https://${servers.from}|' /etc/kubernetes/kubelet.conf; systemctl restart kubelet`,
    },
  ];
}

const kubeletConf = '/etc/kubernetes/kubelet.conf';
const kubeletPem = '/var/lib/kubelet/pki/kubelet-client-current.pem';

/** The move probes each endpoint with the kubelet's rotating certificate. That proves nothing for a kubelet with other credentials. */
async function credentialProblems(host: Host, read: ReadFact): Promise<readonly Problem[]> {
  const other = await read(host, otherCredentials);
  if (other === undefined) return [];
  return [
    {
      severity: 'error',
      check: 'kubelet-credentials',
      host: host.name,
      message: `its kubelet authenticates with ${other}, and the move needs kubeadm's rotating certificate`,
      remedy: `if ${kubeletPem} exists, name it as client-certificate and client-key in ${kubeletConf}, delete the other credentials there, and restart the kubelet; otherwise join the host again: trivet replace HOST`,
    },
  ];
}

/** Describes them; undefined: the kubelet uses kubeadm's certificate. Reads no secret values. */
const otherCredentials: Fact<string | undefined> = {
  name: 'kubelet-credentials',
  argv: sections({
    keys: `grep -oE '^ *[a-zA-Z-]+:' ${kubeletConf}`,
    certificate: `sed -n 's/^ *client-certificate: *//p' ${kubeletConf}`,
    present: `ls -L ${kubeletPem}`,
  }),
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    const has = (key: string) => lines(section('keys')).includes(`${key}:`);
    const certificate = lines(section('certificate'))[0]?.replaceAll(/["']/g, '');
    if (has('exec') || has('auth-provider')) return 'a credential plugin';
    if (has('client-certificate-data')) return `a certificate that is embedded in ${kubeletConf}`;
    if (certificate === undefined) return has('token') || has('tokenFile') ? 'a token' : 'unknown credentials';
    if (certificate !== kubeletPem) return `the certificate ${certificate}`;
    return section('present') === '' ? 'a certificate whose file is missing' : undefined;
  },
};

/** In a cluster whose endpoint was changed by hand, kube-proxy often uses the former one: it would restart without an API. */
async function recordProblems(cluster: Cluster, { servers }: EndpointMove, read: ReadFact): Promise<readonly Problem[]> {
  const master = await completedMaster(cluster, read);
  const found = master === undefined ? {} : await read(master, recordedServers);
  const urls = [servers.from, servers.to].map((server) => `https://${server}`);
  const differs = (server: string | undefined) => server !== undefined && !urls.includes(server);
  const edit = (namespace: string, map: string) =>
    `kubectl -n ${namespace} get configmap ${map} -o yaml | sed 's|server: .*|server: https://${servers.from}|' | kubectl replace -f -`;
  const proxy: Problem = {
    severity: 'error',
    check: 'kube-proxy-server',
    message: `kube-proxy uses ${found['kube-proxy']}, not the endpoint https://${servers.from}, and would not move`,
    remedy: `${edit('kube-system', 'kube-proxy')}; kubectl -n kube-system rollout restart daemonset kube-proxy`,
  };
  const info: Problem = {
    severity: 'warning',
    check: 'cluster-info-server',
    message: `hosts that join by kubeadm are sent to ${found['cluster-info']}, and will be after the move`,
    remedy: edit('kube-public', 'cluster-info'),
  };
  return [...(differs(found['kube-proxy']) ? [proxy] : []), ...(differs(found['cluster-info']) ? [info] : [])];
}

/** By the name of the ConfigMap. Without a list there is none, as where the pod network replaces kube-proxy. */
const recordedServers: Fact<Readonly<Partial<Record<string, string>>>> = {
  name: 'recorded-servers',
  argv: [
    'sh',
    '-c',
    `${apiFunction}
api '/api/v1/namespaces/kube-system/configmaps?fieldSelector=metadata.name%3Dkube-proxy' '/api/v1/namespaces/kube-public/configmaps?fieldSelector=metadata.name%3Dcluster-info'`,
    'recorded-servers',
  ],
  parse: ({ stdout }) => {
    const lists: readonly { items?: readonly ConfigMap[] }[] = jsonLines(stdout).map((list) => Object(list));
    return Object.fromEntries(
      lists
        .flatMap(({ items }) => items ?? [])
        .map(({ metadata, data = {} }) => [
          metadata.name,
          /server: *"?([^"\s]+)/.exec(data['kubeconfig.conf'] ?? data.kubeconfig ?? '')?.[1],
        ]),
    );
  },
};

/** A kubelet that has just started reports pods with a readiness probe as not ready, for 0.3 to 1.1 s. Other replicas serve meanwhile. */
async function restartWarnings(cluster: Cluster, workers: readonly Host[], read: ReadFact): Promise<readonly Problem[]> {
  const master = await completedMaster(cluster, read);
  const only = master === undefined ? new Map() : await read(master, servicesOnOneNode);
  return workers.flatMap(({ name }): readonly Problem[] => {
    const services: readonly string[] = only.get(name) ?? [];
    if (services.length === 0) return [];
    const message = `its kubelet restarts, and all ready pods of ${listed(services, 3)} are there: new connections to them may be refused for a second. Replicas on two nodes avoid that`;
    return [{ severity: 'warning', check: 'single-replicas', host: name, message, remedy: 'kubectl scale' }];
  });
}

/** By node: the Services, as NAMESPACE/NAME, whose ready endpoints are all there. */
const servicesOnOneNode: Fact<ReadonlyMap<string, readonly string[]>> = {
  name: 'services-on-one-node',
  argv: ['sh', '-c', `${apiFunction}\napi /apis/discovery.k8s.io/v1/endpointslices`, 'services-on-one-node'],
  parse: ({ stdout }) => {
    const lists: readonly { items?: readonly EndpointSlice[] }[] = jsonLines(stdout).map((list) => Object(list));
    const nodesOf = new Map<string, Set<string>>();
    for (const { metadata, endpoints } of lists.flatMap(({ items }) => items ?? [])) {
      const service = metadata.labels?.['kubernetes.io/service-name'];
      const ready = (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
      if (service === undefined || ready.length === 0) continue;
      const name = `${metadata.namespace}/${service}`;
      nodesOf.set(name, new Set([...(nodesOf.get(name) ?? []), ...ready.map(({ nodeName = '' }) => nodeName)]));
    }
    const byNode = new Map<string, string[]>();
    for (const [service, [node = '', ...others]] of nodesOf) {
      if (others.length === 0) byNode.set(node, [...(byNode.get(node) ?? []), service]);
    }
    return byNode;
  },
};
