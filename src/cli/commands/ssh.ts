/** trivet ssh, exec and logs */

import type { Subcommand } from './subcommand.ts';

export const ssh: Subcommand = {
  name: 'ssh',
  summary: 'log in to a host',
  examples: ['trivet ssh m1', 'trivet ssh m1 -- df -h /var/lib'],
  define: (command, flags) =>
    flags
      .cluster(
        command.argument('<host>', 'name or address').argument('[command...]', 'after --: run this instead of a shell, as the SSH user'),
      )
      .action(async (host, argv, options) => (await import('../routine/ssh.ts')).ssh(host, argv, options)),
};

export const exec: Subcommand = {
  name: 'exec',
  summary: 'run a command on many hosts, and group equal outputs',
  examples: ['trivet exec -- uname -r', "trivet exec --on worker -- sh -c 'df -h | grep /var'"],
  define: (command, flags) =>
    flags
      .cluster(
        command.argument('<command...>', 'after --: a program and its arguments. It runs as root, without a shell and without input'),
      )
      .option('--on <role|host>', 'master, worker, etcd, lb, or a host (repeatable; default: all hosts)', flags.list)
      .option(
        '--timeout <seconds>',
        'end the command after this time',
        flags.number('a whole number of seconds, 1 to 86400.', 1, 86_400),
        600,
      )
      .addOption(flags.output())
      .action(async (argv, options) => (await import('../routine/exec.ts')).exec(argv, options)),
};

export const logs: Subcommand = {
  name: 'logs',
  summary: 'print the log of a component, even without the API',
  examples: ['trivet logs m1 etcd', 'trivet logs w1 kubelet -f'],
  define: (command, flags) =>
    flags
      .cluster(
        command
          .argument('<host>', 'name or address')
          .argument('[component]', 'such as kubelet, apiserver, etcd or keepalived; without it, they are listed'),
      )
      .option('--follow', 'also print new lines; so does -f without a file')
      .option('-n, --tail <lines>', 'how many of the last lines', flags.number('a whole number, 0 to 1000000.', 0, 1e6), 200)
      .action(async (host, component, options) => (await import('../routine/logs.ts')).logs(host, component, options)),
};
