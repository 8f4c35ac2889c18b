/** Detects the environment of a host, which decides settings that users should not need to know. */

import type { Fact } from '../../model/fact.ts';

export interface HostEnvironment {
  readonly cgroupV1: boolean;
  readonly insideContainer: boolean;
  /** On in the kernel, and its parser is installed: minimal images lack it, and containerd could not load its profile. */
  readonly appArmor: boolean;
  /** Before Linux 5.13, which kube-proxy needs for nftables. */
  readonly oldKernel: boolean;
}

export const hostEnvironment: Fact<HostEnvironment> = {
  name: 'surroundings',
  argv: [
    'sh',
    '-c',
    'stat -f -c %T /sys/fs/cgroup; systemd-detect-virt --container || true; PATH=$PATH:/usr/sbin:/sbin; grep -qs Y /sys/module/apparmor/parameters/enabled && command -v apparmor_parser > /dev/null && echo Y || echo N; uname -r',
  ],
  parse: ({ stdout }) => {
    const [filesystem, virtualization, appArmor, kernel = ''] = stdout.split('\n');
    return {
      cgroupV1: filesystem !== 'cgroup2fs',
      insideContainer: virtualization !== 'none',
      appArmor: appArmor === 'Y',
      oldKernel: /^([1-4]\.|5\.(\d|1[0-2])\b)/.test(kernel),
    };
  },
};
