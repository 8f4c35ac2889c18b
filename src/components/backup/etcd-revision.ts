/** The newest revision of etcd that a host knows. */

import type { EtcdAccess } from '../../model/etcd-topology.ts';
import type { Fact } from '../../model/fact.ts';
import { etcdctl } from '../etcd/etcd-members.ts';

export interface EtcdRevision {
  /** Whether a member answered, with or without quorum; otherwise the revision is that of the data on the disk. */
  readonly answers: boolean;
  /** undefined: no data. */
  readonly revision: number | undefined;
}

/**
 * `data`: etcd's directory on this host; undefined: it has no member. etcdctl retries for its entire timeout where nothing listens, so curl
 * (exit status 7) finds that out first.
 */
export function etcdRevision(access: EtcdAccess, data: string | undefined): Fact<EtcdRevision> {
  const asked = access.endpoints.map(
    (endpoint) => `curl -sk --noproxy '*' --max-time 2 -o /dev/null ${endpoint}
[ $? -eq 7 ] || ${etcdctl({ ...access, endpoints: [endpoint] })} --command-timeout=3s --dial-timeout=2s endpoint status -w json 2> /dev/null`,
  );
  // A member that runs has locked its database. etcdutl reads all of it.
  const status = `db=${data}/member/snap/db; [ -f "$db" ] && flock -ns "$db" true &&
  timeout $((10 + $(stat -c %s "$db") / 20000000)) etcdutl snapshot status "$db" -w json 2> /dev/null`;
  const stored = data === undefined ? 'true' : status;
  return {
    name: `etcd-revision ${access.endpoints.join(' ')}`,
    argv: ['sh', '-c', `answers=$(\n${asked.join('\n')}\n)\nif [ -n "$answers" ]; then echo "answers $answers"; else ${stored}; fi\ntrue`],
    timeoutSeconds: data === undefined ? 30 : 600,
    parse: ({ stdout }) => {
      const revisions = [...stdout.matchAll(/"revision":(\d+)/g)].map(([, revision]) => Number(revision));
      return { answers: stdout.startsWith('answers '), revision: revisions.length === 0 ? undefined : Math.max(...revisions) };
    },
  };
}
