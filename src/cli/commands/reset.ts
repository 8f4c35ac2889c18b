/** trivet reset */

import type { Subcommand } from './subcommand.ts';

export const reset: Subcommand = {
  name: 'reset',
  summary: 'delete the cluster and clean its hosts',
  examples: ['trivet reset --dry-run', 'trivet reset -f test.yaml'],
  define: (command, flags) =>
    flags
      .run(flags.cluster(command))
      .option('--dry-run', 'show what would be removed; remove nothing')
      .option('--delete-backups', 'make no last backup, and delete those on the control-plane nodes')
      .action(async (options) => {
        const actions = await import('../actions/reset.ts');
        await actions.reset(options);
      }),
};
