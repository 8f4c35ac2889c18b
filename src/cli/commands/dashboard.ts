/** trivet dashboard */

import type { Subcommand } from './subcommand.ts';

export const dashboard: Subcommand = {
  name: 'dashboard',
  summary: 'watch the cluster and drills in the browser',
  examples: ['trivet dashboard', 'trivet dashboard --port 8080'],
  define: (command, flags) =>
    flags
      .kept(command.option('-f, --file <file>', 'cluster file; - reads standard input (default: cluster.yaml)'))
      .option('--allow-even', 'allow an even number of control-plane nodes')
      .option('--port <number>', 'port on 127.0.0.1 (default: a free one)', flags.number('expected a port from 1 to 65535.', 1, 65_535))
      .option('--recordings <directory>', 'directory with recordings of drills (default: ~/.local/state/trivet/recordings)')
      .action(async (options) => {
        const actions = await import('../dashboard.ts');
        await actions.dashboard(options);
      }),
};
