/** trivet access */

import type { Subcommand } from './subcommand.ts';

const actions = () => import('../security/access.ts');

export const access: Subcommand = {
  name: 'access',
  summary: 'give a person or pipeline a kubeconfig, and take it back',
  examples: ['trivet access add ana --role view', 'trivet access revoke ana'],
  subcommands: [
    {
      name: 'add',
      summary: 'write a kubeconfig of their own',
      examples: ['trivet access add ana --role view', 'trivet access add ci --role edit -n default --for 8h'],
      define: (command, flags) =>
        flags
          .cluster(command.argument('<name>', 'of the person or pipeline'), 'finds')
          .requiredOption('--role <role>', 'view, edit or admin')
          .option(
            '-n, --namespace <name>',
            'only in this namespace, which edit and admin confine; default: in the whole cluster, not for edit',
            (name: string, other?: string) => [other ?? [], name].flat().join(),
          )
          .option('--for <duration>', 'how long it works: 10m to 365d', '30d')
          .option('--to <file>', 'a new file, or - for standard output; default: NAME.kubeconfig')
          .option('-y, --yes', 'do not ask, even if pods of the namespace need privileges')
          .addOption(flags.output())
          .action(async (name, options) => (await actions()).addAccess(name, options)),
    },
    {
      name: 'list',
      summary: 'show who has which role, and until when',
      examples: ['trivet access list', 'trivet access list -o json'],
      isDefault: true,
      define: (command, flags) =>
        flags
          .cluster(command, 'finds')
          .addOption(flags.output())
          .action(async (options) => (await actions()).listAccess(options)),
    },
    {
      name: 'revoke',
      summary: 'take all kubeconfigs of a name back, or one by its id',
      examples: ['trivet access revoke ana --dry-run', 'trivet access revoke ana'],
      define: (command, flags) =>
        flags
          .run(flags.cluster(command.argument('<name>', 'a name or an id of trivet access list'), 'finds'))
          .option('--dry-run', 'show what would be done; change nothing')
          .action(async (name, options) => (await actions()).revokeAccess(name, options)),
    },
  ],
};
