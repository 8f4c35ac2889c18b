/** Network faults of a host: a separate nftables table drops packets, or a separate queue delays them. */

import { type Cluster, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { quote } from '../../model/quote.ts';
import { keepalivedHolder, mainMaster, noHost } from '../drills/choose-victims.ts';
import type { Fault } from './fault.ts';
import { missingProcess } from './missing-process.ts';
import { drillTable, egressText, type NetworkRules, neighbourRule, rulesText } from './network-rules.ts';

/** A fault that is a set of packet filter rules. */
export type PacketFault = Fault & { readonly rules: (victim: Host, cluster: Cluster) => NetworkRules };

const drop = ['drop'];
const onControlPlane = { group: 'network', holdSeconds: 45, choose: mainMaster } as const;

/** Drops everything except the operator's SSH and loopback. */
export const isolated = packetFault({
  ...onControlPlane,
  name: 'machine-isolated',
  summary: 'cut a control-plane node off from the network',
  refutes: 'machine-isolated',
  effects: ['member-lost', 'apiserver-lost', 'vrrp-cut', 'spins'],
  // As with an unplugged cable, the host must not answer ARP requests for the VIP.
  rules: (victim, cluster) => ({ in: drop, out: drop, arp: { in: vipRequests(victim, cluster), out: vipAnnouncements(victim, cluster) } }),
});

export const deaf = packetFault({
  ...onControlPlane,
  name: 'machine-deaf',
  summary: 'drop all packets that a control-plane node receives',
  effects: ['member-lost', 'apiserver-lost', 'vrrp-cut', 'deaf', 'spins'],
  rules: (victim, cluster) => ({ in: drop, arp: { in: vipRequests(victim, cluster) } }),
});

export const mute = packetFault({
  ...onControlPlane,
  name: 'machine-mute',
  summary: 'drop all packets that a control-plane node sends',
  effects: ['member-lost', 'apiserver-lost', 'vrrp-cut', 'spins'],
  rules: (victim, cluster) => ({ out: drop, arp: { out: vipAnnouncements(victim, cluster) } }),
});

export const masterCutOff = packetFault({
  ...onControlPlane,
  name: 'master-cut-off',
  summary: 'cut a control-plane node off from the others, but not from clients and workers',
  choose: (view) => (masters(view.cluster).length < 2 ? noHost(onlyOne) : mainMaster(view)),
  unfit: (host, cluster) => {
    if (!host.roles.includes('master')) return `${host.name} is not a control-plane node`;
    return masters(cluster).length < 2 ? onlyOne : undefined;
  },
  effects: ['member-lost', 'vrrp-cut', 'slow', 'spins'],
  rules: fromOtherMasters,
});

const onlyOne = 'there is only one control-plane node';

export const packetLoss = packetFault({
  ...onControlPlane,
  name: 'packet-loss',
  summary: 'drop every fifth packet of a control-plane node',
  holdSeconds: 30,
  effects: ['slow'],
  rules: () => {
    const lost = ['numgen random mod 100 < 20 drop'];
    return { in: lost, out: lost };
  },
});

export const multicastBlocked = packetFault({
  ...onControlPlane,
  name: 'multicast-blocked',
  summary: 'block multicast to and from the VIP holder',
  holdSeconds: 15,
  choose: keepalivedHolder,
  unfit: (host, cluster) => missingProcess('keepalived', host, cluster),
  effects: [],
  rules: () => {
    const to = ['ip daddr 224.0.0.0/4 drop', 'ip6 daddr ff00::/8 drop'];
    return { in: to, out: to, allowNeighbours: true };
  },
});

const delayMs = 100;
/** Identifies the drill's queue. */
const handle = '7d11:';

export const packetDelay: Fault = {
  ...onControlPlane,
  name: 'packet-delay',
  summary: `delay the packets of a control-plane node by ${delayMs} ms`,
  holdSeconds: 30,
  effects: ['slow'],
  scripts: (_victim, cluster) => ({
    // Tested in a separate network namespace, so that the host is not affected.
    available: `command -v tc > /dev/null || { echo 'tc is not installed there (apt-get install iproute2)'; exit 1; }
unshare -n tc qdisc add dev lo root netem delay 1ms 2> /dev/null || { echo 'its kernel has no sch_netem, so packets cannot be delayed'; exit 1; }
${devices(cluster)}for d in $names; do
  tc qdisc show dev "$d" | grep ' root ' | grep -qvE '^qdisc [^ ]+ (0:|${handle}) root' && { echo "$d already has a queue (tc qdisc show dev $d)"; exit 1; }
done
true
`,
    inject: `${devices(cluster)}for d in $names; do tc qdisc replace dev "$d" root handle ${handle} netem delay ${delayMs}ms || exit 1; done
effect
`,
    recover: `tc qdisc show | sed -n 's/^qdisc netem ${handle} dev \\([^ ]*\\) root.*/\\1/p' | while read -r d; do tc qdisc del dev "$d" root handle ${handle}; done
true
`,
    gone: `if tc qdisc show | grep -q '^qdisc netem ${handle}'; then echo 'packets are still delayed (tc qdisc show)'; exit 1; fi
`,
  }),
};

export function packetFault(fault: Omit<PacketFault, 'scripts'>): PacketFault {
  return { ...fault, scripts: packetScripts(fault.rules) };
}

/** Delay if the operator's SSH is cut off too, so that the answer is sent first. */
const laterMs = 300;

function packetScripts(rulesOf: PacketFault['rules']): Fault['scripts'] {
  return (victim, cluster) => {
    const rules = rulesOf(victim, cluster);
    const allowSsh = rules.allowSsh ?? true;
    const texts = printed('rules', rulesText(rules)) + printed('said', egressText(rules) ?? '');
    const prepare = `${devices(cluster)}${allowSsh ? operatorAddress : ''}${texts}`;
    // Old kernels have no egress hook; the rest of the fault works without it. Without egress rules, nft gets an empty file.
    const now = `said | nft -f - 2> /dev/null || true
rules | nft -f - || exit 1
effect
`;
    const later = `rules > "$drill/rules" || exit 1
said > "$drill/said"
setsid sh -c 'sleep 0.3; nft -f "$2"; exec nft -f "$1"' rules "$drill/rules" "$drill/said" < /dev/null > /dev/null 2>&1 &
echo "effect $(($(date +%s%N) + ${laterMs}000000))"
`;
    return {
      available: `command -v nft > /dev/null || { echo 'nft is not installed there (apt-get install nftables)'; exit 1; }
${prepare}why=$(rules | nft -c -f - 2>&1) || { echo "nft rejects the rules: $(echo "$why" | head -n 1)"; exit 1; }
`,
      inject: `${prepare}${allowSsh ? now : later}`,
      recover: `command -v nft > /dev/null || exit 0
for family in inet arp netdev; do nft delete table $family ${drillTable} 2> /dev/null; done
true
`,
      gone: `command -v nft > /dev/null || exit 0
for family in inet arp netdev; do
  if nft list table $family ${drillTable} > /dev/null 2>&1; then echo "the nftables table $family ${drillTable} still exists"; exit 1
  elif [ $? -gt 128 ]; then echo "nft crashes, and cannot tell whether its table $family ${drillTable} is gone"; exit 1; fi
done
`,
    };
  };
}

/** Includes the VIP if control-plane nodes hold it, as packets to it go to another control-plane node. */
function fromOtherMasters(victim: Host, cluster: Cluster): NetworkRules {
  const others = masters(cluster).filter((host) => host !== victim);
  const onMasters = cluster.scheme.vipHosts(cluster).some((host) => host.roles.includes('master'));
  const addresses = [...others.flatMap((host) => [host.internalAddress, host.address]), ...(onMasters ? [cluster.endpoint.address] : [])];
  const sets = [4, 6].flatMap((version) => {
    const of = [...new Set(addresses.filter((address) => address.includes(':') === (version === 6)))];
    return of.length === 0 ? [] : [{ family: version === 6 ? 'ip6' : 'ip', set: `{ ${of.join(', ')} }` }];
  });
  // Only the other control-plane nodes receive VRRP adverts to 224.0.0.18.
  const adverts = onMasters && cluster.scheme.vrrp?.multicast ? ['ip daddr 224.0.0.18 drop'] : [];
  return {
    in: sets.map(({ family, set }) => `${family} saddr ${set} drop`),
    out: [...sets.map(({ family, set }) => `${family} daddr ${set} drop`), ...adverts],
  };
}

function vipRequests(victim: Host, cluster: Cluster): string | undefined {
  return vipOnWire(cluster, victim) ? `arp daddr ip ${cluster.endpoint.address} drop` : undefined;
}

function vipAnnouncements(victim: Host, cluster: Cluster): string | undefined {
  return vipOnWire(cluster, victim) ? `arp saddr ip ${cluster.endpoint.address} drop` : undefined;
}

/** Reports whether ARP for the VIP is visible on the network, which it is not for a node-local endpoint or IPv6. */
function vipOnWire(cluster: Cluster, victim: Host): boolean {
  return cluster.scheme.vipHosts(cluster).includes(victim) && !cluster.endpoint.address.includes(':');
}

/** Returns a shell function that prints the text, with variables such as `$devices` expanded. */
function printed(name: string, text: string): string {
  return `${name}() {
cat << END_OF_RULES
${text}
END_OF_RULES
}
`;
}

/**
 * Sets `$names` to the network devices that lead to other hosts and all physical ones, without those of pods, and `$devices` to the same
 * list for nft.
 */
function devices(cluster: Cluster): string {
  const addresses = quote(cluster.hosts.map(({ internalAddress }) => internalAddress));
  return `names=$( {
  for a in ${addresses}; do ip -o route get "$a"; done
  ip -4 -o route show default
  ip -6 -o route show default
} 2> /dev/null | sed -n 's/.* dev \\([^ ]*\\).*/\\1/p'; for d in /sys/class/net/*; do [ ! -e "$d/device" ] || echo "\${d##*/}"; done )
names=$(echo "$names" | sort -u | grep -vx -e lo -e '')
[ -n "$names" ] || { echo 'no network device has a route to the other hosts'; exit 1; }
devices=$(echo "$names" | sed 's/.*/"&"/' | paste -sd ,)
`;
}

const operatorAddress = `set -- $(operator_ssh)
from=\${1:-}
port=\${2:-}
[ -n "$port" ] || { echo 'the address of the SSH connection is unknown'; exit 1; }
case $from in
  *:*) family=ip6; neighbours='${neighbourRule}' ;;
  *) family=ip; neighbours= ;;
esac
`;
