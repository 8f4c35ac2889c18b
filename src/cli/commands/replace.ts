/** trivet replace */

import type { Subcommand } from './subcommand.ts';

export const replace: Subcommand = {
  name: 'replace',
  summary: 'replace a host with another one',
  examples: ['trivet replace m2 m4=192.0.2.14', 'trivet replace m2'],
  define: (command, flags) =>
    flags
      .leave(
        command
          .argument('<old>', 'name of the host that leaves')
          .argument(
            '[new]',
            'NAME=ADDRESS, an address that gets the old name, or the name of a host in the cluster file (default: the same host is cleaned, and joins again)',
          ),
      )
      .option('--discard-volumes', 'go on although the host has the only copy of a volume')
      .action(async (old, by, options) => {
        const actions = await import('../actions/replace.ts');
        await actions.replace(old, by, options);
      }),
};
