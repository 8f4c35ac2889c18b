/** trivet init */

import type { Subcommand } from './subcommand.ts';

export const init: Subcommand = {
  name: 'init',
  summary: 'create a cluster file',
  examples: ['trivet init 192.0.2.11 192.0.2.12 192.0.2.13', 'trivet init admin@192.0.2.11-13 --worker 192.0.2.21'],
  define: (command, flags) =>
    flags
      .cluster(command.argument('[address...]', 'control-plane nodes: [USER@]IP[:PORT], also IP-IP or NAME=IP'), 'creates-file')
      .option('--from <path>', 'file or folder of sealos, kubeasz, k0sctl, kubespray or kubeadm to read the cluster from')
      .option('-o, --output <file>', 'file to create; - only prints it (default: cluster.yaml)')
      .option('--full', 'include the defaults, with their descriptions')
      .action(async (addresses, options) => {
        const actions = await import('../actions/init.ts');
        await actions.init(addresses, options);
      }),
};
