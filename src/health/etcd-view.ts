/** What etcd reports to one host: its members, and the state of each. */

import { type EtcdMember, etcdctl } from '../components/etcd/etcd-members.ts';
import { jsonLines } from '../components/kubeadm/api-curl.ts';
import type { EtcdAccess } from '../model/etcd-topology.ts';
import type { Fact } from '../model/fact.ts';
import { fieldsOf, listOf } from '../model/json.ts';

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

/**
 * Uses etcd's HTTP gateway, because curl is the smaller program; etcdctl where a user's etcd has none. The list is the
 * member's own, so that it is readable without a quorum.
 */
export function etcdView({ endpoints, ...files }: EtcdAccess): Fact<readonly MemberDetail[]> {
  const { caFile, certFile, keyFile } = files;
  const command = `${etcdctl({ endpoints, ...files })} --command-timeout=4s --dial-timeout=2s`;
  return {
    name: `etcd-view ${endpoints.join(' ')} ${certFile}`,
    argv: [
      'sh',
      '-c',
      `post() { curl -s --noproxy '*' --connect-timeout 1 --max-time 3 --cacert ${caFile} --cert ${certFile} --key ${keyFile} -d '{}' -w '\\n' "$@"; }
for endpoint do
  list=$(post "$endpoint/v3/cluster/member/list")
  case $list in *'"members"'*) break ;; esac
done
case $list in
  *'"members"'*)
    echo "$list"
    post -Z $(echo "$list" | grep -o '"clientURLs":\\["[^"]*' | sed 's|.*"||; s|$|/v3/maintenance/status|')
    ;;
  *) ${command} member list -w json; echo; ${command} endpoint status --cluster -w json ;;
esac`,
      'etcd-view',
      ...endpoints,
    ],
    parse: ({ stdout }) => parseEtcdView(stdout),
  };
}

/** Parses the list of members and then their states, from the gateway (an object each) or from etcdctl (one list). */
export function parseEtcdView(stdout: string): readonly MemberDetail[] {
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
