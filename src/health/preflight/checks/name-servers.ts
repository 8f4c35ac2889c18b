/** Preflight check: DNS can start: CoreDNS forwards to the name servers of its host. */

import { isOwnServer } from '../../../components/host/name-servers.ts';
import { dnsHosts } from '../../../components/kubeadm-addons/dns.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import { isNode, type Survey } from '../survey.ts';

/** Where no host has a name server, trivet lets CoreDNS forward nothing. */
export const nameServers: Judge<Survey> = ({ cluster, hosts }) => {
  const serving = dnsHosts(cluster);
  const known = hosts.flatMap(({ host, settings }) =>
    settings?.nameServers === undefined || settings.missingResolvConf !== undefined || !serving.includes(host)
      ? []
      : [{ host: host.name, servers: settings.nameServers }],
  );
  const own = known.filter(({ servers }) => servers.some(isOwnServer));
  const without = known.filter(({ servers }) => servers.length === 0);
  const [example] = known.find(({ servers }) => servers.some((server) => !isOwnServer(server)))?.servers ?? [];
  return [
    ...hosts.flatMap(({ host, settings }) => (isNode(host) ? missingFile(host.name, settings?.missingResolvConf, example) : [])),
    ...own.map(
      ({ host, servers }): Problem => ({
        severity: 'error',
        host,
        check: 'name-servers',
        message: `the name server ${servers.filter(isOwnServer).join(', ')} is the host itself: pods cannot query it, and cluster DNS would loop`,
        remedy:
          'on every node, name the server that it asks in a file of its own: echo nameserver ADDRESS > /etc/kubernetes-resolv.conf; and that file in the cluster file: spec.kubernetes.kubeadm.kubeletConfiguration: {resolvConf: /etc/kubernetes-resolv.conf}. With NetworkManager there is /run/NetworkManager/no-stub-resolv.conf',
      }),
    ),
    ...without.map(({ host }): Problem => {
      const offline = without.length === known.length;
      return {
        severity: offline ? 'warning' : 'error',
        host,
        check: 'name-servers',
        message: offline
          ? 'there is no name server: pods will find the names of the cluster only'
          : 'there is no name server, and other hosts have one: DNS would not start here',
        remedy: offline ? 'none needed in an offline cluster' : `echo nameserver ${example ?? 'ADDRESS'} >> /etc/resolv.conf`,
      };
    }),
  ];
};

/** The kubelet reads the file for every pod, even for those of the control plane. */
function missingFile(host: string, path: string | undefined, example = 'ADDRESS'): readonly Problem[] {
  if (path === undefined) return [];
  return [
    {
      severity: 'error',
      host,
      check: 'name-servers',
      message: `${path} does not exist, or is a link to nothing: the kubelet would start no pod`,
      remedy: `rm -f ${path}; echo nameserver ${example} > ${path}; in an offline cluster the file may be empty`,
    },
  ];
}
