/** Whether a member fails at every start, because it has forgotten what the others have counted on. */

import type { Fact } from '../../model/fact.ts';
import { etcdDataDirectory, etcdUnit } from './etcd-paths.ts';
import { usualDataDirectory } from './stacked/data-directory.ts';

/** Ends etcd's panic `tocommit(5312) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?` */
const panic = 'Was the raft log corrupted, truncated, or lost';

/** Of the last two runs, because the newest one may have just begun. kubeadm's undo deletes the logs, so they are of this member. */
const logs = {
  stacked: 'ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log | head -n 2 | xargs -r tail -q -n 200',
  hosted: `journalctl -u ${etcdUnit} -n 400 -o cat --no-pager`,
};

/**
 * A member that is refused at its first start (`member count is unequal`, `has already been bootstrapped`) leaves an empty database, and no
 * log. The user's manifest may name another place for the log.
 */
const withoutLog = {
  stacked: `${lacksWal(usualDataDirectory)} && ! grep -qe --wal-dir /etc/kubernetes/manifests/etcd.yaml`,
  hosted: lacksWal(etcdDataDirectory),
};

function lacksWal(directory: string): string {
  return `[ -d ${directory}/member ] && [ ! -e ${directory}/member/wal ]`;
}

/**
 * missing: it cannot start. behind: it panics, but can recover once another leader is elected; so that is only meaningful for a member that
 * does not answer.
 */
export function lostRaftLog(topology: keyof typeof logs): Fact<'missing' | 'behind' | undefined> {
  const script = `if ${withoutLog[topology]}; then echo missing
else { ${logs[topology]}; } 2> /dev/null | grep -F '${panic}' > /dev/null; fi`;
  return {
    name: 'lost-raft-log',
    argv: ['sh', '-c', script],
    parse: ({ code, stdout }) => (stdout.trim() === 'missing' ? 'missing' : code === 0 ? 'behind' : undefined),
  };
}
