/** The phases that take a host out of service, reboot it, and bring it back. */

import { masters, nodes, reachableHosts } from '../../model/cluster.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { dueLater, type Phase } from '../../model/phase.ts';
import type { Secret } from '../../model/secret.ts';
import type { Step } from '../../model/step.ts';
import type { Api } from '../drain/cluster-objects.ts';
import {
  cordonPhase,
  type DrainRules,
  drainPhase,
  nodePhase,
  notedWorkloads,
  noteWorkloads,
  workloadsPhase,
} from '../drain/drain-phases.ts';
import { returned, uncordoned } from '../drain/node-goals.ts';
import { type Pod, podsOn } from '../drain/pods.ts';
import { shortData } from '../drain/replicas/short-data.ts';
import { afterUncordon, beforeDrain } from '../hooks/hooks.ts';
import { maintenanceMark } from '../host/maintenance-record.ts';
import { packageManagerStep } from '../packages/packages.ts';
import { successorOf } from '../upgrade/successor.ts';
import { hostPhase, maintenanceProgram, maintenanceState } from './maintenance-program.ts';

export interface Turns {
  readonly hosts: readonly Host[];
  /** Those whose pods have not been evicted by an earlier run. */
  readonly undrained: readonly Host[];
  /** For the evictions on a node; 0: pods stay. */
  readonly drainSeconds: number;
  /** For a host to return. */
  readonly returnSeconds: number;
}

export interface Reboot {
  /** As in the record. */
  readonly run: string;
  /** For bash; empty: none. It may contain a password. */
  readonly command: Secret;
  readonly ifRequired: boolean;
  /** Uids of the pods of DaemonSets that were ready before. */
  readonly daemons: ReadonlySet<string>;
}

export const commandSeconds = 7200;

const ways = ({ name }: Host) => `run the same command again to continue, or go back: trivet maintenance end ${name}`;

function drainRules(hosts: readonly Host[], seconds: number): DrainRules {
  return {
    hosts: (cluster) => nodes({ ...cluster, hosts }),
    leaves: false,
    mark: maintenanceMark,
    concerns: () => true,
    seconds: () => seconds,
    remedy: (host) => `${host.name} stays cordoned. Correct what keeps these pods (kubectl get pdb -A); then ${ways(host)}`,
  };
}

/** Afterwards, no client depends on the host. */
export function leavePhases({ hosts, undrained, drainSeconds }: Turns, run = ''): readonly Phase[] {
  const rules = drainRules(undrained, drainSeconds);
  const handOver = hostPhase(
    'hand-over',
    'hand over the virtual IP, clients and leaderships',
    10,
    hosts,
    async ({ cluster, host, read }) => {
      const verb = ['leave', await successorOf(cluster, host, read)];
      return [maintenanceProgram(cluster, host, run).step('take the host out of service', verb, ['has_left'], { hint: ways(host) })];
    },
  );
  // A host that only reboots is back sooner than many a pod.
  const awaits: Phase['awaits'] = async (input) =>
    run === '' && rules.hosts(input.cluster).includes(input.host) ? notedWorkloads(input, false) : undefined;
  return [beforeDrain(rules.hosts), cordonPhase('cordon-nodes', rules), drainPhase('drain-nodes', rules), { ...handOver, awaits }];
}

/** Before the whole cluster stops. A power cut does not wait, so it may fail. */
export function notePhase(hosts: readonly Host[]): Phase {
  const about = { name: 'note-workloads', summary: 'note which workloads are ready', usualSeconds: 2 };
  return nodePhase(about, drainRules(hosts, 0), async (turn) => (await noteWorkloads(turn, false)).map((step) => within(0, step)));
}

/** Before the notes, which then count all replicas. */
export const replicasBeforeStop: Phase = nodePhase(
  { name: 'await-replicas', summary: 'wait until no data are short of replicas', usualSeconds: 1 },
  { hosts: (cluster) => reachableHosts(cluster, masters(cluster)).slice(0, 1), leaves: false },
  async ({ cluster, api, request }) => {
    const lacks = async (fresh: Api) => (await shortData(fresh, cluster)).find(({ severity }) => severity === 'error')?.message;
    const step = request({ id: '', title: 'wait for all replicas', goal: (asked) => lacks(asked.api), seconds: 0, hint: '' });
    return (await unlessUnreadable(lacks(api))) === undefined ? [] : [within(120, step)];
  },
);

function within(deadlineSeconds: number, step: Step): Step {
  return step.action.kind === 'request' ? { ...step, action: { ...step.action, deadlineSeconds, optional: true } } : step;
}

/** After the hosts are back in service, so that the operator can use any command to repair a workload. */
export function awaitPhase(hosts: readonly Host[]): Phase {
  return workloadsPhase(drainRules(hosts, 0), true);
}

