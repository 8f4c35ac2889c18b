/** trivet remove */

import type { Subcommand } from './subcommand.ts';

export const remove: Subcommand = {
  name: 'remove',
  summary: 'remove hosts from the cluster, even dead ones',
  examples: ['trivet remove w1', 'trivet remove m2 --dry-run'],
  define: (command, flags) =>
    flags
      .leave(command.argument('<host...>', 'names of the hosts'))
      .option('--discard-volumes', 'go on although the host has the only copy of a volume')
      .action(async (hosts, options) => {
        const actions = await import('../actions/remove.ts');
        await actions.remove(hosts, options);
      }),
};
