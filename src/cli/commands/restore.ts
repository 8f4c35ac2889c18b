/** trivet restore */

import type { Subcommand } from './subcommand.ts';

export const restore: Subcommand = {
  name: 'restore',
  summary: 'rebuild the control plane from a backup',
  examples: ['trivet restore --dry-run', 'trivet restore ./backup.tar.gz'],
  define: (command, flags) =>
    flags
      .run(
        flags.storage(
          flags.cluster(
            command.argument('[backup]', 'name or file of a backup, or URL of a storage (default: the newest state that is left)'),
          ),
        ),
      )
      .option('--at <time>', 'a moment of the archive: 2026-12-18T14:03+08:00, 14:03, or 90m for 90 minutes ago')
      .option('--without-storage', 'do not read the storage, which may hold a newer state')
      .option('--lost <host>', 'control-plane node or etcd host that is gone for good; repeatable', flags.commaList)
      .option('--discard-changes', 'restore a backup although etcd, or the disk of a member, has newer changes')
      .option('--abandon', 'give up an unfinished restore: keep the present data, and delete what it has left')
      .option('--delete-old-data', 'delete the data that earlier restores have replaced; restore nothing')
      .option('--dry-run', 'show what would be done; change nothing')
      .action(async (name, options) => {
        const actions = await import('../backup/restore.ts');
        await actions.restore(name, options);
      }),
};
