/** Compares the members of a stacked etcd with the control-plane nodes. */

import type { MemberDetail } from '../components/etcd/etcd-members.ts';
import type { Problem } from '../model/check.ts';
import type { Host } from '../model/host.ts';

/** Learners are reported by their own check. */
export function memberProblems(controlPlane: readonly Host[], members: readonly MemberDetail[]): readonly Problem[] {
  const problem = (message: string, remedy: string): Problem => ({ severity: 'error', check: 'etcd', message, remedy });
  // A member that has never started has no name yet.
  const isOf = (member: MemberDetail, host: Host) =>
    member.name === host.name || URL.parse(member.peerUrl)?.hostname === host.internalAddress;
  return [
    ...controlPlane
      .filter((host) => !members.some((member) => isOf(member, host)))
      .map(({ name }) =>
        problem(`${name} is a control-plane node without an etcd member`, `trivet up joins it; on ${name}: journalctl -u kubelet`),
      ),
    ...members
      .filter((member) => !controlPlane.some((host) => isOf(member, host)))
      .map(({ id, name, peerUrl }) =>
        problem(
          `etcd still counts ${name || 'a member that never started'} (${peerUrl}), which is not a control-plane node: it uses up a failure that etcd could tolerate`,
          `trivet remove ${name || 'NAME'}; or, on a control-plane node: ${memberCommand} member remove ${id}`,
        ),
      ),
  ];
}

/** etcdctl on a control-plane node of kubeadm. */
export const memberCommand =
  'etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key';
