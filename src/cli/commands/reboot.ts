/** trivet reboot, maintenance, fence, stop and start */

import type { Command } from 'commander';
import type { Flags } from '../flags.ts';
import type { Subcommand } from './subcommand.ts';

const changes = (command: Command, flags: Flags): Command =>
  flags.run(flags.cluster(command)).option('--dry-run', 'show what would be done; change nothing');

const leaves = (command: Command, flags: Flags): Command =>
  flags
    .drains(changes(command, flags), 'how long evicting the pods of a node may take; 0 lets them stop with it')
    .option('--allow-downtime', 'also stop a host that has no spare, such as the only control-plane node');

const returns = (command: Command, flags: Flags): Command =>
  command.option(
    '--timeout <seconds>',
    'how long a host may take to return',
    flags.number('a whole number of seconds, 10 to 86400.', 10, 86_400),
    900,
  );

export const reboot: Subcommand = {
  name: 'reboot',
  summary: 'patch and reboot hosts in turn, while applications stay up',
  examples: ['trivet reboot w1 --dry-run', "trivet reboot --run 'apt update && apt -y upgrade' --if-required"],
  define: (command, flags) =>
    returns(leaves(command.argument('[host...]', 'names, addresses or roles (default: all hosts)'), flags), flags)
      .option('--run <command>', 'run this with bash as root on each drained host before its reboot; it has two hours')
      .option('--if-required', 'reboot only hosts whose updates require it')
      .option(
        '--workers-at-once <number>',
        'how many workers may be out of service at the same time, after the first one (default: a tenth of them, at most 16)',
        flags.number('a whole number, 1 to 100.', 1, 100),
      )
      .option(
        '--budget <name=ms>',
        'stop if clients are not served for this long, such as writes=30s (repeatable; default: 10s)',
        flags.list,
      )
      .option('--no-clients', 'do not probe the API meanwhile: no budgets and no report')
      .action(async (hosts, options) => (await import('../routine/reboot.ts')).reboot(hosts, options)),
};

const actions = () => import('../routine/maintenance.ts');

export const maintenance: Subcommand = {
  name: 'maintenance',
  summary: 'take a host out of service for work on it, and back',
  examples: ['trivet maintenance start w1', 'trivet maintenance end w1'],
  subcommands: [
    {
      name: 'start',
      summary: 'drain a host and stop Kubernetes on it, so that it can be switched off',
      examples: ['trivet maintenance start w1', 'trivet maintenance start m2 --dry-run'],
      define: (command, flags) =>
        leaves(command.argument('<host>', 'name or address'), flags).action(async (host, options) =>
          (await actions()).maintenanceStart(host, options),
        ),
    },
    {
      name: 'end',
      summary: 'put hosts back in service, also after a reboot that failed',
      examples: ['trivet maintenance end w1', 'trivet maintenance end w1 m2'],
      define: (command, flags) =>
        returns(flags.workloads(changes(command.argument('<host...>', 'names or addresses'), flags)), flags).action(
          async (hosts, options) => (await actions()).maintenanceEnd(hosts, options),
        ),
    },
  ],
};

export const fence: Subcommand = {
  name: 'fence',
  summary: 'free the pods and volumes of a node that is off, until its next boot',
  examples: ['trivet fence w1', 'trivet fence w1 --dry-run'],
  define: (command, flags) =>
    changes(command.argument('<host>', 'name or address'), flags).action(async (host, options) =>
      (await actions()).fenceHost(host, options),
    ),
};

export const stop: Subcommand = {
  name: 'stop',
  summary: 'stop the whole cluster for a planned power cut',
  examples: ['trivet stop --power-off', 'trivet stop --days 90 --dry-run'],
  define: (command, flags) =>
    changes(command, flags)
      .option(
        '--days <number>',
        'warn if a certificate expires within so many days',
        flags.number('a whole number, 1 to 36500.', 1, 36_500),
        30,
      )
      .option('--power-off', 'also shut the hosts down')
      .action(async (options) => (await actions()).stopCluster(options)),
};

export const start: Subcommand = {
  name: 'start',
  summary: 'start the cluster again after trivet stop',
  examples: ['trivet start', 'trivet start --without w1'],
  define: (command, flags) =>
    returns(flags.workloads(changes(command, flags)), flags)
      .option('--without <host>', 'start although this host is off (repeatable)', flags.commaList)
      .action(async (options) => (await actions()).startCluster(options)),
};
