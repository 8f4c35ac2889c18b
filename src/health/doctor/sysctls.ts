/** Subject: the sysctls that Kubernetes needs are set, and stay so after a boot. */

import { setSysctl } from './fixes.ts';
import { error, type Finding, type Subject, warning } from './subject.ts';

const wanted = ['net.ipv4.ip_forward', 'net.bridge.bridge-nf-call-iptables'];

export const sysctls: Subject = {
  means: 'Pods on this host reach neither other nodes nor Services.',
  see: 'sysctl net.ipv4.ip_forward; grep -r ip_forward /etc/sysctl.d /usr/lib/sysctl.d',
  reads: {
    'sysctl-values': `for name in ${wanted.join(' ')}; do echo "$name $(cat /proc/sys/$(echo $name | tr . /))"; done`,
    // In the order in which systemd reads them: by file name; of two with the same name, only the one in /etc.
    'sysctl-files': `cd / && for name in $(ls etc/sysctl.d run/sysctl.d usr/local/lib/sysctl.d usr/lib/sysctl.d | grep '[.]conf$' | sort -u); do
for directory in etc run usr/local/lib usr/lib; do [ ! -e $directory/sysctl.d/$name ] || { grep -HE '^[^#;]*(ip_forward|bridge-nf-call-iptables)' /$directory/sysctl.d/$name; break; }; done; done`,
  },
  judge: ({ hosts, facts }) =>
    hosts.flatMap(({ host, isNode, lines }) => {
      if (!isNode) return [];
      const health = facts.hosts.get(host.name);
      // There, the check kernel-state reports the current values.
      const kept = typeof health === 'object' && health.kernel.unit === 'active';
      return wanted.flatMap((name): readonly Finding[] => {
        const value = lines('sysctl-values')
          .find((line) => line.startsWith(`${name} `))
          ?.slice(name.length + 1);
        const last = lines('sysctl-files')
          .map((line) => /^(\S+?):\s*-?\s*([\w./-]+)\s*=\s*(\S+)/.exec(line))
          .findLast((match) => match?.[2]?.replaceAll('/', '.') === name);
        const [, file = '', , later = '1'] = last ?? [];
        return [
          ...(value === '0' && !kept ? [error(host.name, `${name} is 0`, `sysctl -w ${name}=1`, { fix: setSysctl(name) })] : []),
          ...(later === '1'
            ? []
            : [
                warning(
                  host.name,
                  `${file} sets ${name} to ${later} at every boot, after all other files`,
                  `remove that line from ${file}`,
                ),
              ]),
        ];
      });
    }),
};
