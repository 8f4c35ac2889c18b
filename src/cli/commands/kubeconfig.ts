/** trivet kubeconfig */

import type { Subcommand } from './subcommand.ts';

export const kubeconfig: Subcommand = {
  name: 'kubeconfig',
  summary: 'give kubectl on this computer access to the cluster',
  examples: ['trivet kubeconfig', 'trivet kubeconfig -o production.conf'],
  define: (command, flags) =>
    flags
      .cluster(command, 'finds')
      .option('-o, --output <file>', 'merge into this file instead of kubectl’s own; - prints the kubeconfig')
      .option('--context <name>', 'name for this cluster in kubectl config get-contexts (default: the name of the cluster)')
      .option('--shared', 'take the certificate of admin.conf, which needs no API; only trivet certs rotate ends it')
      .addOption(
        command
          .createOption('--import <file>', 'take a file of trivet access add, with a context that uses all nodes; needs no SSH')
          .conflicts(['file', 'output', 'shared', 'master', 'cluster']),
      )
      .action(async (options) => {
        const actions = await import('../actions/kubeconfig.ts');
        await actions.kubeconfig(options);
      }),
};

export const kubectlForwarder: Subcommand = {
  name: 'kubectl-forwarder',
  summary: 'connect kubectl to a healthy apiserver; kubectl starts this itself',
  hidden: true,
  define: (command) =>
    command
      .argument('<directory>', 'its files')
      .option('--serve', 'stay in the foreground')
      .action(async (directory: string, { serve }: { readonly serve?: true }) => {
        if (serve) await (await import('../kubeconfig/forwarder.ts')).serveForwarder(directory);
        else await (await import('../kubeconfig/start-forwarder.ts')).startForwarder(directory);
      }),
};
