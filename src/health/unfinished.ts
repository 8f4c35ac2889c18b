/** Check: no operation was left half done. Gates must not run it, as their own operation is under way. */

import { timeOf } from '../components/backup/backup-paths.ts';
import { longestRestoreMs } from '../components/backup/restore-record.ts';
import { absenceProblem, unexplainedByAbsence } from '../components/host/maintenance-record.ts';
import type { OperationRecord } from '../components/records/operation-record.ts';
import { type Unfinished, type UnfinishedRestore, underWay } from '../components/records/unfinished.ts';
import type { Check, Problem } from '../model/check.ts';
import { quote } from '../model/quote.ts';
import { workloadsCheck } from './down-nodes.ts';

const check = 'unfinished';

/** The check maintenance reports hosts that are out of service: it also knows those that are off. */
export const unfinished: Check = {
  name: check,
  run: async ({ hosts, read, now = Date.now }) => {
    const { operations, operator } = await underWay(hosts, read);
    const problems = operations.flatMap((one) => (one.kind === 'maintenance' ? [] : unfinishedProblems(one, operator, now())));
    // Hosts may each have a record of their own.
    return [...new Map(problems.map((problem) => [`${problem.host} ${problem.message}`, problem])).values()];
  },
};

/** Puts unfinished operations first, then crashes and workloads, and leaves out what follows from them, or from a host that is out of service. */
export function causesFirst(problems: readonly Problem[]): readonly Problem[] {
  const rank = (problem: Problem) => -['fencing', workloadsCheck, 'crashes'].indexOf(problem.check);
  const causes = problems.filter(({ explains }) => explains !== undefined);
  const others = problems.filter((problem) => problem.check !== check && !causes.some(({ explains }) => explains?.(problem)));
  return [
    ...problems.filter((problem) => problem.check === check),
    ...unexplainedByAbsence(others).toSorted((one, other) => rank(one) - rank(other)),
  ].map(({ explains: _, ...problem }) => problem);
}

/** Whether the problem is that of an operation that has stopped the control plane, or a part of it. */
export function isHalting({ explains }: Problem): boolean {
  return explains === nearlyAll;
}

/** None for an operation that has ended. `operator`: who holds the lock. */
export function unfinishedProblems(one: Unfinished, operator: string | undefined, now: number): readonly Problem[] {
  const problem = (message: string, remedy: string, explains?: Problem['explains']): readonly Problem[] => {
    const found = { severity: 'error', check, message, remedy, ...(explains && { explains }) } as const;
    if (operator === undefined) return [found];
    const severity = isHalting(found) ? 'error' : 'warning';
    return [{ ...found, severity, remedy: `wait: ${operator} is working on this cluster. If it remains, ${remedy}` }];
  };
  switch (one.kind) {
    case 'unreadable':
      return [{ severity: 'error', check, host: one.host, message: one.failure.message, remedy: one.failure.remedy ?? '' }];
    case 'maintenance':
      return [absenceProblem(one.host, one.record.state)];
    case 'restore':
      return problem(restoreMessage(one), restoreRemedy(one, now), one.stopped && !isExpired(one, now) ? nearlyAll : undefined);
    case 'upgrade':
      return problem(
        `the upgrade from Kubernetes ${one.record.from} to ${one.record.to} is under way`,
        'complete it: trivet upgrade; or go back: trivet upgrade --rollback',
      );
    case 'move': {
      if (one.record.keepsFormer) return [keptEndpoint];
      const remedy = 'complete it: trivet endpoint move; or go back: trivet endpoint rollback';
      return problem(
        'the endpoint of this cluster is being moved',
        one.record.back ? 'complete its rollback: trivet endpoint rollback' : remedy,
      );
    }
    case 'operation': {
      const [message, remedy, explains] = describe(one.record);
      return one.ended ? [] : problem(message, remedy, explains);
    }
  }
}

const keptEndpoint: Problem = {
  severity: 'warning',
  check,
  message: 'the endpoint is being moved, or its former endpoint is kept: hosts cannot join or leave meanwhile',
  remedy: 'complete the move: trivet endpoint retire; or go back: trivet endpoint rollback',
};

/** Half a control plane breaks everything else. Only these can keep the operation from finishing. */
const nearlyAll = (problem: Problem): boolean => !['reachable', 'certificates', 'missing-files', 'capacity'].includes(problem.check);

function describe({ kind, host, command, on }: OperationRecord): readonly [string, string, Problem['explains']?] {
  const finish = `finish it: ${command}`;
  switch (kind) {
    case 'settings':
      return ['a change of settings is unfinished', finish, (one) => one.check === 'static-pods' && one.severity === 'warning'];
    case 'restored':
      return [
        'since a restore, objects in the API are older than the cluster file or the nodes',
        `bring them up to date: ${command}`,
        (one) => one.check === 'endpoint-agreement' && one.host === undefined,
      ];
    case 'rotation':
      return ['a change of the key of the Secrets is unfinished', finish];
    case 'authorities':
      return [
        'the replacement of the CAs is unfinished',
        command.endsWith('--rollback') ? finish : `${finish}; or go back: ${command} --rollback`,
      ];
    case 'removal':
      return [`the removal of ${host} is unfinished`, command === 'trivet up' ? finish : `${finish}; or keep the host: trivet up`];
    case 'reset':
      return [`the reset of ${on.join(', ')} is unfinished`, `finish it, with the cluster file that began it: ${command}`, nearlyAll];
  }
}

function restoreMessage({ record, switched, waiting, stopped }: UnfinishedRestore): string {
  const state =
    switched.length === 0
      ? `no data were replaced${stopped ? ', and it has stopped the control plane' : ''}`
      : waiting.length === 0
        ? 'the data are restored'
        : `the restored data are on ${switched.join(', ')}, and the former ones on ${waiting.join(', ')}`;
  return `a restore of ${record.backup} is unfinished: ${state}`;
}

function restoreRemedy(restore: UnfinishedRestore, now: number): string {
  const { source, backup, lossless } = restore.record;
  const abandon = 'trivet restore --abandon';
  if (restore.switched.length > 0 && isExpired(restore, now)) return `it is too old to continue; delete what it has left: ${abandon}`;
  // From the beginning, a restore that loses nothing must look for the newest state again.
  const name = lossless && restore.switched.length === 0 && source === undefined ? [] : [source ?? backup];
  const finish = `finish it: ${quote(['trivet', 'restore', ...name, ...(lossless ? [] : ['--discard-changes'])])}`;
  return restore.switched.length === 0 ? `${finish}; or keep the present data: ${abandon}` : finish;
}

export function isExpired({ record }: UnfinishedRestore, now: number): boolean {
  return now - (timeOf(record.id) ?? 0) >= longestRestoreMs;
}
