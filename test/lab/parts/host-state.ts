/** Reads the state of the lab's hosts: logs of units, installed packages, and files that a reset should have removed. */

import type { Lab } from '../../../src/lab/lab-file.ts';
import { onHost } from '../on-lab.ts';

const units = ['trivet-balancer', 'trivet-care', 'keepalived', 'trivet-vip-watch', 'trivet-etcd'];

/**
 * For each host: the last log lines of the units that keep the endpoint available, the last errors of the kubelet, the containers that were
 * restarted, failed units, and addresses. `lines`: of the journals.
 */
export async function hostDiagnostics({ name, machines }: Pick<Lab, 'name' | 'machines'>, lines = 40): Promise<string> {
  const journal = (which: string) => `journalctl --no-pager -o short-precise ${which}`;
  const command = `${journal(`-n ${lines - Math.ceil(lines / 4)} ${units.map((unit) => `-u ${unit}`).join(' ')}`)}
${journal('-n 500 -u kubelet')} | grep -E ': [EF][0-9]{4} ' | tail -n ${Math.ceil(lines / 4)}
ls /var/log/pods/kube-system_*/*/[1-9]*.log 2> /dev/null | sed -E 's|.*/([^/]*)/([0-9]+)[.]log$|restarted \\2 times: \\1|' | sort -u
systemctl --failed --no-legend; echo "addresses: $(hostname -I)"`;
  const outputs = await Promise.all(
    machines.map(async ({ name: machine }) => {
      const output = await onHost(name, machine, command, 20).catch((error: unknown) => ({ stdout: String(error) }));
      return `--- ${machine}\n${output.stdout.trimEnd()}`;
    }),
  );
  return outputs.join('\n');
}

const programs = ['haproxy', 'nginx', 'keepalived', 'ipvsadm', 'containerd'];

/** Versions of the packages that the endpoint depends on, on any host. */
export async function packageVersions({ name, machines }: Lab): Promise<Record<string, string>> {
  const listed = await Promise.all(
    machines.map(({ name: machine }) =>
      onHost(
        name,
        machine,
        `dpkg-query -W -f '\${Package} \${Version}\\n' ${programs.join(' ')} 2> /dev/null
grep -sE '^(${programs.join('|')}) ' /opt/trivet/tools/licences/ORIGIN
dpkg -s containerd > /dev/null 2>&1 || containerd --version 2> /dev/null | cut -d ' ' -f 1,3`,
      ),
    ),
  );
  const lines = listed.flatMap(({ stdout }) => stdout.split('\n')).filter((line) => / \S/.test(line));
  return Object.fromEntries(lines.map((line) => [line.split(' ')[0] ?? '', line.split(' ')[1] ?? '']).toSorted());
}

/** Files, processes and packages that a reset should have removed; empty if it did. */
export async function leftOn({ name }: Lab, machine: string): Promise<string> {
  const paths = [
    '/etc/kubernetes /var/lib/trivet /opt/trivet /etc/trivet /run/trivet-balancer /run/trivet-vip /run/trivet-care /var/lib/trivet-care /usr/local/bin/trivet /var/lib/trivet-etcd /usr/local/lib/trivet',
    '/usr/local/bin/kubelet /etc/keepalived /etc/haproxy /etc/nginx /etc/systemd/system/kubelet.service',
    '/etc/systemd/system/trivet-*',
  ];
  const command = [
    // Keeps the lab's own unit.
    `ls -d ${paths.join(' ')} 2> /dev/null | grep -v /trivet-lab-`,
    // On a host that `trivet lab fill` has visited, these directories keep its files.
    "find /etc/containerd /etc/cni /opt/cni $(test ! -e /srv/volumes || echo '! -type d') 2> /dev/null | grep -v 'example\\|podman'",
    'grep -l trivet /etc/hosts',
    'pgrep -x -l "kubelet|containerd|keepalived|etcd|kube-apiserver|haproxy|nginx"',
    'for d in /var/lib/etcd /var/lib/kubelet; do ls -A $d 2> /dev/null | grep -q . && echo $d; done',
    "dpkg -l containerd keepalived haproxy nginx nginx-light ipvsadm socat 2> /dev/null | grep '^ii'",
    'hostname -I | grep -wo 192.0.2.100',
    'nft list tables 2> /dev/null | grep trivet-care',
    'ip route show proto 116',
  ].join('; ');
  return (await onHost(name, machine, command)).stdout.trim();
}
