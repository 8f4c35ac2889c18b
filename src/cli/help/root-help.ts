/** `trivet --help`: every command by group. Loads no package, so that it appears at once. */

import type { Subcommand } from '../commands/subcommand.ts';
import { subcommandGroups } from '../commands/subcommands.ts';
import { wrap } from '../wrap.ts';

type Listed = Pick<Subcommand, 'name' | 'summary'>;

/** commander adds it. */
export const helpCommand: Listed = { name: 'help', summary: 'show help for a command' };

/** What the help lists, by group. */
export const commandGroups: ReadonlyMap<string, readonly Listed[]> = new Map(
  Object.entries(subcommandGroups).map(([group, commands]) => [group, group === 'More' ? [...commands, helpCommand] : commands]),
);

/** `width`: columns of the terminal. */
export function rootHelp(width: number): string {
  const indent = ' '.repeat(14);
  const line = ({ name, summary }: Listed) =>
    `  ${name.padEnd(12)}${wrap(summary, Math.max(20, width - indent.length)).join(`\n${indent}`)}\n`;
  const groups = [...commandGroups].map(([group, commands]) => `${group}:\n${commands.map(line).join('')}`);
  return `Highly available Kubernetes on your own servers.

${groups.join('\n')}
Examples:
  trivet init 192.0.2.11 192.0.2.12 192.0.2.13${width < 68 ? ' \\\n   ' : ''} --worker 192.0.2.21
  trivet up
  kubectl get nodes

Flags and examples: trivet COMMAND --help
Exit codes:         trivet explain exit-codes
`;
}
