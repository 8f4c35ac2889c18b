/** trivet doctor */

import type { Subcommand } from './subcommand.ts';

export const doctor: Subcommand = {
  name: 'doctor',
  summary: 'run every health check, and explain each finding',
  examples: ['trivet doctor', 'trivet doctor --fix --dry-run'],
  define: (command, flags) =>
    flags
      .run(flags.cluster(command, 'finds'))
      .option('--security', 'instead, check the automated CIS rules, encryption and NetworkPolicies')
      .option('--production', 'instead, check copies off the site, alerts, replicas, credentials and certificates')
      .option('--fix', 'apply the safe fixes: start services, restore names, sysctls and rules, protect keys')
      .option('--dry-run', 'with --fix: show what it would do')
      .addHelpText('after', '\nExit codes: 0 nothing found, 1 errors, 4 only warnings')
      .action(async (options) => {
        const actions = await import('../actions/doctor.ts');
        await actions.doctor(options);
      }),
};
