/** Judges a user-provided etcd by the answers of its endpoints to the control-plane nodes. Pure. */

import type { UserEtcdState } from '../../components/etcd/user-etcd-state.ts';
import type { Problem, Severity } from '../../model/check.ts';
import type { ClusterSpec, ForeignEtcd } from '../../model/cluster-spec.ts';
import { majority } from '../../model/quorum.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import { unlessIgnored } from './unless-ignored.ts';

export interface UserEtcdMember {
  readonly id: string;
  readonly name: string;
  readonly learner: boolean;
}

/** Why a control-plane node got no answer from an endpoint. */
export type EndpointFailure =
  | { readonly kind: 'silent' | 'refused' }
  /** sshd on that host forwards no connections, so the state is unknown. */
  | { readonly kind: 'no-tunnel' }
  /** untrusted: its certificate is not valid; rejected: it refuses the client certificate. */
  | { readonly kind: 'untrusted' | 'rejected' | 'not-etcd'; readonly detail: string };

export interface EndpointReply {
  readonly kind: 'etcd';
  readonly clusterId: string;
  readonly memberId: string;
  readonly members: readonly UserEtcdMember[];
  /** It has a leader, and the leader a quorum. */
  readonly healthy: boolean;
  /** Number of keys under /registry/, where Kubernetes stores its objects. */
  readonly registryKeys: number;
  /** 3.6.5 */
  readonly version: string;
}

export interface EndpointAnswer {
  /** Name of the control-plane node. */
  readonly from: string;
  readonly endpoint: string;
  readonly answer: EndpointReply | EndpointFailure;
}

interface Judged {
  readonly cluster: ClusterSpec;
  readonly etcd: ForeignEtcd;
  readonly answers: readonly EndpointAnswer[];
  readonly replies: readonly (EndpointAnswer & { readonly answer: EndpointReply })[];
  /** The data belong to this cluster: its id is recorded, or a control-plane node is complete. */
  readonly ours: boolean;
}

export function judgeUserEtcd(
  cluster: ClusterSpec,
  etcd: ForeignEtcd,
  answers: readonly EndpointAnswer[],
  states: readonly UserEtcdState[],
): readonly Problem[] {
  const replies = answers.flatMap((each) => (each.answer.kind === 'etcd' ? [{ ...each, answer: each.answer }] : []));
  const ids = new Set(replies.map(({ answer }) => answer.clusterId));
  const ours = states.some(({ completed, clusterId }) => completed || (clusterId !== undefined && ids.has(clusterId)));
  const judged = { cluster, etcd, answers, replies, ours };
  return [...endpointProblems(judged), ...oneCluster(judged), ...members(judged), ...otherKeys(judged), ...version(judged)];
}

/** A running cluster tolerates missing members while there is a quorum. */
function endpointProblems(judged: Judged): readonly Problem[] {
  const severity = judged.ours && hasQuorum(judged) ? 'warning' : 'error';
  return judged.answers.flatMap(({ from, endpoint, answer }): readonly Problem[] => {
    if (answer.kind === 'etcd') return [];
    const { message, remedy } = describe(endpoint, answer);
    return [{ severity: answer.kind === 'no-tunnel' ? 'warning' : severity, host: from, check: 'external-etcd', message, remedy }];
  });
}

function describe(endpoint: string, failure: EndpointFailure): { readonly message: string; readonly remedy: string } {
  switch (failure.kind) {
    case 'silent':
      return {
        message: `${endpoint} does not answer`,
        remedy: 'check that the host is up, and that its firewall admits every control-plane node',
      };
    case 'refused':
      return { message: `${endpoint} refuses connections`, remedy: 'start etcd there; its listen-client-urls must name that address' };
    case 'no-tunnel':
      return {
        message: `${endpoint} cannot be checked yet: sshd on this host forwards no connections`,
        remedy: 'none needed: it is checked again before kubeadm runs. AllowTcpForwarding in sshd_config permits the check now',
      };
    case 'untrusted':
      return {
        message: `${endpoint} has a certificate that spec.etcd.caFile did not sign (${failure.detail})`,
        remedy: "set caFile to the CA of the server certificates, which must contain the endpoints' names or addresses",
      };
    case 'rejected':
      return {
        message: `${endpoint} refuses the client certificate (${failure.detail})`,
        remedy: "set spec.etcd.certFile to a client certificate signed by etcd's trusted-ca-file",
      };
    case 'not-etcd':
      return {
        message: `${endpoint} is not an etcd endpoint: ${failure.detail}`,
        remedy: "set spec.etcd.endpoints to etcd's client URLs",
      };
  }
}

