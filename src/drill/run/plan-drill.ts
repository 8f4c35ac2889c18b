/** Plans a drill: whether it may run on this cluster now, on which hosts and why, and for how long. */

import type { ClusterStatus } from '../../health/cluster-status.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Drill } from '../drills/drill.ts';
import { victimNamed } from '../drills/drills.ts';
import type { Choice, Chosen, DrillView } from '../drills/view.ts';
import type { Fault } from '../faults/fault.ts';
import { powerOff } from '../faults/power-faults.ts';
import { hasMember, quorumIfLost } from '../faults/quorum.ts';
import type { DrillContext } from './context.ts';
import type { DrillTools } from './drill-tools.ts';

export interface DrillPlan {
  readonly drill: Drill;
  readonly victims: readonly Host[];
  /** Completes the sentence "m1, because it …". */
  readonly because: string;
  /** undefined for an exercise without a fault. */
  readonly fault: Fault | undefined;
  /** Duration of the fault; 0: it recovers by itself. */
  readonly holdSeconds: number;
  /** The host undoes the fault after this time, with or without the operator. */
  readonly limitSeconds: number;
  /** What a lab's power switch does to the victims. */
  readonly bySwitch?: Fault['inLab'] | undefined;
  /** Effect on the quorum of etcd; undefined if it loses no member. */
  readonly quorum: string | undefined;
  readonly status: ClusterStatus;
  /** The fault also hits a replica of the drill's application. */
  readonly application?: true;
}

export interface PlanOptions {
  /** A victim of the user's choice. */
  readonly victim: string | undefined;
  readonly holdSeconds: number | undefined;
  /** The user accepts that writes are refused meanwhile. */
  readonly allowDowntime: boolean;
  readonly url?: string | undefined;
  readonly application?: boolean | undefined;
}

/** Time for clients to be served again after the hold, or after a fault that recovers by itself. */
export const servedWithinSeconds = 45;
/** Margin, so that the host does not undo the fault before the drill does. */
const spareSeconds = 75;
const longestHoldSeconds = 900;

/** `trivet up` would find nothing to change where hosts are only busy. */
export const unhealthyRemedy =
  'find the cause with trivet doctor. If components stop answering and return, the hosts lack CPU time: reduce their load (uptime). Ignore a known problem with --known-problem TEXT';

/** Throws DRILL_REFUSED with all reasons. Connects only to the victims, to check whether the fault can be injected. */
export async function planDrill(
  drill: Drill,
  context: Pick<DrillContext, 'cluster' | 'connect' | 'power'>,
  status: ClusterStatus,
  options: PlanOptions,
  tools: Pick<DrillTools, 'unavailableReason'>,
): Promise<DrillPlan> {
  const { cluster } = context;
  if (!status.healthy) {
    throw refused(drill, `${cluster.name} is not healthy, so the effects of the drill could not be distinguished${overload(status)}`, {
      findings: status.problems,
      remedy: unhealthyRemedy,
    });
  }
  const { victims, because } = choose(drill, context, status, options);
  const fault = drill.act.kind === 'fault' ? drill.act.fault : drill.act.masterDown ? powerOff : undefined;
  const quorum = quorumLeft(drill, victims, { cluster, status });
  if (quorum?.kept === false && drill.expects !== 'no-writes') {
    throw refused(drill, quorum.words, {
      remedy: masters(cluster).length < 3 ? 'a cluster with three control-plane nodes can lose one' : 'choose another host: --victim HOST',
    });
  }
  if (drill.expects === 'no-writes' && !options.allowDowntime) {
    throw refused(drill, `it breaks the quorum of etcd on purpose: ${quorum?.words ?? 'the cluster accepts no writes meanwhile'}`, {
      remedy: 'if the cluster may be down now, add --allow-downtime',
    });
  }
  if (fault !== undefined) await refuseImpossible(drill, fault, victims, context, status, tools);
  const application = options.application && drill.act.kind === 'fault';
  // Long enough for nodeFailover: fast to replace a pod.
  const holdSeconds = holdOf(drill, options.holdSeconds ?? (application && drill.holdSeconds > 0 ? 60 : undefined));
  const moreSeconds = moreSecondsOf(drill);
  const undoneByHost = fault?.cutsOffOperator === true && context.power === undefined && moreSeconds === 0;
  return {
    drill,
    victims,
    because,
    fault,
    holdSeconds,
    limitSeconds: undoneByHost ? holdSeconds : holdSeconds + servedWithinSeconds + spareSeconds + moreSeconds,
    bySwitch: context.power === undefined ? undefined : fault?.inLab,
    quorum: quorum?.words,
    ...(application && { application }),
    status,
  };
}

/** Maximum duration of an exercise. A control-plane node that is down meanwhile comes back after it. */
export const exerciseSeconds = 300;
/** Time for writes to be acknowledged again after the first of several hosts is back. */
export const writesAgainSeconds = 180;

/** Empty unless the hosts lack CPU time. */
function overload({ findings = [] }: ClusterStatus): string {
  return findings.flatMap(({ check, message }) => (check === 'cpu-time' ? [`; ${message}`] : [])).join('');
}

