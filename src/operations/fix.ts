/** trivet doctor --fix: applies the safe fixes of the problems that were found. */

import { endpointNameFix } from '../health/doctor/fixes.ts';
import type { Fix, Problem } from '../model/check.ts';
import type { Cluster } from '../model/cluster.ts';
import type { ReadFact } from '../model/fact.ts';
import { type Operation, parallel } from '../model/operation.ts';
import { refuseFormerEndpoint } from './endpoint-move/refuse-former-endpoint.ts';
import { refuseOtherHosts } from './refuse-wrong-file.ts';
import { returningHosts } from './returning-hosts.ts';

/**
 * Leaves out the hosts that must join again, with a line on each: a fenced host has stopped its services on purpose, and with them it could form a
 * second cluster. Throws FOREIGN_CLUSTER or PREFLIGHT if a fix would be made from the wrong cluster file.
 */
export async function safeToFix(
  cluster: Cluster,
  problems: readonly Problem[],
  read: ReadFact,
): Promise<{ readonly safe: readonly Problem[]; readonly explanation: string }> {
  const fixable = problems.filter((problem) => problem.fix !== undefined);
  if (fixable.length === 0) return { safe: [], explanation: '' };
  const changed = cluster.hosts.filter(({ name }) => fixable.some(({ host }) => host === name));
  await refuseOtherHosts(cluster, changed, read);
  // It replaces the name that the nodes use now.
  if (fixable.some((problem) => problem.fix?.id === endpointNameFix)) await refuseFormerEndpoint(cluster, read);
  const { hosts: returning } = await returningHosts(cluster, read);
  return {
    safe: fixable.filter((problem) => !returning.some(({ host }) => host.name === problem.host)),
    explanation: returning.map(({ host, reason }) => `${host.name} ${reason}, so it is left alone: trivet up joins it again\n`).join(''),
  };
}

export function fix(problems: readonly Problem[]): Operation {
  const byHost = new Map<string, Map<string, Fix>>();
  for (const { host, fix: found } of problems) {
    if (host === undefined || found === undefined) continue;
    byHost.set(host, new Map(byHost.get(host)).set(found.id, found));
  }
  return {
    name: 'fix',
    summary: 'apply the safe fixes of doctor',
    needs: 'quorum',
    stages: [
      parallel({
        name: 'fix',
        summary: 'start services, restore names, sysctls and rules',
        usualSeconds: 3,
        hosts: (cluster) => cluster.hosts.filter(({ name }) => byHost.has(name)),
        adopted: true,
        plan: async ({ host }) => [...(byHost.get(host.name)?.values() ?? [])].map((step) => ({ ...step, host: host.name })),
      }),
    ],
  };
}
