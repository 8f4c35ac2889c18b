/** Finds what killed runs may have left: on hosts, and on this computer. */

import { readdir, readFile } from 'node:fs/promises';
import { onHost } from '../on-lab.ts';

const traces = [
  'ls -d /run/trivet/*.yaml /run/trivet/*.conf /run/trivet/*.stdin /run/trivet-certs.* /run/trivet-check.* /var/lib/trivet/packages.tar /var/lib/trivet/images/* /var/tmp/trivet-* /usr/sbin/policy-rc.d* 2>/dev/null',
  "find /etc /opt/trivet /usr/local /var/lib/trivet /run/trivet -xdev \\( -name '*.trivet-new' -o -name '.*.??????' -newer /etc/machine-id -type f \\) 2>/dev/null",
  'dpkg --audit 2> /dev/null; ls -d /opt/trivet/tools-new 2> /dev/null',
];

/** Secrets, partial files and uploaded archives on a host; empty: none. */
export async function tracesOn(lab: string, machine: string): Promise<string> {
  return (await onHost(lab, machine, traces.join('; '))).stdout;
}

/** Commands of the ssh processes on this computer that connect to this lab. */
export async function sshProcesses(lab: string): Promise<readonly string[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  const commands = await Promise.all(pids.map((pid) => readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')));
  const environments = await Promise.all(pids.map((pid) => readFile(`/proc/${pid}/environ`, 'utf8').catch(() => '')));
  return commands.filter(
    (command, index) => /(^|\/)ssh\0/.test(command) && (environments[index] ?? '').includes(`TRIVET_LAB_ENTERED=${lab}\0`),
  );
}
