/** Decides what `trivet etcd defrag` does: member by member, the leader last. */

import { alarmed, alarmProblems, hasRoomNow } from '../../components/etcd/etcd-alarms.ts';
import { type MemberDetail, memberAt } from '../../components/etcd/etcd-members.ts';
import { memberHosts, membersSeenBy } from '../../components/etcd/members-seen-by.ts';
import { servePhase } from '../../components/maintenance/host-turns.ts';
import { hostPhase, maintenanceProgram } from '../../components/maintenance/maintenance-program.ts';
import { clearAlarm } from '../../components/settings/clear-alarm.ts';
import { successorOf } from '../../components/upgrade/successor.ts';
import { servingChecks } from '../../health/checks.ts';
import type { Check } from '../../model/check.ts';
import { type Cluster, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { parallel, rolling } from '../../model/operation.ts';
import { dueLater, type Phase } from '../../model/phase.ts';
import { backupFirst } from '../backup.ts';
import { everyCheck, type Guarded, guarded } from '../guard/guard.ts';
import { canSpare, isEndpoint } from '../maintenance/can-spare.ts';
import { isAbsent, surveyHosts } from '../maintenance/survey-hosts.ts';
import { refuse } from '../preflight/run-preflight.ts';

/** A larger database takes so long that clients of the apiserver beside it would time out: they are moved to the others first. */
const servedUpToBytes = 100e6;

/** The outcome is the members before, in the order of their turns. */
export const decideDefrag = guarded(
  async ({ cluster: given }, _: undefined, read): Promise<Guarded<readonly MemberDetail[]>> => {
    if (given.etcd.name === 'foreign') {
      throw new Failure('USAGE', 'this cluster uses an etcd that you manage, and trivet does not change it', {
        remedy: 'run etcdctl defrag on one member after another, the leader last',
      });
    }
    const states = await surveyHosts(given, [], read);
    const cluster = { ...given, skipped: given.hosts.filter((host) => isAbsent(states.get(host))) };
    refuse(await allMembers.run({ cluster, hosts: [], read }), 'etcd is not ready for a defragmentation');
    const members = await membersOf(cluster, read);
    const turns = memberHosts(cluster)
      .flatMap((host) => [memberAt(members, host.internalAddress) ?? []].flat().map((member) => ({ host, member })))
      .toSorted((one, other) => Number(one.member.leader) - Number(other.member.leader));
    const at = new Date();
    const marker = `/run/trivet/defragmented-${at.getTime()}`;
    const long = { timeoutSeconds: 2000, hint: 'no further member was started; trivet etcd status shows them' };
    const compact = hostPhase(
      'compact',
      'drop the history of a full etcd',
      5,
      isFull(members) ? turns.map(({ host }) => host).slice(-1) : [],
      async ({ host }) => [
        maintenanceProgram(cluster, host).step(
          'drop the history of etcd',
          ['compact', `${marker}-history`],
          ['test', '-e', `${marker}-history`],
          long,
        ),
      ],
    );
    const stage = (leader: boolean) => {
      const own = turns.filter(({ member }) => member.leader === leader);
      // An apiserver cannot start while etcd is full.
      const aside = own.flatMap(({ host, member }) =>
        !isFull(members) && !isEndpoint(cluster, host) && member.dbBytesInUse > servedUpToBytes ? [host] : [],
      );
      const defragment = hostPhase(
        leader ? 'defragment-leader' : 'defragment',
        leader ? 'defragment the leader' : 'defragment the followers',
        5,
        own.map(({ host }) => host),
        async ({ host, read: fresh }) => {
          const bytes = memberAt(await membersOf(cluster, fresh), host.internalAddress)?.dbBytesInUse ?? 0;
          const verb = [
            'defragment',
            await successorOf(cluster, host, fresh),
            aside.includes(host) ? 'aside' : 'serving',
            marker,
            String(bytes),
          ];
          return [maintenanceProgram(cluster, host).step('defragment etcd', verb, ['test', '-e', marker], long)];
        },
      );
      return rolling(
        [defragment, dueLater(servePhase(aside, 600))],
        aside.length === 0 ? [allMembers] : [allMembers, canSpare, ...servingChecks],
      );
    };
    const stages = [
      backupFirst({ at, reason: 'before defragmenting etcd' }),
      parallel(compact),
      stage(false),
      stage(true),
      parallel(clearIfRoom),
    ];
    return {
      cluster,
      operation: { name: 'etcd defrag', summary: "free the unused space in etcd's database", needs: 'quorum', stages },
      outcome: turns.map(({ member }) => member),
      exempt: everyCheck('etcd may become full during any operation'),
    };
  },
  { duringMaintenance: true },
);

export function isFull(members: readonly MemberDetail[]): boolean {
  return alarmed(members, 'NOSPACE').length > 0;
}

/** After the run. Throws STEP_FAILED if an alarm is left. */
export async function defragmentedMembers(cluster: Cluster, read: ReadFact): Promise<readonly MemberDetail[]> {
  const members = await membersOf(cluster, read);
  const [alarm] = alarmProblems(cluster, members);
  if (alarm === undefined) return members;
  throw new Failure('STEP_FAILED', `too little was unused: ${alarm.message}`, { remedy: alarm.remedy.replace(/\. Or free .*/, '') });
}

function membersOf(cluster: Cluster, read: ReadFact): Promise<readonly MemberDetail[]> {
  return membersSeenBy(cluster, reachableHosts(cluster, memberHosts(cluster)), read);
}

const allMembers: Check = {
  name: 'etcd',
  run: async ({ cluster, read }) => {
    const members = await membersOf(cluster, read);
    if (alarmed(members, 'CORRUPT').length > 0) return alarmProblems(cluster, members);
    const silent = memberHosts(cluster).filter(
      (host) => cluster.skipped?.includes(host) || !memberAt(members, host.internalAddress)?.healthy,
    );
    const remedy = 'bring it back first, as each member pauses in its turn; trivet status shows what it lacks';
    const names = new Set([...silent, ...members.filter(({ healthy }) => !healthy)].map(({ name }) => name));
    return [...names].map((host) => ({ severity: 'error', check: 'etcd', host, message: 'its member of etcd does not answer', remedy }));
  },
};

/** Without room, the next write would raise the alarm again. */
const clearIfRoom: Phase = {
  ...clearAlarm,
  plan: async (input) => (hasRoomNow(await membersOf(input.cluster, input.read)) ? clearAlarm.plan(input) : []),
};
