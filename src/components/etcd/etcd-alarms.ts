/** etcd's alarms, under which it refuses writes: as problems, with the commands that clear them. */

import type { Check, Problem } from '../../model/check.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { mebibytes } from '../../model/text.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { quotaBytes } from './etcd-config.ts';
import { etcdctl, type MemberDetail } from './etcd-members.ts';
import { membersSeenBy } from './members-seen-by.ts';

export const defaultQuota = 2 * 1024 ** 3;

/** For operations that write to the cluster. */
export const etcdAlarms: Check = {
  name: 'etcd-state',
  run: async ({ cluster, read }) => alarmProblems(cluster, await runningMembers(cluster, read)),
};

/** For `up`, which clears NOSPACE if the quota in the cluster file leaves room. Also refuses a quota that would raise that alarm. */
export const etcdHasRoom: Check = {
  name: 'etcd-state',
  run: async ({ cluster, read }) => {
    const members = await runningMembers(cluster, read);
    const size = Math.max(0, ...members.map(({ dbBytes }) => dbBytes));
    const present = presentQuota(members);
    const wanted = quotaBytes(cluster) ?? (cluster.etcd.name === 'hosted' ? defaultQuota : present);
    if (alarmed(members, 'NOSPACE').length > 0 || alarmed(members, 'CORRUPT').length > 0) {
      // No member restarts while another one is off.
      const quota = members.every(({ healthy }) => healthy) ? wanted : present;
      const clears = cluster.etcd.name !== 'foreign' && alarmed(members, 'CORRUPT').length === 0 && hasRoom(size, quota);
      return clears ? [] : alarmProblems(cluster, members);
    }
    if (size < wanted || wanted >= present) return [];
    const message = `etcd's database has ${mebibytes(size)}: with a quota of ${mebibytes(wanted)}, it would refuse all writes`;
    return [problem(message, `set spec.etcd.quota to ${enough(size)} or more in the cluster file`)];
  },
};

/** Every member reports the alarms of all. Pure. */
export function alarmProblems(cluster: Cluster, members: readonly MemberDetail[]): readonly Problem[] {
  const [full, corrupt] = [alarmed(members, 'NOSPACE'), alarmed(members, 'CORRUPT')];
  const [master] = masters(cluster);
  if (master === undefined || full.length + corrupt.length === 0) return [];
  const there = `on a control-plane node: e='${etcdctl(cluster.etcd.access(cluster, master))} --command-timeout=10m'`;
  const size = Math.max(...members.map(({ dbBytes }) => dbBytes));
  const down = members.filter(({ healthy }) => !healthy).map(({ name }) => name);
  const start = down.length === 0 ? '' : `bring ${down.join(' and ')} back, `;
  const raise =
    cluster.etcd.name === 'foreign'
      ? 'raise --quota-backend-bytes of your etcd, and disarm the alarm'
      : `${start}set spec.etcd.quota to ${enough(size)} or more in the cluster file, and run trivet up`;
  const revision = `$($e endpoint status -w fields | sed -n 's/^"Revision" : //p' | head -n 1)`;
  const noSpace = problem(
    `etcd has the alarm NOSPACE at ${mebibytes(size)}: it refuses all writes`,
    hasRoomNow(members)
      ? `there is room again, so only the alarm is left: ${cluster.etcd.name === 'foreign' ? `${there}; $e alarm disarm` : 'run trivet up, or trivet etcd defrag'}`
      : cluster.etcd.name !== 'foreign'
        ? `${raise}. Or free what is unused: trivet etcd defrag`
        : `${raise}. Or free space, ${there}; $e compact ${revision}; $e defrag --cluster; $e alarm disarm`,
  );
  const odd = members.find(({ id }) => corrupt.includes(id));
  const rejoin = cluster.etcd.name === 'foreign' ? 'add it again without its data' : `trivet replace ${odd?.name ?? 'NAME'}`;
  const differs = problem(
    `etcd has the alarm CORRUPT: ${odd === undefined ? 'its members have different data' : `the data of ${odd.name} differ`}, and it refuses all requests`,
    `do not restart members. Find the one that differs, ${there}; $e endpoint hashkv --cluster. Then: $e member remove ${odd?.id ?? 'ID'}; $e alarm disarm; ${rejoin}`,
  );
  return [...(full.length > 0 ? [noSpace] : []), ...(corrupt.length > 0 ? [differs] : [])];
}

export function hasRoomNow(members: readonly MemberDetail[]): boolean {
  return members.some(({ healthy }) => healthy) && hasRoom(Math.max(...members.map(({ dbBytes }) => dbBytes)), presentQuota(members));
}

/** The ids of the members that have raised the alarm; 0 if etcd does not name one. */
export function alarmed(members: readonly MemberDetail[], alarm: 'NOSPACE' | 'CORRUPT'): readonly string[] {
  const texts = members.flatMap(({ errors }) => errors).filter((text) => text.includes(alarm));
  return texts.map((text) => BigInt(/memberID: *(\d+)/.exec(text)?.[1] ?? 0).toString(16));
}

/** Empty before the cluster exists, and without a quorum. */
export async function runningMembers(cluster: Cluster, read: ReadFact): Promise<readonly MemberDetail[]> {
  const master = await completedMaster(cluster, read);
  if (master === undefined) return [];
  return membersSeenBy(cluster, [master, ...reachableHosts(cluster, masters(cluster)).filter((host) => host !== master)], read);
}

function problem(message: string, remedy: string): Problem {
  return { severity: 'error', check: 'etcd-state', message, remedy };
}

/** The smallest quota among the healthy members; Infinity without any. */
function presentQuota(members: readonly MemberDetail[]): number {
  return Math.min(...members.filter(({ healthy }) => healthy).map((member) => member.quotaBytes || defaultQuota));
}

const hasRoom = (bytes: number, quota: number) => bytes < 0.95 * quota;
const enough = (bytes: number) => `${Math.max(2, Math.ceil((1.5 * bytes) / 1024 ** 3))}Gi`;
