/** trivet secrets */

import type { Subcommand } from './subcommand.ts';

const actions = () => import('../security/secrets.ts');

export const secrets: Subcommand = {
  name: 'secrets',
  summary: 'encrypt the Secrets in etcd, and replace their key',
  examples: ['trivet secrets status', 'trivet secrets rotate'],
  subcommands: [
    {
      name: 'status',
      summary: 'count the Secrets in etcd by their key (exit 1 if one is plain, or a rotation is unfinished)',
      examples: ['trivet secrets status', 'trivet secrets status -o json'],
      isDefault: true,
      define: (command, flags) =>
        flags
          .cluster(command, 'finds')
          .addOption(flags.output())
          .action(async (options) => (await actions()).showSecrets(options)),
    },
    {
      name: 'rotate',
      summary: 'store all Secrets with a new key; turns encryption on, or continues after an interruption',
      examples: ['trivet secrets rotate --dry-run', 'trivet secrets rotate'],
      define: (command, flags) =>
        flags
          .run(flags.cluster(command))
          .option('--dry-run', 'show what would be done; change nothing')
          .action(async (options) => (await actions()).rotateSecrets(options)),
    },
  ],
};
