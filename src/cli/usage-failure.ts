/** Errors of commander → failures, with an example of the command. */

import type { Command, CommanderError } from 'commander';
import { Failure } from '../model/failure.ts';
import { quote } from '../model/quote.ts';
import { commandPath } from './help/command-path.ts';
import { examplesOf } from './help/examples.ts';
import { subcommandSuggestions } from './other-tools.ts';

/** Formats that only some commands have. */
const formats: Readonly<Record<string, string>> = {
  wide: 'the text shows everything; -o json is for programs',
  name: 'use -o json and jq',
};

export function usageFailure({ message }: CommanderError, command: Command): Failure {
  const text = message
    .replace(/^error: /, '')
    .replace(/\n\(Did you mean (.+)\?\)$/, '; did you mean $1?')
    // The value may be a password.
    .replace(/^(unknown option '--[\w-]+)=.*'/s, "$1'");
  const format = /--output <format>' argument '(\w+)'/.exec(text)?.[1] ?? '';
  const path = commandPath(command);
  const [file = ''] = command.args;
  // A default subcommand, such as `certs status`, takes an unknown one for its argument.
  const names = command.commands.map((each) => each.name());
  if (names.length > 0 && !names.includes(file) && /^[a-z-]+$/.test(file) && /^(too many arguments|unknown command)/.test(text)) {
    const known = new Map(Object.entries(subcommandSuggestions)).get(`${path} ${file}`);
    if (known !== undefined || text.startsWith('too many')) {
      return new Failure('USAGE', `unknown command ${file}`, {
        remedy: known ?? names.map((name) => `trivet ${path} ${name}`).join(', or '),
      });
    }
  }
  if (text.startsWith('too many arguments') && /\.ya?ml$/.test(file) && command.options.some(({ short }) => short === '-f')) {
    return new Failure('USAGE', 'a cluster file needs -f before it', { remedy: `trivet ${path} -f ${quote([file])}` });
  }
  if (text.startsWith('too many arguments') && path === 'up' && /^[a-z][a-z-]*$/.test(file))
    return new Failure('USAGE', text, {
      remedy: `trivet up applies the cluster file to all hosts; for an add-on: trivet addon add ${file}`,
    });
  const [example] = examplesOf(command);
  const usage = `trivet${path === '' ? '' : ` ${path}`} --help shows the usage${example === undefined ? '' : `; for example: ${example}`}`;
  return new Failure('USAGE', text, { remedy: new Map(Object.entries(formats)).get(format) ?? usage });
}
