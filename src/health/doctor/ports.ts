/** Subject: the ports that the hosts need of each other. */

import { chunks } from '../../model/chunks.ts';
import { type Cluster, masters, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { serves } from '../../model/serves.ts';
import { healthOf } from '../cluster-judges.ts';
import { error, type Subject } from './subject.ts';

const uses: Readonly<Record<string, string>> = { 6443: 'apiserver', 10250: 'kubelet', 2379: 'etcd clients', 2380: 'etcd members' };

/** Reports only silence: a refused connection proves that packets pass. */
export const ports: Subject = {
  means: 'A firewall or a router drops packets between hosts of the cluster.',
  see: 'nft list ruleset',
  judge: ({ cluster, hosts, facts }) => {
    const up = new Set(healthOf(cluster.hosts, facts.hosts).map(({ host }) => host.internalAddress));
    const serving = new Set(
      healthOf(masters(cluster), facts.hosts).flatMap(({ host, health }) => (serves(health.apiserver) ? [host.internalAddress] : [])),
    );
    return hosts.flatMap(({ host, lines }) => {
      const silent = lines('ports').flatMap((line) => {
        const [, address = '', port = ''] = /^https:\/\/([\d.]+):(\d+)\/ 28 0[.,]0+$/.exec(line) ?? [];
        const expected = port === '6443' ? serving : up;
        const target = expected.has(address) ? cluster.hosts.find((other) => other.internalAddress === address) : undefined;
        return target === undefined ? [] : [{ target, port }];
      });
      return [...Map.groupBy(silent, ({ target }) => target)].map(([target, blocked]) => {
        const named = blocked.map(({ port }) => `${port} (${uses[port]})`).join(', ');
        return error(
          host.name,
          `gets no answer from ${target.name} on TCP port ${named}, although ${target.name} is up`,
          `allow it in the firewall of ${target.name}, for example: nft insert rule inet filter input ip saddr ${host.internalAddress} accept`,
        );
      });
    });
  },
};

/** Connect to each port once, and print `URL EXIT-STATUS SECONDS-UNTIL-CONNECTED`. */
export function portsBetweenHosts(cluster: Cluster, host: Host): readonly Fact<string>[] {
  const isMaster = host.roles.includes('master');
  const others = (among: readonly Host[], port: number) =>
    among.filter((other) => other !== host).map(({ internalAddress }) => `https://${internalAddress}:${port}/`);
  const urls = [
    ...(nodes(cluster).includes(host) ? others(masters(cluster), 6443) : []),
    ...(isMaster ? others(nodes(cluster), 10250) : []),
    ...(isMaster && cluster.etcd.name === 'stacked' ? [...others(masters(cluster), 2379), ...others(masters(cluster), 2380)] : []),
  ];
  return chunks(urls, 200).map((some) => ({
    name: `ports ${some.join(' ')}`,
    argv: [
      ...['curl', '-Zsk', '--noproxy', '*', '--connect-timeout', '4', '--max-time', '5'],
      ...['-w', '%{url} %{exitcode} %{time_connect}\n', ...some.flatMap((url) => ['-o', '/dev/null', url])],
    ],
    parse: ({ stdout }) => stdout,
  }));
}
