/** docs/reference/: the commands, the exit codes and the keys of the cluster file. */

import type { Command } from 'commander';
import { test } from 'vitest';
import { exitCodes } from '../../../src/cli/exit-codes.ts';
import { commandPath } from '../../../src/cli/help/command-path.ts';
import { examplesOf } from '../../../src/cli/help/examples.ts';
import { commandTree } from '../../../src/cli/run-cli.ts';
import { explainedKeys } from '../../../src/spec/explain-key.ts';
import { expectDocument } from './expect-document.ts';

const cell = (text: string) => text.replaceAll('|', '\\|').replaceAll('<', '&lt;');

test('commands.md lists every command with its flags and examples', () => {
  const texts = everyCommand(commandTree()).map(commandText);
  expectDocument(
    'commands.md',
    `# Commands\n\nWhat \`trivet COMMAND --help\` shows. In scripts: [../scripts.md](../scripts.md). The flags of \`trivet care\`: [care-flags.md](care-flags.md).\n\n${texts.join('\n')}`,
  );
});

test('exit-codes.md lists every exit code', () => {
  const rows = Object.entries(exitCodes).map(([code, meaning]) => `| ${code} | ${meaning} |`);
  expectDocument(
    'exit-codes.md',
    `# Exit codes\n\nThese codes keep their meaning in later versions. Error codes: [failures.md](failures.md).\n\n| code | meaning |\n|---|---|\n${rows.join('\n')}\n`,
  );
});

test('cluster-file.md lists every key of the cluster file', () => {
  const rows = explainedKeys().map(({ path, type, description, choices, default: value }) => {
    const values = choices.length === 0 || type.includes('map') ? '' : ` Values: ${choices.map((choice) => `\`${choice}\``).join(', ')}.`;
    return `| \`${path}\` | ${type} | ${value === undefined ? '' : `\`${value}\``} | ${cell(description)}${values} |`;
  });
  expectDocument(
    'cluster-file.md',
    `# Keys of the cluster file\n\n\`trivet explain KEY\` shows them on the terminal. Example files: [../../examples](../../examples/).\n\n| key | type | default | meaning |\n|---|---|---|---|\n${rows.join('\n')}\n`,
  );
});

function everyCommand(command: Command): readonly Command[] {
  const visible = command.createHelp().visibleCommands(command);
  return visible.filter((each) => each.name() !== 'help' && each.name() !== 'care').flatMap((each) => [each, ...everyCommand(each)]);
}

function commandText(command: Command): string {
  const help = command.createHelp();
  const path = commandPath(command);
  const flags = help.visibleOptions(command).filter(({ long }) => long !== '--help');
  const rows = flags.map((option) => `| \`${option.flags}\` | ${cell(help.optionDescription(option))} |\n`).join('');
  const words = help.visibleArguments(command).map((each) => `\`${help.argumentTerm(each)}\`: ${cell(help.argumentDescription(each))}\n`);
  const examples = examplesOf(command)
    .map((line) => `    ${line}\n`)
    .join('');
  return `## trivet ${path}\n\n${command.description()}\n\n${examples}\n${words.length === 0 ? '' : `${words.join('\n')}\n`}${rows === '' ? '' : `| flag | meaning |\n|---|---|\n${rows}`}`;
}
