/** Subjects: no firewall drops the packets of pods or VRRP, and none deletes the rules of others when it is reloaded. */

import { activeFirewalls } from '../../components/host/host-settings.ts';
import { error, type Subject, warning } from './subject.ts';

/** A chain that the kernel calls, with its rules. */
interface BaseChain {
  readonly name: string;
  readonly hook: string;
  readonly drops: boolean;
  readonly rules: string;
}

export const forwarding: Subject = {
  means: 'Nodes are Ready, but pods on different nodes do not reach each other, and DNS fails.',
  see: 'nft list chains; iptables -S FORWARD',
  reads: {
    // Prints every chain with a hook; those of kube-proxy and trivet have a table of their own.
    'base-chains': `nft list chains | awk '/^table/ { table = $2 " " $3 } /chain/ { chain = $2 } /hook (input|forward)/ { print table " " chain }' |
grep -vE '^\\S+ (kube-proxy|trivet)' | while read -r family table chain; do echo "chain $family $table $chain"; nft list chain "$family" "$table" "$chain" | head -n 200; done`,
    'legacy-forward': 'grep -qs filter /proc/net/ip_tables_names && iptables-legacy -S FORWARD',
    firewalls: activeFirewalls,
  },
  judge: ({ hosts, cluster }) =>
    hosts.flatMap(({ host, isNode, text, lines }) => {
      if (!isNode) return [];
      const legacy = /^-P FORWARD DROP/m.test(text('legacy-forward'))
        ? [{ name: 'ip filter FORWARD (legacy)', rules: text('legacy-forward') }]
        : [];
      const dropping = [...baseChains(text('base-chains')).filter(({ hook, drops }) => hook === 'forward' && drops), ...legacy];
      const [blocking] = dropping.filter(({ rules }) => !acceptsPods(rules, cluster.network.podSubnet));
      if (blocking === undefined) return [];
      const by = lines('firewalls');
      const chain = blocking.name.replace(' (legacy)', '');
      return [
        error(
          host.name,
          `the firewall drops forwarded packets (${blocking.name}${by.length === 0 ? '' : `, probably by ${by.join(' or ')}`}): pods get none from other nodes`,
          `nft insert rule ${chain} ip saddr ${cluster.network.podSubnet} accept; nft insert rule ${chain} ip daddr ${cluster.network.podSubnet} accept; and in the configuration of the firewall`,
        ),
      ];
    }),
};

/** Pod networks add a rule with their range, or a chain of their own. */
function acceptsPods(rules: string, podSubnet: string): boolean {
  return (podSubnet !== '' && rules.includes(podSubnet)) || /FLANNEL-FWD|cali-FORWARD|CILIUM_FORWARD|KUBE-ROUTER|WEAVE|cni0/.test(rules);
}

export const vrrpFilter: Subject = {
  means: 'A host that receives no adverts from the VIP holder claims the address too.',
  see: 'nft list ruleset | grep -iE "vrrp|112"; tcpdump -ni any ip proto 112',
  judge: ({ hosts, cluster, facts }) => {
    const takesPart = (name: string, file: string) =>
      cluster.scheme.vipHosts(cluster).some((host) => host.name === name) || /^\s*vrrp_instance/m.test(file);
    const holders = [...facts.hosts.values()].filter((health) => typeof health !== 'string' && health.holdsVip).length;
    return hosts.flatMap(({ host, text }) => {
      if (!takesPart(host.name, text('keepalived'))) return [];
      const input = baseChains(text('base-chains')).filter(({ hook }) => hook === 'input');
      const named = input.find(({ rules }) => /(protocol|l4proto) (vrrp|112)\b[^\n]*\b(drop|reject)/.test(rules));
      // Whether a policy applies depends on other chains: it only matters if there is no single holder.
      const silent = holders === 1 ? undefined : input.find(({ drops, rules }) => drops && !/(vrrp|112)\b[^\n]*accept/.test(rules));
      const chain = named ?? silent;
      if (chain === undefined) return [];
      return [
        error(
          host.name,
          `the firewall drops VRRP, IP protocol 112 (${chain.name})`,
          `nft insert rule ${chain.name} ip protocol 112 accept; and in the configuration of the firewall`,
        ),
      ];
    });
  },
};

export const firewallReload: Subject = {
  means: 'A reload of the firewall deletes the rules of kube-proxy and the pod network: Services fail until they are written again.',
  see: 'systemctl status nftables; head /etc/nftables.conf',
  reads: { 'flushing-nftables': "systemctl -q is-enabled nftables && grep -s '^ *flush ruleset' /etc/nftables.conf" },
  judge: ({ hosts }) =>
    hosts
      .filter(({ isNode, text }) => isNode && text('flushing-nftables') !== '')
      .map(({ host }) =>
        warning(
          host.name,
          'nftables.service is enabled, and /etc/nftables.conf deletes the rules of all programs (flush ruleset)',
          'in /etc/nftables.conf, replace "flush ruleset" by "table inet filter; delete table inet filter"; or: systemctl disable nftables',
        ),
      ),
};

/** Without the chains for IPv6, which Docker and ufw close too: the cluster uses IPv4. */
function baseChains(text: string): readonly BaseChain[] {
  return text.split(/^chain /m).flatMap((part) => {
    const name = part.slice(0, part.indexOf('\n')).trim();
    const hook = /\bhook (\w+)/.exec(part)?.[1];
    return hook === undefined || name.startsWith('ip6 ') ? [] : [{ name, hook, drops: /policy drop/.test(part), rules: part }];
  });
}
