/** Directories that Kubernetes and containerd share with other programs and with the owner of the host, and which names in them are the cluster's. */

import { hostScript } from '../../local/host-script.ts';
import type { Fact } from '../../model/fact.ts';
import type { UndoCommand } from '../../model/step.ts';

/** What interrupted replacements of a file leave beside it. */
const temporary = ['*.trivet-*', '.*.trivet-*', '.*.pair', '.*.pair.old', '.*.pair.new'];

const pairs = (...names: readonly string[]) => [...names.flatMap((name) => [`${name}.crt`, `${name}.key`]), ...temporary];

/** Shell patterns by directory, each directory before its parent. kubelet.conf is last: while it exists, the host counts as a node. */
const ownNames: Readonly<Record<string, readonly string[]>> = {
  '/var/lib/etcd': ['member', 'trivet-*', 'before-????????T??????Z'],
  '/var/lib/kubelet': [
    ...['pods', 'pods-api', 'plugins', 'plugins_registry', 'plugin-containers', 'pod-resources', 'device-plugins', 'checkpoints', 'pki'],
    ...['config.yaml', 'instance-config.yaml', 'kubeadm-flags.env', 'image_manager', '*_state', ...temporary],
  ],
  '/var/lib/cni/networks': ['trivet'],
  '/var/lib/cni/results': ['trivet-*', 'cni-loopback-*'],
  '/var/lib/cni': [],
  '/var/log/pods': ['*_*_*'],
  '/var/log/containers': ['*_*_*.log'],
  '/var/lib/containerd': ['io.containerd.*', 'tmpmounts'],
  '/opt/containerd/bin': [],
  '/opt/containerd/lib': [],
  '/opt/containerd': [],
  '/etc/kubernetes/manifests': ['etcd.yaml', 'kube-apiserver.yaml', 'kube-controller-manager.yaml', 'kube-scheduler.yaml', ...temporary],
  '/etc/kubernetes/pki/etcd': pairs('ca', 'server', 'peer', 'healthcheck-client'),
  '/etc/kubernetes/pki': [
    ...['sa.key', 'sa.pub', 'secret-keys.yaml*', 'cluster-id'],
    ...pairs('ca', 'apiserver', 'apiserver-kubelet-client', 'apiserver-etcd-client', 'front-proxy-ca', 'front-proxy-client'),
  ],
  '/etc/kubernetes/files': ['[0-9a-f]'.repeat(12)],
  '/etc/kubernetes': [
    ...temporary,
    ...['trivet-standard', 'trivet-strict'],
    ...['admin', 'super-admin', 'controller-manager', 'scheduler', 'bootstrap-kubelet', 'kubelet'].map((name) => `${name}.conf`),
  ],
};

/** Whether others may have files in it: it is never deleted as a whole. */
export function isShared(path: string): boolean {
  return path in ownNames;
}

/** Removes the cluster's files from shared directories, and the directories that are empty afterwards. */
export function removeOwnFiles(directories: readonly string[]): UndoCommand {
  return { argv: run('remove', directories), gone: run('check', directories) };
}

/** The paths that removeOwnFiles leaves. */
export function othersFiles(directories: readonly string[]): Fact<readonly string[]> {
  return {
    name: `others-files ${directories.join(' ')}`,
    argv: run('others', directories),
    parse: ({ stdout }) => stdout.split('\n').filter((path) => path !== '' && !isShared(path)),
  };
}

const program = hostScript('components/host/remove-own.sh');

function run(verb: string, directories: readonly string[]): readonly string[] {
  const chosen = Object.entries(ownNames).filter(([path]) => directories.some((top) => `${path}/`.startsWith(`${top}/`)));
  return ['sh', '-c', program, 'remove-own', verb, ...chosen.flatMap(([path, names]) => [path, names.join(' ')])];
}
