/** trivet clean: the name of reset in trivet 0.1 and in sealos, where it also removes single hosts. */

import { reset } from './reset.ts';
import type { Subcommand } from './subcommand.ts';

export const clean: Subcommand = {
  name: 'clean',
  summary: 'the same as reset, if all hosts of the cluster are meant',
  hidden: true,
  define: (command, flags) => {
    reset.define?.(command.argument('[host...]').option('--all', 'as in sealos; the default'), flags);
    command.action(async (hosts, { all: _, ...options }) => {
      const actions = await import('../actions/reset.ts');
      await actions.clean(hosts, options);
    });
  },
};
