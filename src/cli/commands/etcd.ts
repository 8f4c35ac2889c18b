/** trivet etcd */

import type { Subcommand } from './subcommand.ts';

const actions = () => import('../routine/etcd.ts');

export const etcd: Subcommand = {
  name: 'etcd',
  summary: "show etcd's sizes, alarms and latency, and defragment it",
  examples: ['trivet etcd status', 'trivet etcd defrag'],
  subcommands: [
    {
      name: 'status',
      summary: 'show the sizes, alarms and latency of the members (exit 1 for an alarm, or if one does not answer)',
      examples: ['trivet etcd status', 'trivet etcd status -o json'],
      isDefault: true,
      define: (command, flags) =>
        flags
          .cluster(command, 'finds')
          .addOption(flags.output())
          .action(async (options) => (await actions()).etcdStatus(options)),
    },
    {
      name: 'defrag',
      summary: 'free unused space, member by member; a full etcd then accepts writes again',
      examples: ['trivet etcd defrag --dry-run', 'trivet etcd defrag'],
      define: (command, flags) =>
        flags
          .run(flags.cluster(command))
          .option('--dry-run', 'show what would be done; change nothing')
          .action(async (options) => (await actions()).etcdDefrag(options)),
    },
  ],
};
