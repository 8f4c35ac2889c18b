/** Decides what `trivet reboot` and `trivet maintenance` do. */

import { createHash } from 'node:crypto';
import { haltEffects } from '../../components/drain/drain-effects.ts';
import { memberAt } from '../../components/etcd/etcd-members.ts';
import { absenceProblem, type MaintenanceRecord } from '../../components/host/maintenance-record.ts';
import type { Reboot } from '../../components/maintenance/host-turns.ts';
import { type MaintenanceState, rebootRequired } from '../../components/maintenance/maintenance-program.ts';
import { clusterFacts } from '../../health/cluster-facts.ts';
import { healthOf } from '../../health/cluster-judges.ts';
import type { Problem } from '../../model/check.ts';
import { chosenHost, chosenHosts } from '../../model/chosen-hosts.ts';
import { masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { refuse, warn } from '../preflight/run-preflight.ts';
import { needProblem, needsOf } from './can-spare.ts';
import { endMaintenance, inOrder, type Plan, reboot, startMaintenance } from './stages.ts';
import { isAbsent, lockable, returning, surveyHosts, withoutCrictl } from './survey-hosts.ts';

export interface LeaveRequest {
  readonly drainSeconds: number;
  readonly allowDowntime: boolean;
}

export interface RebootRequest extends LeaveRequest, Pick<Reboot, 'command' | 'ifRequired'>, Pick<Plan, 'returnSeconds' | 'atOnce'> {
  /** As for chosenHosts(). */
  readonly hosts: readonly string[];
}

export interface RebootOutcome {
  readonly order: readonly Host[];
  /** By an interrupted run. */
  readonly done: readonly Host[];
  readonly before: ReadonlyMap<Host, MaintenanceState>;
  readonly downtime: boolean;
  readonly drains: boolean;
}

/** After that, the same command is a new reboot. */
const continuesWithinSeconds = 86_400;
const options = { duringMaintenance: true } as const;

export const decideReboot = guarded(async (site, request: RebootRequest, read): Promise<Guarded<RebootOutcome>> => {
  const { command, ifRequired } = request;
  const all = chosenHosts(site.cluster, request.hosts);
  const before = await surveyHosts(site.cluster, all, read);
  refuseStates(before, all, ['maintenance', 'stopped']);
  const run = createHash('sha256')
    .update(JSON.stringify([request.hosts.toSorted(), command.reveal(), ifRequired]))
    .digest('hex')
    .slice(0, 8);
  const done = [...before].flatMap(([host, { record, now }]) =>
    record?.state === 'rebooted' && record.run === run && now - record.at < continuesWithinSeconds ? [host] : [],
  );
  // Only after the command is it known whether that requires a reboot.
  const isDue = async (host: Host) =>
    !ifRequired || command.reveal() !== '' || isAbsent(before.get(host)) || read(host, rebootRequired(site.cluster, host));
  const due = await Promise.all(all.map(isDue));
  const hosts = all.filter((host, index) => due[index] && !done.includes(host));
  const { plan, daemons, downtime, ...checked } = await checkLeaving(site, hosts, before, request, read);
  const whole = { ...plan, returnSeconds: request.returnSeconds, atOnce: request.atOnce };
  return {
    ...checked,
    operation: hosts.length + done.length === 0 ? undefined : reboot(whole, { run, command, ifRequired, daemons }, [...hosts, ...done]),
    outcome: { order: inOrder(whole).flat(), done, before, downtime, drains: plan.drainSeconds > 0 },
    reboots: true,
  };
}, options);

export const decideMaintenance = guarded(async (site, request: LeaveRequest & { readonly host: string }, read): Promise<Guarded<Host>> => {
  const host = chosenHost(site.cluster, request.host);
  const states = await surveyHosts(site.cluster, [host], read);
  refuseStates(states, [host], ['stopped']);
  refuse(withoutCrictl(nodes({ ...site.cluster, hosts: [host] }), states));
  const { plan, daemons: _, downtime: __, ...checked } = await checkLeaving(site, [host], states, request, read);
  return { ...checked, operation: startMaintenance(plan, states.get(host)?.record?.state === 'maintenance'), outcome: host };
}, options);

export const decideReturn = guarded(
  async ({ cluster }, request: Pick<RebootRequest, 'hosts' | 'returnSeconds'>, read): Promise<Guarded<readonly Host[]>> => {
    const hosts = chosenHosts(cluster, request.hosts);
    const states = await surveyHosts(cluster, hosts, read);
    refuseStates(states, hosts, ['stopped']);
    const skipped = cluster.hosts.filter((host) => !states.has(host));
    const lockOn = masters(cluster).filter((host) => states.has(host));
    return {
      cluster: { ...cluster, skipped },
      operation: endMaintenance(hosts, request.returnSeconds),
      outcome: hosts,
      exempt: returning,
      ...(lockOn.length > 0 && { lockOn }),
    };
  },
  options,
);

function refuseStates(states: RebootOutcome['before'], hosts: readonly Host[], refused: readonly MaintenanceRecord['state'][]): void {
  refuse(
    hosts.flatMap((host) =>
      refused.flatMap((state) => (states.get(host)?.record?.state === state ? [absenceProblem(host.name, state)] : [])),
    ),
    'hosts are out of service',
  );
}

interface Checked extends Pick<Guarded<never>, 'cluster' | 'destroys' | 'exempt' | 'agreedState' | 'lockOn'>, Pick<Reboot, 'daemons'> {
  readonly plan: Plan;
  readonly downtime: boolean;
}

/** Refuses unless the cluster and its applications can do without each of the hosts in turn. */
async function checkLeaving(
  site: Site,
  hosts: readonly Host[],
  states: RebootOutcome['before'],
  request: LeaveRequest,
  read: ReadFact,
): Promise<Checked> {
  const cluster = { ...site.cluster, skipped: site.cluster.hosts.filter((host) => !hosts.includes(host) && isAbsent(states.get(host))) };
  const facts = await clusterFacts({ cluster, hosts: reachableHosts(cluster, cluster.hosts), read });
  const marked = new Map(facts.nodes.map(({ name, maintenance }) => [name, maintenance === true]));
  // Its owner may have uncordoned it since.
  const undrained = hosts.filter((host) => !isAbsent(states.get(host)) || marked.get(host.name) === false);
  const unfinished = hosts.filter((host) => isAbsent(states.get(host)) || marked.get(host.name));
  const workers = new Set(
    hosts.filter(({ roles, internalAddress }) => roles.join() === 'worker' && !memberAt(facts.members, internalAddress)),
  );
  const needs = hosts.flatMap((host) =>
    needsOf(
      cluster,
      facts,
      host,
      unfinished.map(({ name }) => name),
    ).map((need) => ({ host, need })),
  );
  refuse(
    needs.flatMap(({ host, need }) => (need.byDesign && request.allowDowntime ? [] : [needProblem(host, need)])),
    'the cluster cannot spare these hosts',
  );
  // The pods of the only node have nowhere to go.
  const drainSeconds = nodes(cluster).length === 1 ? 0 : request.drainSeconds;
  const effects = haltEffects(cluster, nodes({ ...cluster, hosts: undrained }), drainSeconds, read);
  // A host that is out of service uses up budgets, and may have the only apiserver.
  const {
    destroys = [],
    problems = [],
    daemons = new Set<string>(),
  } = (await (unfinished.length > 0 ? unlessUnreadable(effects) : effects)) ?? {};
  const found = problems.map((problem): Problem => {
    const remedy = `${problem.remedy}; or let the pods stop with their host: --drain-timeout 0`;
    return problem.severity === 'warning' ? problem : { ...problem, remedy, severity: unfinished.length > 0 ? 'warning' : 'error' };
  });
  if (!site.agreed) warn(site.emit, found);
  refuse(found, 'the pods cannot be evicted');
  const holder = healthOf(cluster.scheme.vipHosts(cluster), facts.hosts).find(({ health }) => health.holdsVip)?.host;
  const { move: _, upgrade: __, ...exempt } = returning;
  return {
    ...{ cluster, destroys, daemons, exempt, downtime: needs.length > 0 },
    plan: { hosts, undrained, unfinished, holder, workers, drainSeconds, returnSeconds: 0 },
    lockOn: lockable(cluster, states),
    agreedState: JSON.stringify([...states.values()].map(({ boot, record }) => [boot, record?.state])),
  };
}
