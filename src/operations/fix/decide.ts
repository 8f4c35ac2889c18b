/** Decides which of the fixes that doctor has found are safe. */

import { endpointNameFix } from '../../health/doctor/fixes.ts';
import type { Problem } from '../../model/check.ts';
import { endpointDifferences } from '../guard/file-fits.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { type ReturningHost, returningHosts } from '../members/returning-hosts.ts';
import { fix } from './stages.ts';

export interface FixOutcome {
  /** They must join again: a fenced host has stopped its services on purpose, and with them it could form a second cluster. */
  readonly leftAlone: readonly ReturningHost[];
}

const startsEndpoint = (problem: Problem): boolean => /^fix\/run-(keepalived|trivet-(balancer|care|vip|vrrp))/.test(problem.fix?.id ?? '');

export const decideFix = guarded(async (site, problems: readonly Problem[], read): Promise<Guarded<FixOutcome>> => {
  const unreachable = new Set(problems.flatMap(({ check, host }) => (check === 'reachable' && host !== undefined ? [host] : [])));
  const skipped = site.cluster.hosts.filter(({ name }) => unreachable.has(name));
  const cluster = skipped.length === 0 ? site.cluster : { ...site.cluster, skipped };
  // Doctor expects the services of the file's scheme, which the hosts have only once a move to it is complete.
  const leavesEndpoint = problems.some(startsEndpoint) && (await endpointDifferences(cluster, read)).length > 0;
  const fixable = problems.filter((problem) => problem.fix !== undefined && !(leavesEndpoint && startsEndpoint(problem)));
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
