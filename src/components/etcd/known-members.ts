/** The members that the etcd on a host knows, even while it has no quorum. */

import type { EtcdAccess } from '../../model/etcd-topology.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { EtcdMember } from './etcd-members.ts';

/** Without their health, which one member alone cannot tell. Empty if etcd does not run on this host. */
export type KnownMember = Pick<EtcdMember, 'name' | 'clientUrl' | 'peerUrl' | 'learner'>;

/** `etcdctl member list` needs a quorum. New members read the list where etcd's peers connect, which answers without one. */
export function knownMembers({ internalAddress }: Host, { caFile, certFile, keyFile }: EtcdAccess): Fact<readonly KnownMember[]> {
  return {
    name: `known-members ${internalAddress}`,
    argv: [
      ...['curl', '-sf', '--noproxy', '*', '--max-time', '3', '--cacert', caFile, '--cert', certFile, '--key', keyFile],
      `https://${internalAddress}:2380/members`,
    ],
    parse: ({ code, stdout }) => (code === 0 ? parseKnownMembers(stdout) : []),
  };
}

export function parseKnownMembers(json: string): readonly KnownMember[] {
  const members: readonly MemberObject[] = JSON.parse(json);
  return members.map(({ name = '', clientURLs, peerURLs, isLearner = false }) => ({
    name,
    clientUrl: clientURLs?.[0] ?? '',
    peerUrl: peerURLs?.[0],
    learner: isLearner,
  }));
}

interface MemberObject {
  readonly name?: string;
  readonly clientURLs?: readonly string[];
  readonly peerURLs?: readonly string[];
  readonly isLearner?: boolean;
}
