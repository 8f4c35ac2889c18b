/** trivet certs rotate: all trust the new keys, then these sign; pods restart, and the old keys go. */

import { nodeKeys } from '../../components/authorities/node-keys.ts';
import { restartPods } from '../../components/authorities/outdated-pods.ts';
import { publishedKeys } from '../../components/authorities/published-keys.ts';
import {
  forgetKeys,
  forgetProgress,
  holdersOf,
  type KeyState,
  keysBecome,
  newKeys,
  noteTokens,
} from '../../components/authorities/rotate-keys.ts';
import { renewalPrograms } from '../../components/certificates/certificate-renewal.ts';
import type { Pod } from '../../components/drain/pods.ts';
import { etcdAccess } from '../../components/etcd/etcd-phases.ts';
import { etcdRedundancy } from '../../components/etcd/etcd-redundancy.ts';
import { fencing } from '../../components/fencing/fencing.ts';
import { servePhase } from '../../components/maintenance/host-turns.ts';
import { forgetOperation, type OperationRecord, reachableNames, recordOperation } from '../../components/records/operation-record.ts';
import { repairs } from '../../components/repair/repair.ts';
import { clusterId } from '../../components/security/cluster-id.ts';
import { servingChecks, settledChecks } from '../../health/checks.ts';
import { type Cluster, masters, nodes } from '../../model/cluster.ts';
import { type Operation, parallel, rolling, type Stage, tenthOfWorkers } from '../../model/operation.ts';
import { dueLater, type Phase } from '../../model/phase.ts';
import { backupFirst } from '../backup.ts';

export const rollbackCommand = 'trivet certs rotate --rollback';

/** Everything that can be taken back. `restarts`: chooses among the pods that have the old CA. */
export function beginRotation(cluster: Cluster, restarts: (pod: Pod) => boolean, isNew: boolean): Operation {
  const record = recordOf(cluster, 'trivet certs rotate');
  return operation('trust new keys, and sign with them', [
    ...(isNew ? [...backup(cluster, 'before replacing the CAs'), parallel(forgetProgress)] : []),
    parallel(renewalPrograms, repairs, clusterId),
    parallel(recordOperation([record])),
    ...[...newKeys('control-plane'), ...newKeys('etcd')].map((phase) => parallel(phase)),
    ...become(cluster, 'both-old-old'),
    ...become(cluster, 'both-new-old'),
    parallel(noteTokens),
    parallel(restartPods(restarts)),
  ]);
}

/** `revoke`: the kubeconfigs that end. */
export function finishRotation(cluster: Cluster, revoke: readonly Stage[]): Operation {
  return operation('stop trusting the old keys', [
    rolling([keysBecome('control-plane', 'both-new-new', 1)], []),
    parallel(freshTokens),
    ...become(cluster, 'new-new-new'),
    ...revoke,
    ...backup(cluster, 'after replacing the CAs'),
    ...end(cluster, 'trivet certs rotate'),
  ]);
}

/** `hasSigned`: some host has signed with the new keys, or trusts them. */
export function rollBack(cluster: Cluster, hasSigned: boolean): Operation {
  return operation('return to the old keys', [
    parallel(recordOperation([recordOf(cluster, rollbackCommand)])),
    ...(hasSigned ? [...become(cluster, 'both-old-old', -1), parallel(freshTokens), parallel(restartPods(() => false))] : []),
    ...become(cluster, 'old-old-old', -1),
    ...end(cluster, rollbackCommand),
  ]);
}

function operation(summary: string, stages: readonly Stage[]): Operation {
  return { name: 'certs rotate', summary, needs: 'quorum', settled: settledChecks, stages };
}

/** While a control-plane node is off, the gates could not pass. */
function become(cluster: Cluster, state: KeyState, direction: 1 | -1 = 1): readonly Stage[] {
  const gate = [...(cluster.skipped?.some(({ roles }) => roles.join() !== 'worker') ? [] : [etcdRedundancy]), ...servingChecks];
  const turns = (set: 'etcd' | 'control-plane') =>
    rolling([keysBecome(set, state, direction), dueLater(servePhase(holdersOf(cluster, set), 600))], gate);
  const after = keysBecome('control-plane', state, direction).name;
  return [
    ...(cluster.etcd.name === 'hosted' ? [turns('etcd'), parallel(etcdAccess)] : []),
    turns('control-plane'),
    parallel(publishedKeys(`${after}-api`), clusterId, fencing),
    { ...rolling([nodeKeys(`${after}-kubelets`)], []), atOnce: tenthOfWorkers },
  ];
}

function end(cluster: Cluster, command: string): readonly Stage[] {
  return [parallel(forgetKeys), parallel(forgetOperation([recordOf(cluster, command)])), parallel(forgetProgress)];
}

function backup(cluster: Cluster, reason: string): readonly Stage[] {
  return cluster.etcd.name === 'foreign' ? [] : [backupFirst({ at: new Date(), reason, fresh: true })];
}

function recordOf(cluster: Cluster, command: string): OperationRecord {
  return { kind: 'authorities', command, on: reachableNames(cluster, [...new Set([...masters(cluster), ...holdersOf(cluster, 'etcd')])]) };
}

/** A kubelet writes new tokens when it starts, and client-go reads them again within a minute. */
const freshTokens: Phase = {
  name: 'fresh-tokens',
  summary: 'wait until the pods have read their new tokens',
  usualSeconds: 30,
  hosts: nodes,
  plan: async ({ host }) => [
    {
      id: 'fresh-tokens/wait',
      host: host.name,
      title: 'wait until the pods have read their new tokens',
      action: {
        kind: 'wait',
        argv: [
          'sh',
          '-c',
          'age=$(($(date +%s) - $(stat -Lc %Y "$1"))); [ $age -ge 75 ] || [ $age -lt 0 ]',
          'fresh-tokens',
          '/var/lib/kubelet/pki/kubelet-client-current.pem',
        ],
        everySeconds: 2,
        deadlineSeconds: 180,
        hint: 'run the same command again',
      },
    },
  ],
};
