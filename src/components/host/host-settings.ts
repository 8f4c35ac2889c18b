/** What administrators and distributions have set up on a host, and Kubernetes depends on: firewalls, name servers, swap, mounts. */

import type { Fact } from '../../model/fact.ts';
import { formatIpv4, type HostSubnet } from '../../model/ipv4.ts';
import { type FlagInFile, flagsInFiles, kubeletFlagFiles } from '../kubelet/removed-flags.ts';
import { activeUnits } from './active-units.ts';
import { nameServersIn, resolvConfPath } from './name-servers.ts';
import { littleEndian } from './network.ts';
import { otherKubernetesUnits } from './other-kubernetes.ts';
import { lines, readSections, sections } from './sections.ts';
import { swapAtBoot } from './swap.ts';

const reasons = ['read-only', 'noexec', 'missing', 'no-directory', 'foreign', 'no-program', 'old-program'] as const;

export interface Unusable {
  readonly path: string;
  readonly reason: (typeof reasons)[number];
}

export interface HostSettings {
  /** Active programs that manage the firewall: docker, firewalld, nftables, ufw. */
  readonly firewalls: readonly string[];
  /** Addresses and subnets from which firewalld admits everything. */
  readonly trustedSources: readonly string[];
  /** Those that pods get; undefined: unknown. */
  readonly nameServers: readonly string[] | undefined;
  /** The file from which the kubelet takes them, if it does not exist. */
  readonly missingResolvConf: string | undefined;
  /** Of the default routes. */
  readonly gateways: readonly string[];
  /** Networks behind other gateways, such as those of a VPN. */
  readonly routes: readonly (HostSubnet & { readonly via: string; readonly interface: string })[];
  /** Units of other distributions of Kubernetes that run, or start at boot. */
  readonly otherKubernetes: readonly string[];
  /** Flags for the kubelet from an earlier installation. */
  readonly kubeletFlags: readonly FlagInFile[];
  /** What turns swap on at boot: /etc/fstab, units, zram. */
  readonly swapAtBoot: readonly string[];
  readonly selinuxEnforcing?: boolean;
  /** Directories, devices and programs that Kubernetes needs, and why it cannot use them. */
  readonly unusable: readonly Unusable[];
}

/** Shell command: prints the active programs that manage the firewall. The unit of ufw is active even where ufw is off. */
export const activeFirewalls = `${activeUnits(['docker', 'firewalld', 'nftables'])}; grep -qs '^ENABLED=yes' /etc/ufw/ufw.conf && echo ufw`;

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
      'missing-resolv-conf': `file=$(${resolvConfPath(resolvConf)}); [ -e "$file" ] || echo "$file"`,
      routes: 'cat /proc/net/route',
      'other-kubernetes': otherKubernetesUnits,
      'kubelet-flags': flagsInFiles(kubeletFlagFiles),
      swap: swapAtBoot,
      selinux: 'cat /sys/fs/selinux/enforce',
      unusable: `for directory in ${writable.join(' ')}; do [ ! -e $directory ] || [ -w $directory ] || echo "$directory read-only"; done
for directory in ${executable.join(' ')}; do
  [ -e $directory ] && grep -q " $(stat -c %m $directory/) [^ ]* [^ ]*\\bnoexec\\b" /proc/self/mounts && echo "$directory noexec"
done
for path in /opt /opt/trivet /usr/local /usr/local/bin; do [ -d $path ] || { [ ! -e $path ] && [ ! -L $path ]; } || echo "$path no-directory"; done
[ -L /opt/trivet/tools ] || [ ! -e /opt/trivet/tools ] || echo '/opt/trivet/tools foreign'
for name in awk find grep sed useradd tar gzip cmp; do command -v $name > /dev/null || [ -x /usr/sbin/$name ] || echo "$name no-program"; done
case $(/usr/sbin/nginx -v 2>&1) in *nginx/1.1[0-8].* | *nginx/1.19.[0-4]) echo 'nginx old-program' ;; esac
case $(/usr/sbin/haproxy -v) in *'Proxy version 1.'* | *'Proxy version 2.'[0-2].*) echo 'haproxy old-program' ;; esac
[ -e /dev/kmsg ] || echo '/dev/kmsg missing'`,
    }),
    parse: ({ stdout }) => {
      const section = readSections(stdout);
      const resolv = section('resolv-conf');
      const routes = lines(section('routes')).flatMap(routeByGateway);
      return {
        firewalls: lines(section('firewalls')),
        trustedSources: section('trusted')
          .split(/\s+/)
          .filter((source) => source !== ''),
        nameServers: resolv === '' ? undefined : nameServersIn(resolv),
        missingResolvConf: section('missing-resolv-conf') || undefined,
        gateways: routes.filter(({ network }) => network === '0.0.0.0').map(({ via }) => via),
        routes: routes.filter(({ network }) => network !== '0.0.0.0'),
        otherKubernetes: lines(section('other-kubernetes')),
        kubeletFlags: lines(section('kubelet-flags')).flatMap((line) => {
          const [, file, flag] = /^(\S+?):--(\S+)$/.exec(line) ?? [];
          return file === undefined || flag === undefined ? [] : [{ file, flag }];
        }),
        swapAtBoot: lines(section('swap')),
        ...(section('selinux') === '1' && { selinuxEnforcing: true }),
        unusable: lines(section('unusable')).flatMap((line) => {
          const [path = '', word] = line.split(' ');
          return reasons.filter((reason) => reason === word).map((reason) => ({ path, reason }));
        }),
      };
    },
  };
}

/** Interface, destination, gateway and so on, in hexadecimal and little-endian. */
function routeByGateway(line: string): HostSettings['routes'] {
  const [name = '', destination = '', gateway = '', , , , , mask = ''] = line.split(/\s+/);
  if (!/^[0-9A-F]{8}$/.test(gateway) || gateway === '00000000') return [];
  const prefixLength = littleEndian(mask).toString(2).replaceAll('0', '').length;
  return [{ network: formatIpv4(littleEndian(destination)), prefixLength, via: formatIpv4(littleEndian(gateway)), interface: name }];
}
