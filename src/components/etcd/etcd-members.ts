/** The members that etcd reports to a host with client certificates. */

import type { EtcdAccess } from '../../model/etcd-topology.ts';
import type { Fact } from '../../model/fact.ts';
import { fieldsOf, listOf } from '../../model/json.ts';
import { jsonLines } from '../kubeadm/api-curl.ts';

export interface EtcdMember {
  readonly name: string;
  /** Empty until it has started. */
  readonly clientUrl: string;
  readonly peerUrl?: string | undefined;
  readonly learner: boolean;
  /** Whether it answered. */
  readonly healthy: boolean;
  readonly leader: boolean;
}

export interface MemberDetail extends EtcdMember {
  /** Hexadecimal, as etcdctl expects it. */
  readonly id: string;
  /** https://192.0.2.11:2380 */
  readonly peerUrl: string;
  /** The state is '' and 0 for a member that does not answer. */
  readonly version: string;
  readonly dbBytes: number;
  readonly dbBytesInUse: number;
  /** 0: unknown, since only etcd 3.6 and newer report it. */
  readonly quotaBytes: number;
  /** Active alarms, as etcd words them: `memberID:… alarm:NOSPACE`. */
  readonly errors: readonly string[];
}

/** The members that a quorum agrees on, for decisions. Empty if etcd does not answer, or has no quorum. */
export function etcdMembers(access: EtcdAccess): Fact<readonly MemberDetail[]> {
  return {
    name: `etcd-members ${access.endpoints.join(' ')} ${access.certFile}`,
    argv: membersCommand(access, { linearizable: true, connectSeconds: 2, seconds: 4 }),
    parse: ({ stdout }) => parseMembers(stdout),
  };
}

/** For reports. The list is the member's own, so that it is readable without a quorum. */
export function etcdView(access: EtcdAccess): Fact<readonly MemberDetail[]> {
  return {
    name: `etcd-view ${access.endpoints.join(' ')} ${access.certFile}`,
    argv: membersCommand(access, { linearizable: false, connectSeconds: 1, seconds: 3 }),
    parse: ({ stdout }) => parseMembers(stdout),
  };
}

interface Request {
  readonly linearizable: boolean;
  /** Time limits for each member. */
  readonly connectSeconds: number;
  readonly seconds: number;
}

/**
 * Uses etcd's HTTP gateway, because curl is the smaller program; etcdctl if a member has none, its gateway fails, or curl is older than 7.66. Without a quorum, a linearizable
 * request times out (curl's status 28), and etcdctl would only wait as long again.
 */
function membersCommand(access: EtcdAccess, { linearizable, connectSeconds, seconds }: Request): readonly string[] {
  const { endpoints, caFile, certFile, keyFile } = access;
  const command = `${etcdctl(access)} --command-timeout=4s --dial-timeout=2s`;
  const script = `post() { curl -s --noproxy '*' --connect-timeout ${connectSeconds} --max-time ${seconds} --cacert ${caFile} --cert ${certFile} --key ${keyFile} -w '\\n' "$@"; }
for endpoint do
  list=$(post -d '${JSON.stringify({ linearizable })}' "$endpoint/v3/cluster/member/list")
  status=$?
  case $list in *'"members"'*) break ;; esac
done
case $list in
  *'"members"'*)
    echo "$list"
    states=$(post -d '{}' -f -w '\\nhttp=%{http_code}\\n' -Z $(echo "$list" | grep -o '"clientURLs":\\["[^"]*' | sed 's|.*"||; s|$|/v3/maintenance/status|'))
    echo "$states"
    case $states in '' | *http=[45]*) ${command} endpoint status --cluster -w json ;; esac
    ;;
  *) ${linearizable ? '[ $status != 28 ] && ' : ''}${command} member list -w json && echo && ${command} endpoint status --cluster -w json ;;
esac`;
  return ['sh', '-c', script, 'etcd-members', ...endpoints];
}

/** The member at an address between the hosts. A learner that has not started has no name yet. */
export function memberAt<M extends Pick<EtcdMember, 'peerUrl' | 'clientUrl'>>(members: readonly M[], address: string): M | undefined {
  return members.find(({ peerUrl, clientUrl }) => [peerUrl, clientUrl].some((url) => url !== undefined && hostOf(url) === address));
}

export function hostOf(url: string): string | undefined {
  return URL.canParse(url) ? new URL(url).hostname : undefined;
}

/** The etcdctl command with endpoints and certificates, for a shell. */
export function etcdctl({ endpoints, caFile, certFile, keyFile }: EtcdAccess): string {
  return `etcdctl --endpoints=${endpoints.join(',')} --cacert=${caFile} --cert=${certFile} --key=${keyFile}`;
}

/** Parses the list of members and then their states, from the gateway (an object each) or from etcdctl (one list). */
export function parseMembers(stdout: string): readonly MemberDetail[] {
  const objects = jsonLines(withTextIds(stdout));
  const list = objects.map(fieldsOf).find(({ members }) => Array.isArray(members));
  const states = objects
    .flatMap((object) => (Array.isArray(object) ? object.map((each) => fieldsOf(fieldsOf(each).Status)) : [fieldsOf(object)]))
    .filter(({ members, header }) => members === undefined && header !== undefined);
  const byId = new Map(states.map((state) => [String(fieldsOf(state.header).member_id), state]));
  return listOf(list?.members).map((item) => {
    const member = fieldsOf(item);
    const state = byId.get(String(member.ID));
    return {
      id: BigInt(String(member.ID ?? 0)).toString(16),
      name: String(member.name ?? ''),
      clientUrl: String(listOf(member.clientURLs)[0] ?? ''),
      peerUrl: String(listOf(member.peerURLs)[0] ?? ''),
      learner: member.isLearner === true,
      healthy: state !== undefined,
      leader: state !== undefined && String(state.leader) === String(member.ID),
      version: String(state?.version ?? ''),
      dbBytes: Number(state?.dbSize ?? 0),
      dbBytesInUse: Number(state?.dbSizeInUse ?? 0),
      quotaBytes: Number(state?.dbSizeQuota ?? 0),
      errors: listOf(state?.errors).map(String),
    };
  });
}

/**
 * etcdctl prints ids as numbers that JavaScript would round. Where two members answer curl at the same time, it prints both objects before the
 * line ends of both.
 */
function withTextIds(stdout: string): string {
  return stdout.replaceAll(/("(?:ID|member_id|leader)":)(\d+)/g, '$1"$2"').replaceAll('}{"header":', '}\n{"header":');
}
