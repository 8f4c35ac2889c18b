/** Subject: the nodes of a network agree on the size of a packet. */

import { type Subject, warning } from './subject.ts';

/** The hosts' own connections settle on the smaller size, and a router reports it. Pods in one network learn nothing of it. */
export const mtu: Subject = {
  means: 'Small requests to the pods of this node work, and large ones hang.',
  see: 'ip link',
  reads: {
    mtu: `ip -o route show proto kernel src "$3" | { read -r network _ device _ && echo "$network $device" && ip -o link show "$device"; }; ip -o link show cni0`,
  },
  judge: ({ hosts }) => {
    const links = hosts.flatMap(({ host, isNode, text }) => {
      const [, network, device] = /^([\d./]+) (\S+)\n/.exec(text('mtu')) ?? [];
      const [size, ofPods = Number.POSITIVE_INFINITY] = Array.from(text('mtu').matchAll(/ mtu (\d+)/g), ([, number]) => Number(number));
      return isNode && network !== undefined && size !== undefined ? [{ name: host.name, network, device, size, ofPods }] : [];
    });
    return links.flatMap(({ name, network, device, size, ofPods }) => {
      const larger = size < ofPods && links.find((other) => other.network === network && other.size > size);
      if (!larger) return [];
      const remedy = `give all nodes of ${network} the same, also in their network configuration; on ${name}: ip link set ${device} mtu ${larger.size}`;
      return [warning(name, `${device} has an MTU of ${size}, and ${larger.name} has ${larger.size}`, remedy)];
    });
  },
};
