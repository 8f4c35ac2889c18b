/** The record on a host that trivet has taken out of service. maintenance.sh writes it. */

import * as z from 'zod';
import type { Problem } from '../../model/check.ts';
import { type RecordDefinition, readRecord } from '../../model/stored-format.ts';

export const maintenancePath = '/var/lib/trivet/maintenance.json';

/** On its node, which tells it while the host is off. `kept`: the owner had cordoned it before. */
export const maintenanceMark = 'trivet.dev/maintenance';

const schema = z.object({
  /**
   * drained: its turn in a reboot has begun. rebooting: the user's command has succeeded. rebooted: it serves again, and other hosts of the run
   * are still to come. maintenance, stopped: Kubernetes does not start on it, not at boot either.
   */
  state: z.enum(['drained', 'rebooting', 'rebooted', 'maintenance', 'stopped']),
  /** A digest of the reboot's hosts and command. */
  run: z.string(),
  /** While rebooting: the id of the boot that must end; empty if none is required. */
  boot: z.string(),
  /** Seconds since 1970. */
  at: z.number(),
});

export type MaintenanceRecord = Readonly<z.infer<typeof schema>>;

export const storedMaintenance: RecordDefinition<MaintenanceRecord> = {
  place: maintenancePath,
  purpose: 'why the host is out of service: a reboot, maintenance, or a stop of the cluster',
  version: 1,
  schema,
  remedy: 'write {"state":"maintenance","run":"","boot":"","at":0} into the file; then: trivet maintenance end HOST',
};

/** undefined: the host is in service. Throws as readRecord(). */
export function absenceOf(text: string): MaintenanceRecord['state'] | undefined {
  const state = readRecord(storedMaintenance, text || undefined)?.state;
  return state === 'rebooted' ? undefined : state;
}

export function absenceProblem(host: string, state: MaintenanceRecord['state'] | undefined): Problem {
  const problem = { severity: 'error', check: 'maintenance', host } as const;
  const end = `trivet maintenance end ${host}`;
  if (state === 'stopped') return { ...problem, message: 'stopped by trivet stop', remedy: 'trivet start' };
  if (state === 'maintenance') return { ...problem, message: 'in maintenance', remedy: `when the work is done: ${end}` };
  return {
    ...problem,
    message: state === undefined ? 'in maintenance, or rebooting' : 'its reboot is not complete',
    remedy: `${end} puts it back in service; an interrupted command continues when you run it again`,
  };
}

/** Leaves out what follows from an absence. In a stopped cluster, that is everything but certificates and hosts that are off. */
export function unexplainedByAbsence(problems: readonly Problem[]): readonly Problem[] {
  const absent = problems.filter(({ check }) => check === 'maintenance');
  const isStopped =
    absent.some(({ remedy }) => remedy === 'trivet start') && problems.some(({ check, host }) => check === 'nodes' && !host);
  const follows = ({ check, host }: Problem) => (isStopped && check !== 'reachable') || absent.some((one) => one.host === host);
  const [first] = absent;
  return problems
    .filter((problem) => absent.includes(problem) || problem.check === 'certificates' || !follows(problem))
    .map((problem) =>
      first && problem.check === 'add-ons' ? { ...problem, remedy: `look again once ${first.host} is back in service` } : problem,
    );
}
