/** trivet clusters */

import type { Subcommand } from './subcommand.ts';

export const clusters: Subcommand = {
  name: 'clusters',
  summary: 'list the clusters that this computer knows',
  examples: ['trivet clusters', 'trivet clusters -o name'],
  define: (command, flags) =>
    command.addOption(flags.output('name')).action(async (options) => (await import('../routine/clusters.ts')).clusters(options)),
};
