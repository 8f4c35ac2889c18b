/** Man pages, from the definitions of the commands: what `trivet COMMAND --help` shows, one page for each command with its subcommands. */

import { EventEmitter } from 'node:events';
import type { Command } from 'commander';
import { flagGroups } from '../care/flags.ts';
import { careDescription, careExample, careUsage, written } from '../care/help-text.ts';
import { care } from '../commands/care.ts';
import { exitCodes } from '../exit-codes.ts';
import { version } from '../version.ts';
import { commandPath } from './command-path.ts';
import { commandGroups } from './root-help.ts';

/** File names, such as trivet-up.1, with their contents for man(7). `program`: from commandTree(). */
export function manPages(program: Command): ReadonlyMap<string, string> {
  const commands = program.createHelp().visibleCommands(program);
  return new Map([
    ['trivet.1', rootPage()],
    ...commands
      .filter((command) => command.name() !== 'help')
      .map((command) => [`trivet-${command.name()}.1`, command.name() === 'care' ? carePage() : commandPage(command)] as const),
  ]);
}

function rootPage(): string {
  const groups = [...commandGroups].map(([group, commands]) => {
    const items = commands.map(({ name, summary }) => item(name === 'help' ? name : `trivet-${name}(1)`, summary));
    return `.SS ${roff(group)}\n${items.join('')}`;
  });
  return [
    header('trivet', 'highly available Kubernetes on your own servers'),
    `.SH SYNOPSIS\n.B trivet\n.I COMMAND\n[flags]\n`,
    `.SH COMMANDS\n${groups.join('')}`,
    `.SH EXIT STATUS\n${Object.entries(exitCodes)
      .map(([code, meaning]) => item(code, meaning))
      .join('')}`,
  ].join('');
}

function commandPage(command: Command): string {
  const name = commandPath(command);
  const all = everyCommand(command);
  const [only] = all.length === 1 ? all : [];
  return [
    header(`trivet-${name}`, command.description()),
    `.SH SYNOPSIS\n${all.map((each) => `${synopsis(each)}.br\n`).join('')}`,
    only === undefined ? `.SH SUBCOMMANDS\n${all.map((each) => `.SS trivet ${commandPath(each)}\n${details(each)}`).join('')}` : '',
    only === undefined ? '' : `.SH DESCRIPTION\n${details(only)}`,
    '.SH SEE ALSO\n.BR trivet (1)\n',
  ].join('');
}

/** The command itself if it has no subcommands. */
function everyCommand(command: Command): readonly Command[] {
  const below = command.createHelp().visibleCommands(command);
  return below.length === 0 ? [command] : below.flatMap(everyCommand);
}

function synopsis(command: Command): string {
  const words = command.registeredArguments.map((each) => command.createHelp().argumentTerm(each));
  const shown = command.registeredArguments.map((each, index) => {
    const name = `${words[index]}${each.variadic ? '...' : ''}`;
    return each.required ? name : `[${name}]`;
  });
  return `.B trivet ${roff(commandPath(command))}\n${roff(['[flags]', ...shown].join(' '))}\n`;
}

/** Description, arguments, flags by group, and what the help shows below them. */
function details(command: Command): string {
  const help = command.createHelp();
  const words = help.visibleArguments(command).map((each) => item(help.argumentTerm(each), help.argumentDescription(each)));
  const options = help.visibleOptions(command).filter(({ long }) => long !== '--help');
  const groups = [...Map.groupBy(options, ({ helpGroupHeading: heading = '' }) => heading)].map(([heading, flags]) => {
    const items = flags.map((option) => item(option.flags, help.optionDescription(option)));
    return `${heading === '' ? '' : `.PP\n${roff(heading)}\n`}${items.join('')}`;
  });
  const paragraphs = textBelow(command).map((text) => {
    const [first = '', ...lines] = text.split('\n');
    if (first !== 'Examples:') return `.PP\n${roff(text.replaceAll('\n', ' '))}\n`;
    return `.PP\nExamples:\n.PP\n.nf\n.RS\n${lines.map((line) => `${roff(line.trim())}\n`).join('')}.RE\n.fi\n`;
  });
  return [`${roff(sentence(command.description()))}\n`, ...words, ...groups, ...paragraphs].join('');
}

/** What addHelpText() has added, in paragraphs. */
function textBelow(command: Command): readonly string[] {
  let text = '';
  // Commander's types do not declare that commands emit events.
  if (command instanceof EventEmitter) command.emit('afterHelp', { error: false, command, write: (more: string) => (text += more) });
  return text
    .split(/\n{2,}/)
    .map((paragraph) => paragraph.trim())
    .filter((paragraph) => paragraph !== '');
}

function carePage(): string {
  const groups = flagGroups.map(({ title, flags }) => {
    return `.SS ${roff(title)}\n${flags.map((flag) => item(written(flag).trim(), flag.help)).join('')}`;
  });
  return [
    header('trivet-care', care.summary),
    `.SH SYNOPSIS\n${careUsage.map((line) => `${roff(line)}\n.br\n`).join('')}`,
    `.SH DESCRIPTION\n${roff(careDescription.replaceAll('\n', ' '))}\n`,
    `.SH OPTIONS\n${groups.join('')}`,
    `.SH EXAMPLES\n${roff(careExample)}\n`,
    '.SH SEE ALSO\n.BR trivet (1)\n',
  ].join('');
}

function header(name: string, summary: string): string {
  return `.TH "${name.toUpperCase()}" "1" "" "trivet ${version}" "trivet"\n.SH NAME\n${roff(name)} \\- ${roff(summary)}\n`;
}

function item(term: string, description: string): string {
  return `.TP\n.B ${roff(term)}\n${roff(description)}\n`;
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`.replace(/(?<=[^.:!?])$/, '.');
}

/** Escapes text for roff: a hyphen that people copy must be a minus, and a line must not begin with a control character. */
function roff(text: string): string {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replace(/^(?=[.'])/gm, '\\&');
}
