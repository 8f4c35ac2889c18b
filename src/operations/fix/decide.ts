/** Decides which of the fixes that doctor has found are safe. */

import { endpointNameFix } from '../../health/doctor/fixes.ts';
import type { Problem } from '../../model/check.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { readUnderWay } from '../guard/unfinished.ts';
import { type ReturningHost, returningHosts } from '../members/returning-hosts.ts';
import { fix } from './stages.ts';

export interface FixOutcome {
  /** They must join again: a fenced host has stopped its services on purpose, and with them it could form a second cluster. */
  readonly leftAlone: readonly ReturningHost[];
}

const endpointUnits = /^fix\/run-(keepalived|trivet-(balancer|care|vip|vrrp))/;

export const decideFix = guarded(async (site, problems: readonly Problem[], read): Promise<Guarded<FixOutcome>> => {
  const unreachable = new Set(problems.flatMap(({ check, host }) => (check === 'reachable' && host !== undefined ? [host] : [])));
  const skipped = site.cluster.hosts.filter(({ name }) => unreachable.has(name));
  const cluster = skipped.length === 0 ? site.cluster : { ...site.cluster, skipped };
  // Doctor expects the services of the file's scheme, which a move sets up late and a rollback retires.
  const isMoving = (await readUnderWay(cluster, read)).operations.some(({ kind }) => kind === 'move');
  const fixable = problems.filter(({ fix: one }) => one !== undefined && !(isMoving && endpointUnits.test(one.id)));
  const leftAlone = fixable.length === 0 ? [] : (await returningHosts(cluster, read)).hosts;
  const unused = 'no fix depends on it, and a repair must not wait';
  // That fix replaces the name that the nodes use now.
  const writesEndpoint = fixable.some((problem) => problem.fix?.id === endpointNameFix);
  return {
    operation: fix(fixable.filter((problem) => !leftAlone.some(({ host }) => host.name === problem.host))),
    cluster,
    outcome: { leftAlone },
    exempt: {
      members: unused,
      settings: unused,
      version: unused,
      upgrade: unused,
      writes: unused,
      ...(!writesEndpoint && { endpoint: unused, move: unused }),
    },
  };
});
