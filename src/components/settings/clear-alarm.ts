/** Phases: a full etcd gets its new quota and accepts writes again, before any step or gate needs a write. */

import { masters } from '../../model/cluster.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { alarmed, runningMembers } from '../etcd/etcd-alarms.ts';
import { etcdctl } from '../etcd/etcd-members.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { etcdSettings } from './phases.ts';

/** For a rolling stage whose gate needs no leaders: they cannot renew their leases. External members get theirs with their configuration. */
export const etcdQuota: Phase = {
  ...etcdSettings,
  name: 'etcd-quota',
  summary: 'a stacked etcd that is full: apply its changed arguments first',
  plan: async (input) => ((await isFull(input)) ? etcdSettings.plan(input) : []),
};

/** Preflight has found that there is room: etcdHasRoom. */
export const clearAlarm: Phase = {
  name: 'etcd-alarm',
  summary: "clear etcd's alarm NOSPACE, once there is room",
  usualSeconds: 1,
  hosts: (cluster) => (cluster.etcd.name === 'foreign' ? [] : masters(cluster)),
  adopted: true,
  plan: async (input) => {
    const { cluster, host, read } = input;
    if (host !== (await completedMaster(cluster, read)) || !(await isFull(input))) return [];
    const command = `${etcdctl(cluster.etcd.access(cluster, host))} --command-timeout=20s`;
    const list = `alarms=$(${command} alarm list) && echo "$alarms"`;
    return [
      {
        id: 'etcd-alarm/disarm',
        host: host.name,
        title: "clear etcd's alarm NOSPACE",
        action: {
          kind: 'command',
          // It disarms all alarms.
          argv: ['sh', '-c', `${list} && ! echo "$alarms" | grep -q CORRUPT && ${command} alarm disarm`, 'etcd-alarm', 'disarm'],
          check: ['sh', '-c', `${list} && [ -z "$alarms" ]`, 'etcd-alarm', 'check'],
          timeoutSeconds: 90,
          hint: 'trivet status shows the alarm, and what clears it',
        },
      },
    ];
  },
};

async function isFull({ cluster, read }: PlanInput): Promise<boolean> {
  return alarmed(await runningMembers(cluster, read), 'NOSPACE').length > 0;
}
