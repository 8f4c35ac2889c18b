/** trivet validate */

import type { Subcommand } from './subcommand.ts';

export const validate: Subcommand = {
  name: 'validate',
  summary: 'check the cluster file, its charts and manifests, without a host',
  examples: ['trivet validate', 'trivet validate -f production.yaml -o json'],
  define: (command, flags) =>
    flags
      .cluster(command, 'needs-file')
      .addOption(flags.output())
      .action(async (options) => (await import('../actions/validate.ts')).validate(options)),
};
