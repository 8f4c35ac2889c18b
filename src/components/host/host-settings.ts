/** What administrators and distributions have set up on a host, and Kubernetes depends on: firewalls, name servers, swap, mounts. */

import type { Fact } from '../../model/fact.ts';
import { type FlagInFile, flagsInFiles, kubeletFlagFiles } from '../kubelet/removed-flags.ts';
import { nameServersIn, resolvConfPath } from './name-servers.ts';
import { lines, readSections, sections } from './sections.ts';
import { formatIpv4 } from './subnet.ts';
import { swapAtBoot } from './swap.ts';

export interface HostSettings {
  /** Active programs that manage the firewall: docker, firewalld, nftables, ufw. */
  readonly firewalls: readonly string[];
  /** Addresses and subnets from which firewalld admits everything. */
  readonly trustedSources: readonly string[];
  /** Those that pods get; undefined: unknown. */
  readonly nameServers: readonly string[] | undefined;
  /** Of the default routes. */
  readonly gateways: readonly string[];
  /** Flags for the kubelet from an earlier installation. */
  readonly kubeletFlags: readonly FlagInFile[];
  /** What turns swap on at boot: /etc/fstab, units, zram. */
  readonly swapAtBoot: readonly string[];
  /** Directories and devices that Kubernetes needs, and why it cannot use them. */
  readonly unusable: readonly { readonly path: string; readonly reason: 'read-only' | 'noexec' | 'missing' }[];
}

/** Shell command: prints the active programs that manage the firewall. The unit of ufw is active even where ufw is off. */
export const activeFirewalls =
  "for unit in docker firewalld nftables; do systemctl -q is-active $unit && echo $unit; done; grep -qs '^ENABLED=yes' /etc/ufw/ufw.conf && echo ufw";

/** Where trivet writes, and where it installs programs. */
const writable = ['/etc', '/usr/local', '/opt', '/var/lib'];
const executable = ['/usr/local', '/opt', '/var/lib'];

/** `resolvConf`: that of the cluster's kubelet configuration, '' without one. */
export function hostSettings(resolvConf: string): Fact<HostSettings> {
  return {
    name: 'host-settings',
    argv: sections({
      firewalls: activeFirewalls,
      trusted: 'systemctl -q is-active firewalld && firewall-cmd --zone=trusted --list-sources',
      'resolv-conf': `echo '# known'; cat "$(${resolvConfPath(resolvConf)})"`,
      routes: 'cat /proc/net/route',
      'kubelet-flags': flagsInFiles(kubeletFlagFiles),
      swap: swapAtBoot,
      unusable: `for directory in ${writable.join(' ')}; do [ ! -e $directory ] || [ -w $directory ] || echo "$directory read-only"; done
for directory in ${executable.join(' ')}; do
  [ -e $directory ] && grep -q " $(stat -c %m $directory) [^ ]* [^ ]*\\bnoexec\\b" /proc/self/mounts && echo "$directory noexec"
done; [ -e /dev/kmsg ] || echo '/dev/kmsg missing'`,
    }),
    parse: ({ stdout }) => {
      const section = readSections(stdout);
      const resolv = section('resolv-conf');
      return {
        firewalls: lines(section('firewalls')),
        trustedSources: section('trusted')
          .split(/\s+/)
          .filter((source) => source !== ''),
        nameServers: resolv === '' ? undefined : nameServersIn(resolv),
        gateways: lines(section('routes')).flatMap(gateway),
        kubeletFlags: lines(section('kubelet-flags')).flatMap((line) => {
          const [, file, flag] = /^(\S+?):--(\S+)$/.exec(line) ?? [];
          return file === undefined || flag === undefined ? [] : [{ file, flag }];
        }),
        swapAtBoot: lines(section('swap')),
        unusable: lines(section('unusable')).flatMap((line) => {
          const [path = '', reason] = line.split(' ');
          return reason === 'read-only' || reason === 'noexec' || reason === 'missing' ? [{ path, reason }] : [];
        }),
      };
    },
  };
}

/** Interface, destination, gateway and so on, in hexadecimal and little-endian. */
function gateway(line: string): readonly string[] {
  const [, destination, address = ''] = line.split(/\s+/);
  if (destination !== '00000000' || !/^[0-9A-F]{8}$/.test(address) || address === '00000000') return [];
  return [formatIpv4([6, 4, 2, 0].reduce((value, at) => value * 256 + Number.parseInt(address.slice(at, at + 2), 16), 0))];
}