function moreSecondsOf({ act, expects }: Drill): number {
  if (act.kind === 'exercise') return exerciseSeconds;
  return expects === 'no-writes' ? writesAgainSeconds : 0;
}

function choose(
  drill: Drill,
  { cluster }: Pick<DrillContext, 'cluster'>,
  status: ClusterStatus,
  { victim: named, url }: PlanOptions,
): Chosen {
  const chosen = named === undefined ? drill.choose({ cluster, status, url }) : chosenByUser(drill, cluster, named);
  if (!('notApplicable' in chosen)) return chosen;
  throw refused(drill, chosen.notApplicable, { remedy: 'list the drills for this cluster: trivet drill list -f FILE' });
}

function chosenByUser(drill: Drill, cluster: Cluster, named: string): Choice {
  if (!cluster.hosts.some(({ name }) => name === named)) {
    throw new Failure('USAGE', `--victim ${named}: the cluster file has no such host`, {
      remedy: `its hosts are ${cluster.hosts.map(({ name }) => name).join(', ')}`,
    });
  }
  if (drill.expects === 'no-writes') throw new Failure('USAGE', `--victim: ${drill.name} chooses several hosts by itself`);
  if (drill.act.kind === 'exercise' && !drill.act.masterDown) throw new Failure('USAGE', `--victim: ${drill.name} has no victim`);
  return victimNamed({ cluster }, named, drill);
}

function holdOf(drill: Drill, named: number | undefined): number {
  if (named === undefined) return drill.holdSeconds;
  if (!(named >= 1 && named <= longestHoldSeconds)) {
    throw new Failure('USAGE', `--hold ${named}: expected 1 to ${longestHoldSeconds} seconds`);
  }
  if (drill.holdSeconds === 0) throw new Failure('USAGE', `--hold: ${drill.name} recovers by itself`);
  return named;
}

async function refuseImpossible(
  drill: Drill,
  fault: Fault,
  victims: readonly Host[],
  { cluster, connect, power }: Pick<DrillContext, 'cluster' | 'connect' | 'power'>,
  status: ClusterStatus,
  { unavailableReason }: Pick<DrillTools, 'unavailableReason'>,
): Promise<void> {
  const reasons = await Promise.all(
    victims.map(async (victim) => {
      try {
        const reason = await unavailableReason({ fault, victim, view: { cluster, status }, connect, power });
        return reason === undefined ? [] : [`${victim.name}: ${reason}`];
      } catch (error) {
        if (!(error instanceof Failure)) throw error;
        // Most likely the user cannot use sudo.
        return [`${victim.name}: ${error.message}${error.remedy === undefined ? '' : ` (${error.remedy})`}`];
      }
    }),
  );
  const found = reasons.flat();
  if (found.length > 0) throw refused(drill, `${fault.name} cannot be injected there`, { findings: found });
}

export function refused(
  drill: Drill,
  why: string,
  more: { readonly findings?: readonly string[]; readonly remedy?: string } = {},
): Failure {
  return new Failure('DRILL_REFUSED', `${didNotStart(drill)}${why}`, more);
}

/** Returns only the reason of a DRILL_REFUSED, for lists. Rethrows other errors. */
export function refusalReason(error: unknown, drill: Drill): string {
  if (!(error instanceof Failure) || error.code !== 'DRILL_REFUSED') throw error;
  const [, why = error.message] = error.message.split(didNotStart(drill));
  return error.findings.length === 0 ? why : error.findings.join('; ');
}

function didNotStart({ name }: Drill): string {
  return `${name} did not start: `;
}

/** Describes how the fault ends without an operator. */
export function undoWords({ drill, holdSeconds, limitSeconds, victims, fault, bySwitch }: DrillPlan): string {
  if (fault === undefined) return 'no fault is injected; the objects of the drill are removed afterwards';
  if (drill.act.kind === 'fault' && holdSeconds === 0) return 'recovers by itself, which is verified';
  if (bySwitch) return `by the lab after ${limitSeconds} s at the latest, even if trivet is killed`;
  const names = victims.map(({ name }) => name).join(' and ');
  return `by ${names} after ${limitSeconds} s at the latest, even if this computer fails`;
}

interface QuorumLeft {
  readonly kept: boolean;
  /** `etcd has 3 voting members, 3 healthy; without m1 2 of 3 would remain, quorum is 2: kept` */
  readonly words: string;
}

/** Returns undefined if etcd loses no member. Members that are already unhealthy count as lost. */
export function quorumLeft({ act, expects }: Drill, victims: readonly Host[], view: DrillView): QuorumLeft | undefined {
  const takes = expects === 'no-writes' || (act.kind === 'exercise' ? act.masterDown : act.fault.effects.includes('member-lost'));
  const members = takes ? victims.filter((host) => hasMember(host, view.cluster)) : [];
  if (members.length === 0) return undefined;
  const { holds, voters, healthy, words } = quorumIfLost(view, members);
  const votes = `${voters} voting ${voters === 1 ? 'member' : 'members'}`;
  return {
    kept: holds,
    words: `etcd has ${votes}, ${healthy} healthy; without ${members.map(({ name }) => name).join(' and ')} ${words}`,
  };
}
