/** trivet up */

import type { Subcommand } from './subcommand.ts';

export const up: Subcommand = {
  name: 'up',
  summary: 'create the cluster, or apply changes from the cluster file',
  examples: ['trivet up', 'trivet up -f production.yaml -y'],
  define: (command, flags) =>
    flags
      .workloads(flags.applies(flags.run(flags.cluster(command, 'creates'))))
      .option('--plan <file>', 'apply this plan of trivet plan --out without a question, and refuse anything else')
      .option('--no-clients', 'if that plan is an upgrade: do not probe the API meanwhile')
      .option('--dry-run', 'the same as plan')
      .option('--from <phase>', 'start at this phase (an unknown name lists all)')
      .option('--only <phase>', 'run only this phase')
      .option('--no-kubeconfig', 'do not add the cluster to the kubeconfig on this computer')
      .action(async (options) => {
        const { applyFile } = await import('../actions/up.ts');
        await applyFile({ ...options, kubeconfig: options.kubeconfig && options.only === undefined });
      }),
};
