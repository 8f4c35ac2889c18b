/** trivet addon */

import type { Subcommand } from './subcommand.ts';

const actions = () => import('../actions/addon.ts');
const file = ['-f, --file <file>', 'cluster file (default: cluster.yaml)'] as const;

const list: Subcommand = {
  name: 'list',
  summary: 'list the add-ons of the cluster with their state, and the named ones that it could have',
  examples: ['trivet addon list', 'trivet addon list -o json'],
  define: (command, flags) =>
    flags
      .kept(command.option(...file))
      .addOption(flags.output('name'))
      .action(async (options) => (await actions()).addonList(options)),
};

const add: Subcommand = {
  name: 'add',
  summary: 'write add-ons into the cluster file, and apply it',
  examples: ['trivet addon add metrics-server local-path', 'trivet addon add shop --chart ./shop --values prod.yaml --namespace shop'],
  define: (command, flags) =>
    flags
      .workloads(
        flags.run(
          flags.kept(command.argument('<name...>', 'named add-ons, as in trivet addon list; or a name for your own').option(...file)),
        ),
      )
      .option('--manifest <path>', 'a file or directory with manifests (repeatable)', flags.list)
      .option('--chart <chart>', 'a Helm chart: a directory or a .tgz file, or its name in --repo (default there: the name of the add-on)')
      .option('--repo <url>', 'repository of the chart')
      .option('--version <version>', 'of the chart in --repo')
      .option('--values <file>', 'values of the chart, or receivers of monitoring (repeatable)', flags.list)
      .option('-n, --namespace <name>', 'for the chart or the manifests')
      .option('--addresses <range>', 'for metallb: FIRST-LAST or a subnet (repeatable)', flags.commaList)
      .option('--address <ip>', 'for ingress: one of the addresses of metallb (default: ports 80 and 443 of two nodes)')
      .option('--again', 'apply it although it has not changed, which restores its objects')
      .option('--dry-run', 'show what would be changed')
      .action(async (names, options) => (await actions()).addonAdd(names, options)),
};

const remove: Subcommand = {
  name: 'remove',
  summary: 'delete add-ons from the cluster and from its file; their data stay',
  examples: ['trivet addon remove metallb', 'trivet addon remove shop --delete-data --dry-run'],
  define: (command, flags) =>
    flags
      .run(flags.kept(command.argument('<name...>', 'as in trivet addon list').option(...file)))
      .option('--delete-data', 'also delete the volumes, namespaces, definitions and measurements that --dry-run names')
      .option('--dry-run', 'show what would be deleted')
      .action(async (names, options) => (await actions()).addonRemove(names, options)),
};

export const addon: Subcommand = {
  name: 'addon',
  summary: 'monitoring, storage, ingress, load balancers, and your own charts',
  examples: ['trivet addon list', 'trivet addon add metrics-server'],
  subcommands: [list, add, remove],
};