export function holdPhase(hosts: readonly Host[]): Phase {
  const phase = hostPhase('hold', 'stop Kubernetes until the maintenance ends', 10, hosts, async ({ cluster, host, read }) => {
    const { step } = maintenanceProgram(cluster, host);
    return [
      step('keep Kubernetes from starting', ['hold', 'maintenance'], ['held', 'maintenance']),
      step('stop Kubernetes', ['halt', await successorOf(cluster, host, read)], ['halted'], { hint: ways(host) }),
    ];
  });
  return { ...phase, gated: true };
}

export function releasePhase(name: string, summary: string, hosts: readonly Host[]): Phase {
  return hostPhase(name, summary, 2, hosts, async ({ cluster, host }) => [
    maintenanceProgram(cluster, host).step('start Kubernetes', ['release'], ['released']),
  ]);
}

export function rebootPhases(turns: Turns, { run, command, ifRequired, daemons }: Reboot): readonly Phase[] {
  const { hosts, returnSeconds } = turns;
  const title = command.reveal() === '' ? 'record the reboot' : 'run your command';
  const work = hostPhase('run', title, 1, hosts, async ({ cluster, host }) => [
    packageManagerStep(host, 'package-manager'),
    maintenanceProgram(cluster, host, run).step(title, ['work', ifRequired ? 'required' : 'always'], ['is', 'rebooting'], {
      stdin: command,
      timeoutSeconds: commandSeconds,
      hint: `${host.name} stays out of service, and no further host was started. Correct the host or --run; then ${ways(host)}`,
    }),
  ]);
  const reboot = hostPhase('reboot', ifRequired ? 'reboot, if that is required' : 'reboot', 60, hosts, async ({ cluster, host, read }) => {
    const { step, wait } = maintenanceProgram(cluster, host, run);
    const hint = `no further host was started. Check the console of ${host.name}; once it runs, ${ways(host)}. If it is gone for good: trivet replace ${host.name} ADDRESS`;
    return [
      step('stop Kubernetes', ['halt', await successorOf(cluster, host, read)], ['may_reboot'], { hint: ways(host) }),
      packageManagerStep(host, 'package-manager'),
      wait('reboot, and wait for the host', ['restart'], ['rebooted'], returnSeconds, hint),
    ];
  });
  const done = hostPhase('rebooted', 'record which hosts are done', 1, hosts, async ({ cluster, host }) => [
    maintenanceProgram(cluster, host, run).step('record that the host is done', ['save', 'rebooted'], ['is', 'rebooted']),
  ]);
  // What was ready before an earlier run is not known.
  const isAwaited = ({ uid, controller }: Pod, host: Host) =>
    daemons.has(uid) || (controller?.kind === 'DaemonSet' && !turns.undrained.includes(host));
  // Another host may fail while the command runs.
  return [
    ...leavePhases(turns, run),
    work,
    { ...reboot, gated: true },
    ...returnPhases(turns, isAwaited).map(dueLater),
    done,
    awaitPhase(hosts),
  ];
}

export function servePhase(hosts: readonly Host[], seconds: number): Phase {
  return hostPhase('serve', 'wait for the kubelet, etcd and the apiserver', 20, hosts, async ({ cluster, host }) => {
    const hint = `trivet logs ${host.name} kubelet and trivet doctor show why; then run the same command again`;
    return [maintenanceProgram(cluster, host).wait('wait until the host serves', ['serves'], ['is_serving'], seconds, hint)];
  });
}

/** A node and its pods may still count as ready from before its reboot. */
export function returnPhases(
  { hosts, returnSeconds: seconds }: Pick<Turns, 'hosts' | 'returnSeconds'>,
  isAwaited?: (pod: Pod, host: Host) => boolean,
): readonly Phase[] {
  const about = { name: 'uncordon-nodes', summary: 'wait until the nodes are ready, and let them accept pods again', usualSeconds: 10 };
  const uncordon = nodePhase(about, drainRules(hosts, 0), async ({ cluster, host, read, api, request }) => {
    const { name } = host;
    const [{ boot, record }, pods] = await Promise.all([read(host, maintenanceState(cluster, host)), podsOn(api, [name])]);
    const hint = `kubectl describe node ${name} and trivet logs ${name} kubelet show why; then ${isAwaited ? ways(host) : 'run the same command again'}`;
    const since = record?.boot ? new Date(record.at * 1000).toISOString() : '';
    const uids = pods.flatMap((pod) => (isAwaited?.(pod, host) ? [pod.uid] : []));
    return [
      request({
        id: '/ready',
        title: `wait for ${name}${isAwaited ? ' and its DaemonSets' : ''}`,
        goal: returned(boot, since, uids),
        seconds,
        hint,
      }),
      request({ id: '', title: `let ${name} accept pods again`, goal: uncordoned(), acts: true, seconds: 120, hint }),
    ];
  });
  return [servePhase(hosts, seconds), uncordon, afterUncordon(uncordon.hosts, async () => isAwaited !== undefined)];
}
