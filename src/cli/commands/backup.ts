/** trivet backup */

import type { Subcommand } from './subcommand.ts';

const now: Subcommand = {
  name: 'now',
  summary: 'make a backup, test that it can be restored, and copy it to this computer',
  examples: ['trivet backup now', 'trivet backup now --to /mnt/backups'],
  define: (command, flags) =>
    flags
      .cluster(command)
      .option('--to <directory>', 'directory on this computer (default: ~/.local/state/trivet/backups/CLUSTER)')
      .addOption(flags.output())
      .action(async (options) => {
        const { backupNow } = await import('../backup/backup-now.ts');
        await backupNow(options);
      }),
};

const list: Subcommand = {
  name: 'list',
  summary: 'list the backups on the control-plane nodes and on this computer',
  examples: ['trivet backup list', 'trivet backup list -o json'],
  define: (command, flags) =>
    flags
      .cluster(command)
      .addOption(flags.output('name'))
      .action(async (options) => {
        const { backupList } = await import('../backup/backup-list.ts');
        await backupList(options);
      }),
};

const verify: Subcommand = {
  name: 'verify',
  summary: 'restore a backup into a scratch etcd on a control-plane node, and count its objects',
  examples: ['trivet backup verify', 'trivet backup verify ./backup.tar.gz'],
  define: (command, flags) =>
    flags
      .cluster(command.argument('[backup]', 'name or file of the backup (default: the newest one)'))
      .addOption(flags.output())
      .action(async (name, options) => {
        const { backupVerify } = await import('../backup/backup-verify.ts');
        await backupVerify(name, options);
      }),
};

export const backup: Subcommand = {
  name: 'backup',
  summary: 'back up etcd and the keys of the cluster',
  examples: ['trivet backup now', 'trivet backup list'],
  subcommands: [now, list, verify],
};
