/** trivet restore */

import type { Subcommand } from './subcommand.ts';

export const restore: Subcommand = {
  name: 'restore',
  summary: 'rebuild the control plane from a backup',
  examples: ['trivet restore --dry-run', 'trivet restore ./backup.tar.gz'],
  define: (command, flags) =>
    flags
      .run(flags.cluster(command.argument('[backup]', 'name or file of the backup (default: the newest state, in a backup or on a disk)')))
      .option('--lost <host>', 'control-plane node or etcd host that is gone for good; repeatable', flags.commaList)
      .option('--discard-changes', 'restore a backup although etcd, or the disk of a member, has newer changes')
      .option('--delete-old-data', 'delete the data that earlier restores have replaced; restore nothing')
      .option('--dry-run', 'show what would be done; change nothing')
      .action(async (name, options) => {
        const actions = await import('../backup/restore.ts');
        await actions.restore(name, options);
      }),
};
