/** trivet reboot, maintenance, stop and start: hosts go out of service for a while, and return. */

import { recentBackup } from '../../components/backup/recent-backup.ts';
import type { BackupRequest } from '../../components/backup/take-backup.ts';
import { maintenancePath } from '../../components/host/maintenance-record.ts';
import {
  awaitPhase,
  holdPhase,
  leavePhases,
  notePhase,
  type Reboot,
  rebootPhases,
  releasePhase,
  replicasBeforeStop,
  returnPhases,
  type Turns,
} from '../../components/maintenance/host-turns.ts';
import { hostPhase, maintenanceProgram } from '../../components/maintenance/maintenance-program.ts';
import { servingChecks, settledChecks } from '../../health/checks.ts';
import { type Cluster, masters, nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { type Operation, parallel, rolling, type Stage, tenthOfWorkers } from '../../model/operation.ts';
import { dueLater } from '../../model/phase.ts';
import { backupFirst } from '../backup.ts';
import { canSpare } from './can-spare.ts';

export interface Plan extends Turns {
  /** They go first: the others may depend on their pods or their votes. */
  readonly unfinished: readonly Host[];
  /** Goes last, so that the virtual IP moves once. */
  readonly holder: Host | undefined;
  /** The hosts on which the API does not depend. */
  readonly workers: ReadonlySet<Host>;
  /** Workers whose turns may overlap. Default: a tenth of them. */
  readonly atOnce?: number | undefined;
}

/** `all`: also the hosts that an earlier run has completed. */
export function reboot(plan: Plan, request: Reboot, all: readonly Host[]): Operation {
  const forget = hostPhase('forget-reboot', 'remove the records of this reboot', 1, all, async ({ cluster, host }) => [
    maintenanceProgram(cluster, host).step('remove the record', ['rm', '-f', maintenancePath], ['released']),
  ]);
  const stages = inOrder(plan).map((hosts): Stage => {
    const phases = rebootPhases({ ...plan, hosts, undrained: plan.undrained.filter((host) => hosts.includes(host)) }, request);
    if (!hosts.every((host) => plan.workers.has(host))) return rolling(phases, [canSpare, ...servingChecks]);
    const unfinished = async () => plan.unfinished.map(({ name }) => name);
    return { ...rolling(phases, []), unfinished, atOnce: (cluster) => plan.atOnce ?? tenthOfWorkers(cluster) };
  });
  const done = all.filter((host) => !plan.hosts.includes(host));
  // Their workloads may need the hosts that are still out of service.
  const resumed = inOrder(plan).filter((hosts) => hosts.some((host) => plan.unfinished.includes(host))).length;
  if (done.length > 0) stages.splice(resumed, 0, parallel(awaitPhase(done)));
  return { name: 'reboot', summary: 'reboot hosts in turn', needs: 'quorum', stages: [...stages, parallel(dueLater(forget))] };
}

/** Groups of hosts. Workers come before the control plane: an update that breaks hosts then breaks one of them. */
export function inOrder({ hosts, unfinished, holder, workers }: Plan): readonly (readonly Host[])[] {
  const rank = (host: Host) => (unfinished.includes(host) ? Number(workers.has(host)) : workers.has(host) ? 2 : host === holder ? 4 : 3);
  return [
    ...Map.groupBy(
      hosts.toSorted((one, other) => rank(one) - rank(other)),
      rank,
    ).values(),
  ];
}

export function startMaintenance(plan: Plan, held: boolean): Operation {
  const stage = rolling(
    [...(held ? [] : leavePhases(plan)), holdPhase(plan.hosts)],
    plan.hosts.every((host) => plan.workers.has(host)) ? [] : [canSpare],
  );
  return { name: 'maintenance start', summary: 'take a host out of service', needs: 'quorum', stages: [stage] };
}

/** Without a gate: the cluster may need this host to become healthy. */
export function endMaintenance(hosts: readonly Host[], returnSeconds: number): Operation {
  const phases = [releasePhase('release', 'start Kubernetes', hosts), ...returnPhases({ hosts, returnSeconds }), awaitPhase(hosts)];
  return { name: 'maintenance end', summary: 'put hosts back in service', needs: 'quorum', stages: phases.map((phase) => parallel(phase)) };
}

/** `backup`: undefined if an interrupted run has made it. */
export function stop(cluster: Cluster, backup: BackupRequest | undefined, powerOff = false): Operation {
  const stage = (name: string, title: string, hosts: readonly Host[], verb: readonly string[], check: readonly string[]) =>
    parallel(hostPhase(name, title, 5, hosts, async ({ host }) => [maintenanceProgram(cluster, host).step(title, verb, check)]));
  const others = cluster.hosts.filter(({ roles }) => !roles.includes('master'));
  return {
    name: 'stop',
    summary: 'stop the cluster for a planned power cut',
    needs: 'quorum',
    stages: [
      ...(backup === undefined ? [] : [backupFirst(backup), parallel(replicasBeforeStop), parallel(notePhase(cluster.hosts))]),
      stage('stop-controllers', 'stop the controllers', masters(cluster), ['freeze'], ['frozen']),
      stage('stop-kubelets', 'keep Kubernetes from starting pods', others, ['freeze'], ['frozen']),
      stage('stop-applications', 'stop the applications', nodes(cluster), ['stop_containers', 'applications'], ['none', 'applications']),
      stage('stop-apiservers', 'stop the apiserver', masters(cluster), ['end', 'kube-apiserver'], ['has_stopped', 'kube-apiserver']),
      stage('halt', 'stop etcd and all that is left', cluster.hosts, ['halt', ''], ['halted']),
      ...(powerOff ? [others, masters(cluster)] : []).map((hosts) => stage('power-off', 'shut down', hosts, ['power_off'], ['powers_off'])),
    ],
  };
}

/** The workers' kubelets wait for the API. If they came later, the controllers would take their nodes for dead, and evict the pods. */
export function start(stopped: readonly Host[], awaited: readonly Host[], seconds: number): Operation {
  const { master = [], other = [] } = Object.groupBy(stopped, ({ roles }) => (roles.includes('master') ? 'master' : 'other'));
  const early = awaited.filter(({ roles }) => roles.includes('worker') && !roles.includes('master'));
  const kubelets = hostPhase('start-kubelets', "wait for the workers' kubelets", 5, early, async ({ cluster, host }) => {
    const hint = `trivet logs ${host.name} kubelet shows why; or: trivet start --without ${host.name}`;
    return [maintenanceProgram(cluster, host).wait('wait for the kubelet', ['kubelet_listens'], ['kubelet_listens'], seconds, hint)];
  });
  return {
    name: 'start',
    summary: 'start a stopped cluster',
    needs: 'quorum',
    settled: awaited.length === 0 ? [] : settledChecks,
    stages: [
      releasePhase('start-hosts', 'start workers, load balancers and an external etcd', other),
      kubelets,
      releasePhase('start-control-plane', 'start the control plane', master),
      ...returnPhases({ hosts: awaited, returnSeconds: seconds }),
      awaitPhase(awaited),
      ...(awaited.length === 0 ? [] : [recentBackup]),
    ].map((phase) => parallel(phase)),
  };
}
