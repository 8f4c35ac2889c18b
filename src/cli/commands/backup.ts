/** trivet backup */

import type { Subcommand } from './subcommand.ts';

const now: Subcommand = {
  name: 'now',
  summary: 'make a backup, test that it can be restored, and copy it to this computer',
  examples: ['trivet backup now', 'trivet backup now --to /mnt/backups'],
  define: (command, flags) =>
    flags
      .cluster(command)
      .option('--to <place>', 'directory on this computer, s3://… or sftp://… (default: ~/.local/state/trivet/backups/CLUSTER)')
      .option('--credentials <file>', 'credentials of that storage (default: spec.backup.copies.credentialsFile)')
      .option('--seal <file>', 'seal to encrypt with (default: spec.backup.copies.sealFile, or backup.seal)')
      .addOption(flags.output())
      .action(async (options) => {
        const { backupNow } = await import('../backup/backup-now.ts');
        await backupNow(options);
      }),
};

const list: Subcommand = {
  name: 'list',
  summary: 'list the backups on the control-plane nodes, on this computer and in the storage',
  examples: ['trivet backup list', 'trivet backup list -o json'],
  define: (command, flags) =>
    flags
      .storage(flags.cluster(command))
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
      .storage(flags.cluster(command.argument('[backup]', 'name or file of the backup (default: the newest one)')))
      .addOption(flags.output())
      .action(async (name, options) => {
        const { backupVerify } = await import('../backup/backup-verify.ts');
        await backupVerify(name, options);
      }),
};

const key: Subcommand = {
  name: 'key',
  summary: 'create the private key and the seal for copies in a storage',
  examples: ['trivet backup key', 'trivet backup key ~/keys/prod.key'],
  define: (command) =>
    command
      .argument('[file]', 'of the private key (default: backup.key)')
      .action(async (path) => (await import('../backup/backup-key.ts')).backupKey(path)),
};

export const backup: Subcommand = {
  name: 'backup',
  summary: 'back up etcd and the keys of the cluster',
  examples: ['trivet backup now', 'trivet backup list'],
  subcommands: [now, list, verify, key],
};
