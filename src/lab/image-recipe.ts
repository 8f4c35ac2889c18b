/** The content of the root file system for practice hosts: a minimal Debian with sshd. */

import { createHash } from 'node:crypto';
import { hostScript } from '../local/host-script.ts';

/** Debian 13, 12 and 11; and Debian 12 as a stand-in for other distributions: see strip-image.sh. */
export const releases = ['trixie', 'bookworm', 'bullseye', 'stripped'] as const;
export type Release = (typeof releases)[number];

export interface ImageRecipe {
  readonly release: Release;
  /** Additional Debian packages, by name or as absolute paths of .deb files. */
  readonly packages: readonly string[];
}

export const minimalPackages = ['systemd', 'systemd-sysv', 'dbus', 'openssh-server', 'sudo'] as const;

/** Units that are useless or slow on a practice host, or expose the kernel of this computer. */
export const maskedUnits = [
  'apt-daily.timer',
  'apt-daily-upgrade.timer',
  'dpkg-db-backup.timer',
  'e2scrub_all.timer',
  'fstrim.timer',
  'getty@tty1.service',
  'console-getty.service',
  'systemd-networkd.service',
  'systemd-networkd-wait-online.service',
  'systemd-resolved.service',
  'systemd-timesyncd.service',
  'systemd-pstore.service',
  'modprobe@efi_pstore.service',
  'sshd-keygen.service',
  'sys-kernel-debug.mount',
  'sys-kernel-tracing.mount',
  'sys-kernel-config.mount',
  'sys-fs-fuse-connections.mount',
] as const;

export const preparationUnit = 'trivet-lab-prepare.service';

/**
 * nspawn mounts the cgroup tree read-only on cgroup v1, leaves / private although the kubelet needs it shared, and hides /sys/module,
 * where programs look for kernel features.
 */
const preparation = `[Unit]
Description=Make this container look like a machine
DefaultDependencies=no
Before=sysinit.target

[Service]
Type=oneshot
ExecStart=/bin/sh /usr/local/lib/trivet-lab-prepare

[Install]
WantedBy=sysinit.target
`;

/**
 * On a real host, all logins together get about as much CPU time as all pods. With cgroup v1, the systemd of a practice host does not manage
 * the cpu controller, so each process of a login would get that much: a batch of trivet's checks silenced the apiservers for seconds.
 */
const loginsInOneGroup = `[Service]
ExecStartPost=-/bin/sh -c 'cd /sys/fs/cgroup/cpu && mkdir -p user.slice && echo $MAINPID > user.slice/cgroup.procs'
`;

const preparationScript = hostScript('lab/prepare-container.sh');

/** Files of every image, by path. Changing them rebuilds all cached images. */
export const imageFiles: Readonly<Record<string, string>> = {
  [`etc/systemd/system/${preparationUnit}`]: preparation,
  'usr/local/lib/trivet-lab-prepare': preparationScript,
  'etc/systemd/system/ssh.service.d/10-lab.conf': loginsInOneGroup,
  // OpenSSH's default key exchange costs ten times the CPU time, and nobody can record a lab's traffic.
  'etc/ssh/sshd_config.d/10-lab.conf': 'HostKey /etc/ssh/ssh_host_ed25519_key\nUseDNS no\nKexAlgorithms curve25519-sha256\n',
  // CoreDNS does not start without a name server; this one refuses connections immediately.
  'etc/resolv.conf': 'nameserver 192.0.2.1\n',
  // sshd reads the first; Debian 13's systemd makes it a link to the second.
  'etc/default/locale': 'LANG=C.UTF-8\n',
  'etc/locale.conf': 'LANG=C.UTF-8\n',
  // The kernel log belongs to this computer and has the messages of all practice hosts.
  'etc/systemd/journald.conf.d/10-lab.conf': '[Journal]\nReadKMsg=no\n',
};

/** Files that must differ between hosts, or that contain data of the computer on which the image was built. */
export const removedPaths = [
  'etc/machine-id',
  'var/lib/dbus/machine-id',
  'etc/hostname',
  'etc/ssh/ssh_host_*',
  'var/lib/apt/lists/*',
  'var/cache/apt/*',
];

/** Returns the directory name of the image in the cache, which depends on the recipe. */
export function imageName(recipe: ImageRecipe): string {
  const stripping = recipe.release === 'stripped' ? [hostScript('lab/strip-image.sh')] : [];
  const all = [minimalPackages, maskedUnits, imageFiles, removedPaths, [...recipe.packages].sort(), ...stripping];
  const digest = createHash('sha256').update(JSON.stringify(all)).digest('hex').slice(0, 12);
  return `${recipe.release}-${recipe.packages.length === 0 ? 'minimal' : 'prepared'}-${digest}`;
}
