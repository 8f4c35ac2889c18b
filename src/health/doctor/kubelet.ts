/** Subjects: the kubelet will start again, and nothing updates or configures it behind the cluster's back. */

import { swapAtBoot, withoutSwap } from '../../components/host/swap.ts';
import { flagsInFiles, kubeletFlagFiles, removedSince } from '../../components/kubelet/removed-flags.ts';
import { error, type Finding, type Subject, warning } from './subject.ts';

export const swap: Subject = {
  means: 'The kubelet does not start while swap is on.',
  see: 'cat /proc/swaps; grep swap /etc/fstab; systemctl list-units --type=swap --all',
  reads: {
    swaps: 'tail -n +2 /proc/swaps',
    'swap-at-boot': swapAtBoot,
    'kubelet-config': 'cat /var/lib/kubelet/config.yaml',
  },
  judge: ({ hosts }) =>
    hosts.flatMap(({ host, isNode, lines, text }): readonly Finding[] => {
      if (!isNode || /^failSwapOn: *false/m.test(text('kubelet-config'))) return [];
      const on = lines('swaps').map((line) => line.split(/\s+/)[0] ?? '');
      const sources = lines('swap-at-boot');
      const remedy = withoutSwap(sources);
      if (on.length > 0) return [error(host.name, `swap is on (${on.join(', ')}): the kubelet will not start again`, remedy)];
      return sources.length === 0 ? [] : [warning(host.name, `swap returns at the next boot (${sources.join(', ')})`, remedy)];
    }),
};

export const kubeletFlags: Subject = {
  means: 'The running kubelet was started without these flags; the next start fails.',
  see: 'systemctl cat kubelet; cat /etc/default/kubelet /var/lib/kubelet/kubeadm-flags.env',
  reads: {
    'kubelet-flags': flagsInFiles([...kubeletFlagFiles, '/var/lib/kubelet/kubeadm-flags.env']),
  },
  judge: ({ hosts, facts }) =>
    hosts.flatMap(({ host, lines }) => {
      const version = facts.nodes.find(({ name }) => name === host.name)?.kubeletVersion ?? '';
      return lines('kubelet-flags').flatMap((line) => {
        const [, file = '', flag = ''] = /^(\S+?):--(\S+)$/.exec(line) ?? [];
        const removed = removedSince(flag, version);
        if (removed === undefined) return [];
        return [error(host.name, `${file} sets --${flag}, which the kubelet no longer has since ${removed}`, `remove it from ${file}`)];
      });
    }),
};

export const containerRuntime: Subject = {
  means: 'Pods are killed at random under memory pressure, or cannot start because their pause image is missing.',
  see: 'grep -nE "SystemdCgroup|sandbox" /etc/containerd/config.toml; grep cgroupDriver /var/lib/kubelet/config.yaml',
  reads: { 'containerd-config': "grep -hE '^ *(SystemdCgroup|sandbox_image|sandbox) *=' /etc/containerd/config.toml" },
  judge: ({ hosts, facts }) =>
    hosts.flatMap(({ host, isNode, text }): readonly Finding[] => {
      const version = facts.nodes.find(({ name }) => name === host.name)?.runtimeVersion ?? '';
      if (!isNode || !version.startsWith('containerd://')) return [];
      // containerd 2 tells the kubelet its driver.
      const systemd = version.startsWith('containerd://1.') && /^cgroupDriver: *systemd/m.test(text('kubelet-config'));
      const config = text('containerd-config');
      return [
        ...(systemd && !/SystemdCgroup *= *true/.test(config)
          ? [
              error(
                host.name,
                'the kubelet uses the cgroup driver systemd, and containerd cgroupfs',
                'set SystemdCgroup = true in /etc/containerd/config.toml; systemctl restart containerd',
              ),
            ]
          : []),
        ...(config.includes('"k8s.gcr.io/')
          ? [
              warning(
                host.name,
                'containerd gets the pause image from k8s.gcr.io, which has been frozen since 2023',
                'use registry.k8s.io/pause in /etc/containerd/config.toml; systemctl restart containerd',
              ),
            ]
          : []),
      ];
    }),
};

export const packageHolds: Subject = {
  means: 'An automatic update may install another version, on all hosts on the same morning.',
  see: 'apt-mark showhold',
  // biome-ignore lint/suspicious/noTemplateCurlyInString: dpkg-query's format
  reads: { packages: "dpkg-query -W -f '${db:Status-Want} ${db:Status-Status} ${Package}\\n' kubelet kubeadm" },
  judge: ({ hosts }) =>
    hosts.flatMap(({ host, lines }) => {
      const free = lines('packages').flatMap((line) => (line.startsWith('install installed ') ? [line.split(' ')[2] ?? ''] : []));
      return free.length === 0
        ? []
        : [warning(host.name, `the packages ${free.join(' and ')} are not held back`, `apt-mark hold ${free.join(' ')}`)];
    }),
};
