/** Subject: kubeconfigs, cluster-info, kube-proxy and kubeadm agree on the endpoint. */

import { masters } from '../../model/cluster.ts';
import { type Examined, type ExaminedHost, type Finding, type Subject, warning } from './subject.ts';

export const endpointAgreement: Subject = {
  means: 'Some clients do not use the highly available endpoint: they lose the API with one host.',
  see: 'grep server: /etc/kubernetes/*.conf; kubectl -n kube-public get configmap cluster-info -o yaml',
  reads: { servers: "grep -Hs '^ *server:' /etc/kubernetes/*.conf" },
  judge: (examined) => [...singleHost(examined), ...objects(examined), ...examined.hosts.flatMap((host) => files(host, examined))],
};

function singleHost({ cluster, objects: { controlPlaneEndpoint } }: Examined): readonly Finding[] {
  const control = masters(cluster);
  const only = control.find(({ internalAddress, address }) => [internalAddress, address].includes(cluster.endpoint.address));
  const add = 'choose an address that no single host has, and move the clients to it';
  return [
    ...(only !== undefined && control.length > 1
      ? [warning(undefined, `the endpoint is the address of ${only.name}: the cluster loses its API with that host`, add)]
      : []),
    ...(controlPlaneEndpoint === ''
      ? [
          warning(
            undefined,
            'the cluster was created without a controlPlaneEndpoint: no control-plane node can join',
            'set it in the ConfigMap kubeadm-config of kube-system',
          ),
        ]
      : []),
  ];
}

function objects({ cluster, objects: found }: Examined): readonly Finding[] {
  const places = [
    {
      what: 'the ConfigMap cluster-info in kube-public, which joining hosts read,',
      server: found.clusterInfoServer,
      edit: 'kubectl -n kube-public edit configmap cluster-info',
    },
    {
      what: 'the ConfigMap kube-proxy in kube-system',
      server: found.kubeProxyServer,
      edit: 'kubectl -n kube-system edit configmap kube-proxy; kubectl -n kube-system rollout restart daemonset kube-proxy',
    },
    {
      what: 'the ConfigMap kubeadm-config in kube-system',
      server: found.controlPlaneEndpoint ? `https://${found.controlPlaneEndpoint}` : undefined,
      edit: 'kubectl -n kube-system edit configmap kubeadm-config',
    },
  ];
  return places
    .filter(({ server }) => server !== undefined && !isEndpoint(server, cluster))
    .map(({ what, server, edit }) => warning(undefined, `${what} names ${server}, not the endpoint ${urlOf(cluster)}`, edit));
}

function files({ host, isMaster, lines }: ExaminedHost, { cluster }: Examined): readonly Finding[] {
  return lines('servers').flatMap((line) => {
    const [, path = '', server = ''] = /^(\S+?):\s*server:\s*"?([^"\s]+)/.exec(line) ?? [];
    const hostname = URL.parse(server)?.hostname ?? '';
    const own = [host.name, host.internalAddress, host.address, '127.0.0.1', 'localhost'];
    if (server === '' || isEndpoint(server, cluster) || (isMaster && own.includes(hostname))) return [];
    const other = masters(cluster).find(({ name, internalAddress, address }) => [name, internalAddress, address].includes(hostname));
    const where = other === undefined ? 'neither the endpoint nor a host of this cluster' : `${other.name} alone`;
    const restart = path.endsWith('kubelet.conf') ? '; systemctl restart kubelet' : '';
    return [warning(host.name, `${path} uses ${server}: ${where}`, `sed -i 's|server: .*|server: ${urlOf(cluster)}|' ${path}${restart}`)];
  });
}

function isEndpoint(server: string, { endpoint }: Examined['cluster']): boolean {
  if (!URL.canParse(server)) return false;
  const { hostname, port } = new URL(server);
  return [endpoint.domain, endpoint.address].includes(hostname) && Number(port || 443) === endpoint.port;
}

function urlOf({ endpoint }: Examined['cluster']): string {
  return `https://${endpoint.domain}:${endpoint.port}`;
}
