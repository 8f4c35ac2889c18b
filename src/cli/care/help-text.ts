/** Renders `trivet care --help` and docs/reference/care-flags.md from the table of flags. The man page has the same texts. */

import { wrap } from '../wrap.ts';
import { environmentName, type Flag, flagGroups } from './flags.ts';

export const careUsage = [
  'trivet care --vs IP:PORT --rs IP:PORT [--rs IP:PORT …] [flags]',
  'trivet care status [--socket FILE] [-o json] [--alive: print nothing, exit 0 if the daemon answers]',
];

export const careDescription = `Keep a virtual address pointing at healthy backends on this host. Accepts every flag of lvscare: replace lvscare care with
trivet care. Each flag can also be set by an environment variable (CARE_HEALTH_PATH for --health-path) or in the --config file.
Flags take precedence over the environment, and the environment over the file.`;

export const careExample = `trivet care --vs 10.103.97.2:6443 --rs 192.168.0.2:6443 --rs 192.168.0.3:6443 --rs 192.168.0.4:6443`;

/** Wraps lines to this many columns. */
export function careHelp(columns = 132): string {
  const width = Math.max(...flagGroups.flatMap(({ flags }) => flags.map((flag) => written(flag).length)));
  const groups = flagGroups.map(({ title, flags }) => {
    const lines = flags.map((flag) =>
      // Beside the flags, a narrow terminal has room for only a few words.
      columns - width < 40
        ? `  ${written(flag)}\n${' '.repeat(10)}${hanging(flag.help, columns - 10, 10)}`
        : `  ${written(flag).padEnd(width)}  ${hanging(flag.help, columns - width - 4, width + 4)}`,
    );
    return `${title}:\n${lines.join('\n')}`;
  });
  const usage = careUsage.map((line) => hanging(line, columns - 9, 9)).join('\n       ');
  const description = columns < 132 ? hanging(careDescription.replaceAll('\n', ' '), columns, 0) : careDescription;
  return `${[`Usage: ${usage}`, description, ...groups, `Example:\n  ${careExample}`].join('\n\n')}\n`;
}

/** docs/reference/care-flags.md. @internal */
export function careReference(): string {
  const groups = flagGroups.map(({ title, flags }) => {
    const rows = flags.map(
      (flag) => `| \`${written(flag).trim()}\` | \`${environmentName(flag.name)}\` | ${flag.lvscare ? 'yes' : ''} | ${flag.help} |`,
    );
    return `## ${title}\n\n| flag | environment | in lvscare | meaning |\n|---|---|---|---|\n${rows.join('\n')}\n`;
  });
  return `# Flags of trivet care

The output of \`trivet care --help\`. Every flag of lvscare is accepted: replace \`lvscare care\` with \`trivet care\`. Flags take precedence over the environment, and the environment over the \`--config\` file.

${groups.join('\n')}`;
}

export function written({ name, short, value }: Flag): string {
  return `${short === undefined ? '    ' : `-${short}, `}--${name}${value === undefined ? '' : ` ${value}`}`;
}

function hanging(text: string, width: number, indent: number): string {
  return wrap(text, width).join(`\n${' '.repeat(indent)}`);
}
