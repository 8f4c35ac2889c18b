/** trivet plan */

import type { Subcommand } from './subcommand.ts';

export const plan: Subcommand = {
  name: 'plan',
  summary: 'show what up would change',
  examples: ['trivet plan --exit-code -o json', 'trivet plan --out plan.json -o markdown'],
  define: (command, flags) =>
    flags
      .applies(flags.cluster(command))
      .option('--out <file>', 'save the plan, without secrets, for trivet up --plan')
      .option('--verbose', 'also list the steps that only wait or keep records')
      .option('--exit-code', 'exit 0 if there is nothing to do, 2 if there are changes or edits, 1 after an error or a skipped host')
      .addOption(flags.output('markdown'))
      .action(async (options) => {
        const { applyFile } = await import('../actions/up.ts');
        await applyFile({ ...options, dryRun: true });
      }),
};
