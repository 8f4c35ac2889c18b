/** Preflight check: no firewall drops what the hosts of the cluster send one another, or what pods send. */

import type { Judge, Problem } from '../../../model/check.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { belongs, hasVip, isNode, type Survey, type SurveyedHost } from '../survey.ts';

/** Nothing listens on the ports of a new host. A refused connection proves that packets pass, and silence that something drops them. */
export const reach: Judge<Survey> = ({ cluster, hosts }) => {
  const silent = new Set(
    hosts.flatMap(({ reach = [] }) => reach.flatMap(({ address, outcome }) => (outcome === 'silent' ? [address] : []))),
  );
  return hosts.flatMap((target) =>
    silent.has(target.host.internalAddress) ? blockedPorts(cluster, hosts, target) : rejectedPods(cluster, target),
  );
};

function blockedPorts(cluster: Cluster, hosts: readonly SurveyedHost[], { host, settings, traces }: SurveyedHost): readonly Problem[] {
  const tried = hosts.map((from) => ({
    from: from.host.name,
    results: (from.reach ?? []).filter(({ address }) => address === host.internalAddress),
  }));
  const silent = tried.filter(({ results }) => results.some(({ outcome }) => outcome === 'silent'));
  const everybody = silent.length === tried.filter(({ results }) => results.length > 0).length;
  const ports = new Set(silent.flatMap(({ results }) => results.flatMap(({ outcome, port }) => (outcome === 'silent' ? [port] : []))));
  const sorted = [...ports].sort((one, other) => one - other).join(', ');
  // Docker closes the chain for forwarded packets only.
  const firewalls = (settings?.firewalls ?? []).filter((name) => name !== 'docker');
  return [
    {
      // A host of a running cluster may be silent because it is busy, and up may be what it needs.
      severity: belongs(cluster, traces) ? 'warning' : 'error',
      host: host.name,
      check: 'firewall',
      message: `${firewalls.length === 0 ? 'a firewall' : firewalls.join(' or ')} drops connections ${everybody ? 'of the other hosts' : `of ${silent.map(({ from }) => from).join(', ')}`} to TCP port ${sorted}`,
      remedy: remedy(cluster, firewalls),
    },
  ];
}

/** firewalld rejects forwarded packets in a table that others cannot change. The pod network itself opens other firewalls to pods. */
function rejectedPods(cluster: Cluster, { host, settings }: SurveyedHost): readonly Problem[] {
  const { podSubnet } = cluster.network;
  if (!isNode(host) || settings?.firewalls.includes('firewalld') !== true || settings.trustedSources.includes(podSubnet)) return [];
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'firewall',
      message: 'firewalld rejects the packets of pods',
      remedy: remedy(cluster, ['firewalld']),
    },
  ];
}

/** The same for all hosts with the same firewall, so that they are listed together. */
function remedy(cluster: Cluster, firewalls: readonly string[]): string {
  const sources = [...cluster.hosts.map(({ internalAddress }) => internalAddress), cluster.network.podSubnet];
  const { port } = cluster.endpoint;
  if (firewalls.includes('ufw'))
    return `admit the hosts and the pods of the cluster, and clients of the API: for source in ${sources.join(' ')}; do ufw allow from $source; done; ufw allow ${port}/tcp`;
  if (firewalls.includes('firewalld'))
    return `admit the hosts and the pods of the cluster, and clients of the API: firewall-cmd --permanent --zone=trusted ${sources.map((source) => `--add-source=${source}`).join(' ')}; firewall-cmd --permanent --add-port=${port}/tcp; firewall-cmd --reload`;
  const vrrp = hasVip(cluster) ? ', and IP protocol 112 (VRRP)' : '';
  if (firewalls.includes('nftables'))
    return `admit the hosts and the pods of the cluster${vrrp} in the input chain of /etc/nftables.conf: ip saddr { ${sources.join(', ')} } accept; then systemctl reload nftables`;
  return `let the hosts reach one another at their internalAddress${vrrp}: check nft list ruleset, and the security groups or firewalls between them`;
}
