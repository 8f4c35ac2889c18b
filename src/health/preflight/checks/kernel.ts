/** Preflight check: the kernel has the modules and control groups that containers need. */

import type { HostKernel, KernelFeature } from '../../../components/host/kernel.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import type { Cluster } from '../../../model/cluster.ts';
import type { Host } from '../../../model/host.ts';
import { refusesCgroupV1 } from '../../../versions/versions.ts';
import { isNode, type Survey } from '../survey.ts';
import { unlessIgnored } from '../unless-ignored.ts';

export const kernel: Judge<Survey> = ({ cluster, hosts }) =>
  hosts.flatMap((surveyed) =>
    surveyed.kernel === undefined
      ? []
      : [
          ...features(surveyed.kernel, neededFeatures(cluster, surveyed.host)),
          ...(isNode(surveyed.host) ? controlGroups(cluster, surveyed.kernel) : []),
        ].map((finding) => ({
          ...finding,
          host: surveyed.host.name,
        })),
  );

/** Derives the modules that a scheme needs from its packages. */
function neededFeatures(cluster: Cluster, host: Host): readonly KernelFeature[] {
  const packages = cluster.scheme.packages(cluster, host);
  return [
    ...(isNode(host) ? (['overlay', 'br_netfilter'] as const) : []),
    ...(isNode(host) || packages.includes('nftables') ? (['nf_tables'] as const) : []),
    ...(packages.includes('ipvsadm') ? (['ip_vs'] as const) : []),
  ];
}

function features({ features, release }: HostKernel, needed: readonly KernelFeature[]): readonly Problem[] {
  return needed
    .filter((name) => features[name] === 'absent')
    .map((name) => ({
      severity: 'error',
      check: 'kernel-modules',
      message: `kernel ${release} has no ${name}: not built in, not loaded, not in /lib/modules/${release}`,
      remedy:
        name === 'ip_vs'
          ? 'boot a kernel with IPVS (Debian’s linux-image-amd64 has the module ip_vs; containers use the kernel of their host), or choose proxy: haproxy'
          : `run modprobe ${name} for the reason; after a kernel upgrade reboot, and on a cloud kernel install its extra modules`,
    }));
}

function controlGroups(cluster: Cluster, { cgroupVersion, memoryCgroup }: HostKernel): readonly Problem[] {
  const findings: Problem[] = [];
  if (!memoryCgroup) {
    findings.push({
      severity: unlessIgnored(cluster, 'SystemVerification'),
      check: 'memory-cgroup',
      message: 'the memory control group is off',
      remedy: 'boot the kernel with cgroup_enable=memory (Raspberry Pi: in /boot/firmware/cmdline.txt)',
    });
  }
  if (cgroupVersion === 1) {
    const refused = refusesCgroupV1(cluster.kubernetes.version);
    const severity = refused ? unlessIgnored(cluster, 'SystemVerification') : 'warning';
    findings.push({
      severity,
      check: 'cgroup-v1',
      message:
        refused && severity === 'warning'
          ? 'control groups are version 1: the cluster file accepts that, but Kubernetes will drop it'
          : 'control groups are version 1, which the kubelet refuses by default from 1.35 on',
      remedy: refused
        ? 'boot with systemd.unified_cgroup_hierarchy=1; or accept it with spec.kubernetes.ignorePreflightErrors: [SystemVerification]'
        : 'boot with systemd.unified_cgroup_hierarchy=1 before upgrading to 1.35',
    });
  }
  return findings;
}
