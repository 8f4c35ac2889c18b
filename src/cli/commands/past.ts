/** trivet past */

import type { Subcommand } from './subcommand.ts';

const at = ['--at <time>', '2026-12-18T14:03+08:00, 14:03, or 90m for 90 minutes ago'] as const;
const to = ['--to <time>', 'the end (default: the newest state)'] as const;
const secrets = ['--show-secrets', 'show the values of Secrets'] as const;
const status = ['--show-status', 'also show changes of the status'] as const;
const actions = () => import('../past/past.ts');

const run: Subcommand = {
  name: 'run',
  isDefault: true,
  summary: 'run kubectl or another program against a read-only apiserver of one moment',
  examples: ['trivet past run --at 14:03 -- kubectl get pods -A', 'trivet past run --at 2h -- bash --norc'],
  define: (command, flags) =>
    flags
      .storage(flags.cluster(command.argument('<command...>', 'after --: a program on this computer; it gets KUBECONFIG')))
      .option(at[0], `${at[1]} (default: the newest state)`)
      .action(async (argv, options) => (await actions()).pastRun(argv, options)),
};

const log: Subcommand = {
  name: 'log',
  summary: 'list the changes of one object, with their managers',
  examples: ['trivet past log deployment/web -n shop', 'trivet past log node/w1 --from 3d'],
  define: (command, flags) =>
    flags
      .storage(flags.cluster(command.argument('<object>', 'KIND/NAME')))
      .option('-n, --namespace <name>', 'namespace of the object', 'default')
      .option('--from <time>', `${at[1]} (default: 24h)`)
      .option(...to)
      .option(...secrets)
      .option(...status)
      .addOption(flags.output())
      .action(async (object, options) => (await actions()).pastChanges(object, options)),
};

const diff: Subcommand = {
  name: 'diff',
  summary: 'show what was created, changed and deleted between two moments',
  examples: ['trivet past diff --from 1h -n shop', 'trivet past diff --from 14:00 --to 14:10'],
  define: (command, flags) =>
    flags
      .storage(flags.cluster(command))
      .option('-n, --namespace <name>', 'only this namespace')
      .requiredOption('--from <time>', at[1])
      .option(...to)
      .option(...secrets)
      .option(...status)
      .addOption(flags.output())
      .action(async (options) => (await actions()).pastChanges(undefined, options)),
};

const restore: Subcommand = {
  name: 'restore',
  summary: 'bring deleted objects back into the running cluster, without the contents of volumes',
  examples: ['trivet past restore -n shop --at 14:03', 'trivet past restore -n shop secret/db --at 10m'],
  define: (command, flags) =>
    flags
      .workloads(flags.storage(flags.cluster(command.argument('[object]', 'KIND/NAME (default: all that the namespace lacks)'))))
      .requiredOption('-n, --namespace <name>', 'the namespace; it is created if necessary')
      .requiredOption(...at)
      .option('--empty-volumes', 'go on even if claims have lost their data')
      .option('--dry-run', 'show the plan; change nothing')
      .option('-y, --yes', 'do not ask for confirmation')
      .addOption(flags.output())
      .action(async (object, options) => (await import('../past/past-restore.ts')).pastRestore(object, options)),
};

export const past: Subcommand = {
  name: 'past',
  summary: 'look at the cluster as it was, and bring things back',
  examples: ['trivet past run --at 14:03 -- kubectl get pods -A', 'trivet past restore -n shop --at 14:03'],
  subcommands: [run, log, diff, restore],
};
