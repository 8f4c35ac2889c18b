/** Preflight check: trivet can write its files, and the kernel runs the programs that it installs. */

import type { Unusable } from '../../../components/host/host-settings.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import { isNode, type Survey } from '../survey.ts';

export const directories: Judge<Survey> = ({ hosts }) =>
  hosts.flatMap(({ host, settings }) =>
    (settings?.unusable ?? []).flatMap((one): readonly Problem[] => {
      const finding = one.reason !== 'missing' || isNode(host) ? found(one) : undefined;
      return finding === undefined ? [] : [{ severity: 'error', host: host.name, check: one.reason, ...finding }];
    }),
  );

function found({ path, reason }: Unusable): Pick<Problem, 'message' | 'remedy'> | undefined {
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
    case 'old-program':
      return undefined;
    case 'missing':
      return {
        message: `there is no ${path}, as in some containers: the kubelet does not start`,
        remedy: `echo 'L ${path} - - - - /dev/console' > /etc/tmpfiles.d/kmsg.conf; systemd-tmpfiles --create /etc/tmpfiles.d/kmsg.conf`,
      };
  }
}
