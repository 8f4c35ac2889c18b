/** trivet plan */

import type { Subcommand } from './subcommand.ts';

export const plan: Subcommand = {
  name: 'plan',
  summary: 'show what up would change',
  examples: ['trivet plan', 'trivet plan --exit-code -o json'],
  define: (command, flags) =>
    flags
      .cluster(command)
      .option('--exit-code', 'exit 0 if there is nothing to do, 2 if there are changes, 1 after an error')
      .addOption(flags.output())
      .action(async (options) => {
        const { up } = await import('../actions/up.ts');
        await up({ ...options, dryRun: true, addons: {}, mayMoveEndpoint: true });
      }),
};
