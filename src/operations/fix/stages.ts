/** trivet doctor --fix: applies the safe fixes of the problems that were found. */

import type { Fix, Problem } from '../../model/check.ts';
import { type Operation, parallel } from '../../model/operation.ts';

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
