/** The steps that joining a control-plane node and joining a worker have in common. */

import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { completedMarker } from '../../model/receipt.ts';
import { Secret } from '../../model/secret.ts';
import type { CommandAction, Step } from '../../model/step.ts';
import { fileStep, removeStep } from '../steps.ts';
import { durably } from './durably.ts';
import { discoveryByFile, discoveryKubeconfig, joinDocuments } from './kubeadm-config.ts';
import { joinCheckedMarker, undoKubeadm } from './kubeadm-undo.ts';
import { byJoin } from './kubernetes-state.ts';

/** On a tmpfs, so that a reboot deletes it. */
export const joinPath = '/run/trivet/join.yaml';
const discoveryPath = '/run/trivet/discovery.conf';

/** A complete control-plane node, through which the cluster can be queried; undefined before there is one. */
export async function completedMaster(cluster: Cluster, read: ReadFact): Promise<Host | undefined> {
  return (await byJoin(reachableHosts(cluster, masters(cluster)), read)).joined[0];
}

export interface JoinFiles {
  readonly cluster: Cluster;
  readonly host: Host;
  /** undefined in a dry run of a cluster that does not exist yet. */
  readonly token: Secret | undefined;
  readonly ca: string | undefined;
  /** For control-plane nodes. */
  readonly certificateKey: Secret | undefined;
}

/** The steps around a join: write its secrets, remove them, record that it is complete. */
export function joinFileSteps(phase: string, files: JoinFiles): { readonly open: readonly Step[]; readonly close: readonly Step[] } {
  const { cluster, host } = files;
  const documents = joinDocuments({
    cluster,
    host,
    discovery: discoveryByFile(discoveryPath, files.token?.reveal() ?? ''),
    certificateKey: files.certificateKey?.reveal(),
  });
  const file = (id: string, title: string, path: string, content: string | Secret) =>
    fileStep(host, `${phase}/${id}`, path, content, { title, mode: 0o600 });
  return {
    open: [
      file('config', 'write the join token and key', joinPath, new Secret(documents)),
      file('discovery', 'write the cluster CA for the join', discoveryPath, discoveryKubeconfig(cluster, files.ca ?? '')),
    ],
    // In this order: a host that is recorded as joined is not planned again, so its secrets must be gone by then.
    close: [
      removeStep(host, `${phase}/clean`, joinPath, 'remove the join token and key'),
      removeStep(host, `${phase}/clean-discovery`, discoveryPath, 'remove the join’s copy of the CA'),
      fileStep(host, `${phase}/completed`, completedMarker, '', { title: 'record that the host has joined' }),
    ],
  };
}

/**
 * Runs kubeadm's own checks of the host. They create no files, so a marker records that they passed; `later`, a file of the next phase,
 * proves it too. As the first step of a join it carries the undo of the entire join.
 */
export function kubeadmPreflight(cluster: Cluster, host: Host, phase: string, later = '/etc/kubernetes/pki/ca.crt'): Step {
  const marker = joinCheckedMarker;
  const step = kubeadmJoinPhase(host, phase, 'preflight', 'run kubeadm’s preflight checks', `test -e ${marker} || test -e ${later}`);
  // kubeadm ignores that the directory is not empty, for lost+found; a new member must never start with the data of an old one.
  const isMember = host.roles.includes('master') && cluster.etcd.name === 'stacked';
  const data = isMember ? "if [ -e /var/lib/etcd/member ]; then echo '/var/lib/etcd has the data of an earlier member'; exit 1; fi; " : '';
  const argv = ['sh', '-c', `${data}kubeadm join phase preflight --config ${joinPath} && touch ${marker}`];
  return { ...step, action: { ...step.action, argv }, undo: undoKubeadm({ stackedEtcd: isMember }) };
}

/** One phase of kubeadm join as a step; `check` is a shell condition that succeeds once the phase is complete. */
export function kubeadmJoinPhase(
  host: Host,
  phase: string,
  name: string,
  title: string,
  check: string,
): Step & { readonly action: CommandAction } {
  return {
    id: `${phase}/${name.replaceAll(' ', '-')}`,
    host: host.name,
    title,
    action: {
      kind: 'command',
      argv: durably(['kubeadm', 'join', 'phase', ...name.split(' '), '--config', joinPath]),
      check: ['sh', '-c', check],
      timeoutSeconds: 420,
      hint: `inspect the host: journalctl -u kubelet -n 50; tail /var/log/pods/kube-system_*/*/*.log`,
    },
  };
}

/**
 * The rest of kubeadm join after the phases in `done`: waits for the kubelet's certificate, labels a control-plane node, waits until it
 * serves.
 */
export function kubeadmJoinRest(host: Host, phase: string, done: readonly string[], check: string): Step {
  const step = kubeadmJoinPhase(host, phase, 'finish', 'finish the join: the kubelet’s certificate, the node’s role', check);
  return {
    ...step,
    action: { ...step.action, argv: durably(['kubeadm', 'join', '--config', joinPath, `--skip-phases=${done.join(',')}`]) },
  };
}