function oneCluster({ replies }: Judged): readonly Problem[] {
  const byCluster = Map.groupBy(replies, ({ answer }) => answer.clusterId);
  if (byCluster.size <= 1) return [];
  const parts = [...byCluster].map(([id, group]) => `${id}: ${[...new Set(group.map(({ endpoint }) => endpoint))].join(', ')}`);
  return [
    {
      severity: 'error',
      check: 'external-etcd',
      message: `the endpoints belong to ${byCluster.size} different etcd clusters (${parts.join('; ')})`,
      remedy: 'list the members of one cluster only',
    },
  ];
}

function members(judged: Judged): readonly Problem[] {
  const { cluster, etcd, replies, ours } = judged;
  if (replies.length === 0) return [];
  const { voters, quorum, healthy } = count(judged);
  const finding = (severity: Severity, message: string, remedy: string): Problem => ({ severity, check: 'external-etcd', message, remedy });
  const findings: Problem[] = [];
  if (!hasQuorum(judged)) {
    const message = `${healthy} of etcd's ${voters} voting members are healthy among the endpoints; the quorum of ${voters} is ${quorum}`;
    findings.push(finding('error', message, 'start the missing members, and list all members in spec.etcd.endpoints'));
  }
  if (voters % 2 === 0) {
    // An even number of endpoints in the file accepts it.
    const accepted = ours || etcd.endpoints.length % 2 === 0;
    const message = `etcd has ${voters} voting members: quorum ${quorum}, so it tolerates ${voters - quorum} failures, no more than ${voters - 1} members would`;
    findings.push(finding(accepted ? 'warning' : unlessIgnored(cluster, 'ExternalEtcdMembers'), message, 'add a member, or remove one'));
  }
  if (voters === 1)
    findings.push(finding('warning', 'etcd has one member: the API fails with it', 'use three members to tolerate one failure'));
  if (voters > etcd.endpoints.length) {
    const message = `etcd has ${voters} voting members, and spec.etcd.endpoints lists ${etcd.endpoints.length}`;
    findings.push(finding('warning', message, 'list all of them: apiservers use no others'));
  }
  return findings;
}

function hasQuorum(judged: Judged): boolean {
  const { quorum, healthy } = count(judged);
  return healthy >= quorum;
}

function count({ replies }: Judged): { readonly voters: number; readonly quorum: number; readonly healthy: number } {
  const list = replies[0]?.answer.members ?? [];
  const voting = new Set(list.filter(({ learner }) => !learner).map(({ id }) => id));
  const healthy = new Set(replies.flatMap(({ answer }) => (answer.healthy && voting.has(answer.memberId) ? [answer.memberId] : [])));
  return { voters: voting.size, quorum: majority(voting.size), healthy: healthy.size };
}

function otherKeys({ replies, etcd, ours }: Judged): readonly Problem[] {
  const keys = Math.max(0, ...replies.map(({ answer }) => answer.registryKeys));
  if (keys === 0 || ours) return [];
  return [
    {
      severity: 'error',
      check: 'foreign-cluster',
      message: `the etcd at ${etcd.endpoints.join(', ')} holds ${keys} keys of another Kubernetes cluster under /registry/`,
      remedy: `use another etcd; or if that cluster no longer exists, on a host with etcdctl: etcdctl --endpoints=${etcd.endpoints.join(',')} --cacert=${etcd.caFile} --cert=${etcd.certFile} --key=${etcd.keyFile} del /registry/ --prefix`,
      code: 'FOREIGN_CLUSTER',
    },
  ];
}

/** kubeadm 1.34 refuses older versions (MinExternalEtcdVersion in constants.go), but only when it runs. */
function version({ cluster, replies }: Judged): readonly Problem[] {
  const minor = Number(/^v1\.(\d+)/.exec(cluster.kubernetes.version)?.[1] ?? 0);
  const old = [...new Set(replies.flatMap(({ answer }) => (minor >= 34 && isOlder(answer.version, '3.5.24') ? [answer.version] : [])))];
  if (old.length === 0) return [];
  return [
    {
      severity: unlessIgnored(cluster, 'ExternalEtcdVersion'),
      check: 'external-etcd-version',
      message: `etcd is ${old.join(', ')}, and kubeadm ${cluster.kubernetes.version} requires 3.5.24 or later`,
      remedy: 'upgrade etcd one member at a time',
    },
  ];
}
