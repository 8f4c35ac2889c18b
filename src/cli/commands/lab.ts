/** trivet lab */

import type { DownOptions, FillOptions, UpOptions } from '../actions/lab.ts';
import type { OutputFormat } from '../print-result.ts';
import type { Subcommand } from './subcommand.ts';

const defaultName = 'demo';
const name = ['--name <name>', 'name of the lab', defaultName] as const;

const up: Subcommand = {
  name: 'up',
  summary: 'create practice hosts and their cluster file, or power on those that are off',
  examples: ['trivet lab up', 'trivet lab up --name big --masters 5 --workers 3'],
  define: (command, flags) => {
    const count = flags.number('It must be a number from 0 to 9.', 0, 9);
    return command
      .option(...name)
      .option('--masters <n>', 'control-plane nodes', count, 3)
      .option('--workers <n>', 'workers', count, 1)
      .option('--etcd <n>', 'hosts for an external etcd', count, 0)
      .option('--lb <n>', 'hosts for external load balancers', count, 0)
      .addOption(
        command
          .createOption('--lb-kernel <which>', "kernel of the load balancers: this computer's, or their own with IP_VS")
          .choices(['shared', 'own'])
          .default('shared'),
      )
      .option(
        '--etcd-disk <mb>',
        'size of a separate disk for etcd (default: etcd uses the disk of this computer)',
        flags.number('It must be a number of MB, such as 512.', 0, 99_999),
      )
      .option('--os <names>', 'systems that the hosts take in turn: trixie (default), bookworm, bullseye, stripped', flags.commaList)
      .option('--subnets <n>', '2 puts the workers behind a router', flags.number('It must be 1 or 2.', 1, 2), 1)
      .option('--filter-sources', 'drop packets whose source is not the address of their host, as clouds do')
      .option('--vip', 'write a cluster file with the virtual IP 192.0.2.100, instead of the default scheme')
      .option('--bundle <path>', 'offline bundle to name in the cluster file')
      .option('--package <name...>', 'Debian packages that the hosts have from the start, such as tcpdump')
      .option(
        '--with <program...>',
        'what real hosts run: cloud-init, networkd or network-manager, resolved or dnsmasq, docker, ufw or firewalld, unattended-upgrades',
      )
      .action(async (options: UpOptions) => {
        const { labUp } = await import('../actions/lab.ts');
        await labUp(options);
      });
  },
};

const fill: Subcommand = {
  name: 'fill',
  summary: "fill the lab's cluster with what real ones have, to rehearse operations on it",
  examples: ['trivet lab fill', 'trivet lab fill --check --name big'],
  define: (command, flags) =>
    command
      .option(...name)
      .option('--check', 'change nothing; list what has changed or is gone since the last fill, and exit with 1 if there is any')
      .addOption(flags.output())
      .action(async (options: FillOptions) => {
        const { labFill } = await import('../actions/lab.ts');
        await labFill(options);
      }),
};

const down: Subcommand = {
  name: 'down',
  summary: `delete a lab and everything on its hosts (default: ${defaultName})`,
  examples: ['trivet lab down', 'trivet lab down --name big'],
  define: (command) =>
    command
      .option('--name <name>', 'name of the lab')
      .option('--all', 'delete every lab on this computer')
      .option('-y, --yes', 'do not ask for confirmation')
      .action(async (options: DownOptions) => {
        const { labDown } = await import('../actions/lab.ts');
        await labDown(options, defaultName);
      }),
};

const status: Subcommand = {
  name: 'status',
  summary: 'list labs and their hosts',
  examples: ['trivet lab status', 'trivet lab status -o json'],
  define: (command, flags) =>
    command.addOption(flags.output('name')).action(async ({ output }: { readonly output?: OutputFormat }) => {
      const { labStatus } = await import('../actions/lab.ts');
      await labStatus(output);
    }),
};

const ssh: Subcommand = {
  name: 'ssh',
  summary: 'open a shell or run a command on a host',
  examples: ['trivet lab ssh m1', 'trivet lab ssh m1 -- systemctl status kubelet'],
  define: (command) =>
    command
      .argument('<machine>', 'm1, w1, …')
      .argument('[command...]', 'after --; run by the shell there, as ssh does')
      .option(...name)
      .action(async (machine: string, words: readonly string[], options: { readonly name: string }) => {
        const { labSsh } = await import('../actions/lab.ts');
        await labSsh(options.name, machine, words);
      }),
};

const exec: Subcommand = {
  name: 'exec',
  summary: 'run a program on this computer, inside the network of the lab',
  examples: ['trivet lab exec -- ping -c 1 192.0.2.11', 'trivet lab exec --name big -- kubectl get nodes'],
  define: (command) =>
    command
      .argument('<command...>', 'after --; the program and its arguments')
      .option(...name)
      .action(async (words: readonly string[], options: { readonly name: string }) => {
        const { labExec } = await import('../actions/lab.ts');
        await labExec(options.name, words);
      }),
};

const power: Subcommand = {
  name: 'power',
  summary: 'power hosts off and on',
  examples: ['trivet lab power off m1', 'trivet lab power on m1'],
  subcommands: [
    powerTo('off', 'cut the power: no connection is closed properly'),
    powerTo('on', 'boot from the same disk, or resume a frozen host'),
  ],
};

function powerTo(to: 'on' | 'off', summary: string): Subcommand {
  return {
    name: to,
    summary,
    examples: [`trivet lab power ${to} m1`, `trivet lab power ${to} w1 --name big`],
    define: (command) =>
      command
        .argument('<machine>', 'm1, w1, …')
        .option(...name)
        .action(async (machine: string, options: { readonly name: string }) => {
          const { labPower } = await import('../actions/lab.ts');
          await labPower(options.name, machine, to);
        }),
  };
}

/** Internal: a drill starts it before it powers off or freezes a host. */
const undoLater: Subcommand = {
  name: 'undo-later',
  summary: '',
  hidden: true,
  define: (command) =>
    command
      .argument('<lab>')
      .argument('<machine>')
      .addArgument(command.createArgument('<power>').choices(['off', 'frozen']))
      .argument('<seconds>')
      .action(async (lab: string, machine: string, power: 'off' | 'frozen', seconds: string) => {
        const actions = await import('../../lab/undo-later.ts');
        await actions.undoLater({ lab, machine, power, seconds: Number(seconds) });
      }),
};

export const lab: Subcommand = {
  name: 'lab',
  summary: 'practice hosts on this computer',
  examples: ['trivet lab up', 'trivet lab status'],
  define: (command) => command.hook('preAction', async () => (await import('../../local/platform.ts')).requireLinux('a lab')),
  subcommands: [up, fill, down, status, ssh, exec, power, undoLater],
};
