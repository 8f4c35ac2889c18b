/** trivet doctor --fix: applies the safe fixes of the problems that were found. */

import type { Problem } from '../../model/check.ts';
import type { Host } from '../../model/host.ts';
import { type Operation, parallel } from '../../model/operation.ts';

export function fix(problems: readonly Problem[]): Operation {
  const fixesOn = ({ name }: Host) =>
    new Map(
      problems
        .flatMap(({ host, fix: one }) => (host === name && one ? [...(one.after ?? []), one] : []))
        .map(({ after: _, ...step }) => [step.id, step]),
    );
  return {
    name: 'fix',
    summary: 'apply the safe fixes of doctor',
    needs: 'quorum',
    stages: [
      parallel({
        name: 'fix',
        summary: 'start services, restore names, sysctls and rules',
        usualSeconds: 3,
        hosts: (cluster) => cluster.hosts.filter((host) => fixesOn(host).size > 0),
        adopted: true,
        plan: async ({ host }) => [...fixesOn(host).values()].map((step) => ({ ...step, host: host.name })),
      }),
    ],
  };
}
