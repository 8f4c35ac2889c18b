/** trivet endpoint */

import type { Subcommand } from './subcommand.ts';

const dryRun = ['--dry-run', 'show what would be changed'] as const;
const unusedFor = ['--unused-for <seconds>', 'retire the old endpoint when no client has used it for this long (default: 90)'] as const;
const seconds = ['a whole number of seconds, 5 to 3600.', 5, 3600] as const;

const move: Subcommand = {
  name: 'move',
  summary: 'change the scheme or the endpoint while clients use the cluster',
  examples: ['trivet endpoint move --to local-care', 'trivet endpoint move --to vip-on-masters --vip 192.0.2.100 --keep-old'],
  define: (command, flags) => {
    const to = command.createOption('--to <scheme>', 'new scheme; see trivet schemes (default: as in the cluster file)');
    return flags
      .run(flags.cluster(command.addOption(to.helpGroup('New endpoint:')), 'moves'))
      .option('--keep-old', 'keep the old endpoint until trivet endpoint retire')
      .option('--budget <seconds>', 'stop if a node is without the API for this long (default: 20)', flags.number(...seconds))
      .option('--skip-pod-check', 'move although pods cannot reach the new endpoint')
      .option(...unusedFor, flags.number(...seconds))
      .option(...dryRun)
      .action(async (options) => {
        const { endpointMove } = await import('../endpoint/move.ts');
        await endpointMove(options);
      });
  },
};

const rollback: Subcommand = {
  name: 'rollback',
  summary: 'go back to the old endpoint, from any point of a move',
  examples: ['trivet endpoint rollback --dry-run', 'trivet endpoint rollback'],
  define: (command, flags) =>
    flags
      .run(flags.cluster(command, 'needs-file'))
      .option(...unusedFor, flags.number(...seconds))
      .option(...dryRun)
      .action(async (options) => {
        const { endpointRollback } = await import('../endpoint/move.ts');
        await endpointRollback(options);
      }),
};

const retire: Subcommand = {
  name: 'retire',
  summary: 'remove the old endpoint that a move has kept',
  examples: ['trivet endpoint retire', 'trivet endpoint retire --now'],
  define: (command, flags) =>
    flags
      .run(flags.cluster(command, 'needs-file'))
      .option('--now', 'close the connections of clients that still use it')
      .option(...unusedFor, flags.number(...seconds))
      .option(...dryRun)
      .action(async (options) => {
        const { endpointRetire } = await import('../endpoint/move.ts');
        await endpointRetire(options);
      }),
};

const check: Subcommand = {
  name: 'check',
  summary: 'connect to the API from every node',
  examples: ['trivet endpoint check', 'trivet endpoint check --idle 600'],
  define: (command, flags) =>
    flags
      .cluster(command)
      .option(
        '--idle <seconds>',
        'also check that a connection survives being idle for this long',
        flags.number('a whole number of seconds, 5 to 86400.', 5, 86_400),
      )
      .addOption(flags.output())
      .action(async (options) => {
        const { endpointCheck } = await import('../endpoint/check.ts');
        await endpointCheck(options);
      }),
};

export const endpoint: Subcommand = {
  name: 'endpoint',
  summary: 'check the address of the Kubernetes API, and move it',
  examples: ['trivet endpoint check', 'trivet endpoint move --to vip-on-masters --vip 192.0.2.100'],
  subcommands: [move, rollback, retire, check],
};
