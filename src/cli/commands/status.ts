/** trivet status */

import type { Subcommand } from './subcommand.ts';

export const status: Subcommand = {
  name: 'status',
  summary: 'show cluster health',
  examples: ['trivet status', 'trivet status --master 192.0.2.11 -o json'],
  define: (command, flags) =>
    flags
      .cluster(command, 'finds')
      .option('-w, --watch', 'check again every 2 s, and show each change, until Ctrl-C')
      .addOption(flags.output('wide', 'name'))
      .action(async (options) => {
        const actions = await import('../actions/status.ts');
        await actions.status(options);
      }),
};
