/** Preflight check: trivet can write its files, the kernel runs the programs that it installs, and the host has those that it does not. */

import type { Unusable } from '../../../components/host/host-settings.ts';
import type { HostIdentity } from '../../../components/host/identity.ts';
import { getsTools } from '../../../components/tools/installed-tools.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import { isMaster, isNode, type Survey } from '../survey.ts';
import { installCommand } from './programs.ts';

const packageOf: Readonly<Record<string, string>> = { awk: 'gawk', find: 'findutils', useradd: 'passwd', cmp: 'diffutils' };
/** And for certificates; cmp also for the kubelet's settings. */
const forBackups = ['tar', 'gzip', 'cmp'];

/** Under `programs`, up offers a bundle, which has them. */
const checkOf = ({ path, reason }: Unusable): string => (reason === 'old-program' || forBackups.includes(path) ? 'programs' : reason);

export const directories: Judge<Survey> = ({ cluster, hosts }) =>
  hosts.flatMap(({ host, settings, identity, tools }) => {
    const matters = ({ path, reason }: Unusable): boolean => {
      if (reason === 'old-program') return !getsTools(cluster, host, tools) && cluster.scheme.packages(cluster, host).includes(path);
      if (forBackups.includes(path))
        return !getsTools(cluster, host, tools) && (isMaster(host) || host.roles.includes('etcd') || (path === 'cmp' && isNode(host)));
      return reason !== 'missing' || isNode(host);
    };
    return (settings?.unusable ?? [])
      .filter(matters)
      .map((one): Problem => ({ severity: 'error', host: host.name, check: checkOf(one), ...found(one, identity.os) }));
  });

function found({ path, reason }: Unusable, os: HostIdentity['os']): Pick<Problem, 'message' | 'remedy'> {
  switch (reason) {
    case 'read-only':
      return {
        message: `${path} is read-only`,
        remedy: `the kernel does that after an error of the disk: dmesg | grep -iE "error|remount"; else: mount -o remount,rw "$(stat -c %m ${path}/)"`,
      };
    case 'noexec':
      return {
        message: `${path} is mounted with noexec: its programs cannot run`,
        remedy: `mount -o remount,exec "$(stat -c %m ${path}/)", and remove noexec from /etc/fstab`,
      };
    case 'no-directory':
      return {
        message: `${path} is a file, or a link that leads to no directory`,
        remedy: `mount or create its target, or move it away: ls -ld ${path}`,
      };
    case 'foreign':
      return { message: `${path} is in the way of trivet’s programs`, remedy: `move it away: mv -T ${path} /opt/former-tools` };
    case 'no-program':
      return { message: `${path} is not installed`, remedy: installCommand(os, [packageOf[path] ?? path]) };
    case 'old-program':
      return {
        message: `its ${path} is older than ${path === 'nginx' ? '1.19.5' : '2.3'}, and would refuse trivet’s settings`,
        remedy: 'update it, or use that of a bundle: remove spec.programs from the cluster file',
      };
    case 'missing':
      return {
        message: `there is no ${path}, as in some containers: the kubelet does not start`,
        remedy: `echo 'L ${path} - - - - /dev/console' > /etc/tmpfiles.d/kmsg.conf; systemd-tmpfiles --create /etc/tmpfiles.d/kmsg.conf`,
      };
  }
}
