/** Runs the real scripts on real mounts, in separate namespaces: otherwise they would act on this computer. */

import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { REMOVE, script } from '../../engine/host-scripts.ts';
import { quote } from '../../model/quote.ts';
import { removeOwnFiles } from '../host/shared-directories.ts';
import { undoKubeadm } from './kubeadm-undo.ts';

const unshare = ['--mount', '--propagation', 'private', '--pid', '--fork', '--mount-proc', '--net'];
const canUnshare = spawnSync('unshare', [...unshare, 'true']).status === 0;

/** User data, mounted into a pod's volume whose name contains a space, which the kernel writes as \040. */
const volume = '/var/lib/kubelet/pods/1/volumes/a volume';
const mounts = `
mount -t tmpfs none /run && mount -t tmpfs none /mnt && mount -t tmpfs none /var/lib || exit 99
echo precious > /mnt/file
mkdir -p ${quote([volume])} && echo 1 > /var/lib/kubelet/pods/1/other
mount --bind /mnt ${quote([volume])} || exit 99
`;

function inNamespaces(...lines: readonly string[]) {
  const { status, stdout } = runSync('unshare', [...unshare, 'sh', '-c', [mounts, ...lines].join('\n')], {
    env: { PATH: '/usr/bin:/bin:/usr/sbin:/sbin' },
  });
  return { status, stdout };
}

const remove = quote(script(REMOVE, '/var/lib/kubelet'));

// Needs root and unprivileged use of unshare(1): containers without CAP_SYS_ADMIN skip these.
test.skipIf(!canUnshare)('undoKubeadm unmounts a volume whose path has a space; its data survive', () => {
  const undo = quote(undoKubeadm({ stackedEtcd: true }).argv);
  const result = inNamespaces(`${undo} > /dev/null 2>&1`, remove, 'echo "removed: $?"', 'ls /var/lib/kubelet 2>/dev/null', 'cat /mnt/file');
  expect(result).toEqual({ status: 0, stdout: 'removed: 0\nprecious\n' });
});

test.skipIf(!canUnshare)('REMOVE deletes nothing while anything is mounted below, and names the mount', () => {
  const result = inNamespaces(remove, 'echo "refused: $?"', 'cat /var/lib/kubelet/pods/1/other /mnt/file');
  expect(result).toEqual({ status: 0, stdout: `${volume}\nrefused: 3\n1\nprecious\n` });
});

const removeOwn = removeOwnFiles(['/var/lib/kubelet']);

test.skipIf(!canUnshare)('removeOwnFiles deletes nothing below a mount, also where the directory is a link', () => {
  const moved = 'mv /var/lib/kubelet /var/lib/moved && ln -s moved /var/lib/kubelet';
  const { stdout } = inNamespaces(moved, quote(removeOwn.argv), 'echo "refused: $?"', 'cat /mnt/file');
  expect(stdout).toMatch(/^\/var\/lib\/moved\/pods\/1\/volumes\/a volume is still mounted.*\nrefused: 1\nprecious\n$/);
});

test.skipIf(!canUnshare)('undoKubeadm hides the files of others from kubeadm reset, and they do not fail the check', () => {
  const { stdout } = inNamespaces(
    'mkdir /run/bin /var/lib/kubelet/seccomp && PATH=/run/bin:$PATH',
    "echo 'rm -rf /var/lib/kubelet/seccomp; echo ran > /run/kubeadm' > /run/bin/kubeadm && chmod +x /run/bin/kubeadm",
    `${quote(undoKubeadm({ stackedEtcd: true }).argv)} > /dev/null 2>&1`,
    `${quote(removeOwn.argv)} && ${quote(removeOwn.gone)} && cat /run/kubeadm && ls /var/lib/kubelet`,
  );
  expect(stdout).toBe('ran\nseccomp\n');
});

// nft is on every host, but not on every developer's computer.
test.skipIf(!canUnshare || spawnSync('nft', ['--version']).error !== undefined)(
  'undoKubeadm removes its chains also from a table that iptables refuses, and keeps the rules of others',
  () => {
    const rules = `table ip filter {
  chain KUBE-FORWARD { ct state invalid drop; }
  chain KUBE-FIREWALL { jump KUBE-FORWARD; }
  chain INPUT { type filter hook input priority 0; policy drop; ct state established,related accept; jump KUBE-FIREWALL; tcp dport { 22, 80 } accept; }
}`;
    const undo = quote(undoKubeadm({ stackedEtcd: true }).argv);
    const result = inNamespaces(
      `nft ${quote([rules])}`,
      `${undo} > /dev/null 2>&1`,
      'nft list table ip filter | grep -o -e "KUBE.*" -e "ct state.*" -e "tcp.*"',
    );
    expect(result).toEqual({ status: 0, stdout: 'ct state established,related accept\ntcp dport { 22, 80 } accept\n' });
  },
);
