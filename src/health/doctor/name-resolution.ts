/** Subjects: every host knows the endpoint's name, and has a name server that pods can use too. */

import { addEndpointName } from './fixes.ts';
import { error, type Finding, type Subject, warning } from './subject.ts';

export const endpointName: Subject = {
  means: 'Kubelets, kube-proxy and kubectl on that host cannot find the API, at the latest after their next restart.',
  see: 'getent ahostsv4 "$(sed -n \'s|.*server: https://\\(.*\\):.*|\\1|p\' /etc/kubernetes/kubelet.conf)"; cat /etc/hosts',
  reads: {
    'endpoint-addresses': 'getent ahostsv4 "$1" | cut -d " " -f 1 | sort -u',
    'managed-hosts-file':
      'command -v cloud-init > /dev/null && grep -rhsE \'^ *manage_etc_hosts: *[Tt]rue\' /etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d && grep -c "$1" /etc/cloud/templates/hosts.*.tmpl',
  },
  judge: ({ cluster, hosts }) => {
    const { domain, address } = cluster.endpoint;
    if (/^[\d.]+$/.test(domain)) return [];
    return hosts.flatMap(({ host, isMaster, isNode, lines }): readonly Finding[] => {
      if (!isNode) return [];
      const found = lines('endpoint-addresses');
      const inDns = domain === address;
      const line = inDns ? 'check its record in your DNS, and /etc/resolv.conf' : `add this line to /etc/hosts: ${address} ${domain}`;
      const fix = inDns ? {} : { fix: addEndpointName(cluster, host) };
      // With a cluster set up by hand, a control-plane node may find its own apiserver by that name.
      const wrong = found.filter(
        (each) => each !== address && !(isMaster && [host.internalAddress, '127.0.0.1', '127.0.1.1'].includes(each)),
      );
      const managed = lines('managed-hosts-file');
      return [
        ...(found.length === 0 ? [error(host.name, `cannot resolve the endpoint's name ${domain}`, line, fix)] : []),
        ...(wrong.length > 0 && cluster.scheme.address.kind !== 'user'
          ? [
              error(
                host.name,
                `${domain} resolves to ${wrong.join(', ')} instead of ${address}`,
                `correct its line in /etc/hosts: ${address} ${domain}`,
              ),
            ]
          : []),
        ...(managed.length > 0 && managed.slice(1).every((count) => /(^|:)0$/.test(count))
          ? [
              warning(
                host.name,
                `cloud-init rewrites /etc/hosts at every boot, without ${domain}`,
                "echo 'manage_etc_hosts: false' > /etc/cloud/cloud.cfg.d/99-hosts.cfg",
              ),
            ]
          : []),
      ];
    });
  },
};

export const nameServers: Subject = {
  means: "CoreDNS forwards to the host's name server: without one it does not start, and if that is the host itself, it ends in a loop.",
  see: 'cat /etc/resolv.conf; kubectl -n kube-system logs -l k8s-app=kube-dns --tail=5',
  reads: {
    // The file that the kubelet gives to pods, which is not /etc/resolv.conf with systemd-resolved.
    'resolv-conf': `file=$(sed -n 's/^resolvConf: *//p' /var/lib/kubelet/config.yaml); [ -n "$file" ] || file=/etc/resolv.conf; cat "$file"`,
  },
  judge: ({ hosts, objects }) => {
    // A Corefile may name its servers.
    if (objects.corefile !== undefined && !/^\s*forward .*\/etc\/resolv\.conf/m.test(objects.corefile)) return [];
    return hosts.flatMap(({ host, isNode, text }) => {
      if (!isNode) return [];
      const named = Array.from(text('resolv-conf').matchAll(/^\s*nameserver\s+(\S+)/gm), ([, address = '']) => address);
      const own = named.filter((address) => address.startsWith('127.') || address === '::1');
      const remedy =
        'name a server that pods can reach in /etc/resolv.conf, or in the Corefile: kubectl -n kube-system edit configmap coredns';
      if (named.length === 0) return [error(host.name, 'there is no name server in the resolv.conf that pods get', remedy)];
      if (own.length > 0)
        return [error(host.name, `the name server ${own.join(', ')} is the host itself, which pods cannot reach`, remedy)];
      return [];
    });
  },
};
