/** trivet upgrade */

import { newestMinor } from '../../versions/versions.ts';
import type { Subcommand } from './subcommand.ts';

export const upgrade: Subcommand = {
  name: 'upgrade',
  summary: 'upgrade Kubernetes while clients use the cluster',
  examples: ['trivet upgrade', `trivet upgrade ${newestMinor} --dry-run`],
  define: (command, flags) =>
    flags
      .drains(
        flags.run(
          flags.cluster(
            command.argument(
              '[version]',
              `a minor, such as ${newestMinor}, or a complete version; see trivet versions (default: that of the cluster file if it is newer, else the next minor)`,
            ),
          ),
        ),
        'how long evicting the pods of a node may take; 0 keeps them there',
      )
      .option(
        '--workers-at-once <number>',
        'how many workers may be cordoned at the same time, after the first one (default: a tenth of them, at most 16)',
        flags.number('a whole number, 1 to 100.', 1, 100),
      )
      .option('--prepare', 'only run the checks, and put the programs and images on the hosts; nothing restarts')
      .option('--rollback', 'undo an upgrade that is not complete')
      .option('--allow-removed-apis', 'upgrade although clients use APIs that the new version no longer has')
      .option(
        '--budget <name=ms>',
        'stop if clients are not served for this long, such as writes=30s or new-connections=5s (repeatable; default: 10s, with one control-plane node 90s)',
        flags.list,
      )
      .option('--no-clients', 'do not probe the API meanwhile: no budgets and no report')
      .option('--dry-run', 'show what would be changed')
      .action(async (version, options) => {
        const actions = await import('../upgrade/upgrade.ts');
        await actions.upgrade(version, options);
      }),
};
