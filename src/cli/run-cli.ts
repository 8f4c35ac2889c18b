/** Runs one command of the command line. */

import { Command, CommanderError } from 'commander';
import { addSubcommands } from './add-subcommands.ts';
import { acceptClosedPipe } from './closed-pipe.ts';
import { subcommands } from './commands/subcommands.ts';
import { helpWidth } from './help/help-text.ts';
import { helpCommand, rootHelp } from './help/root-help.ts';
import { errorJson, printError } from './print-error.ts';
import { codeBlock, formatted, isForPrograms } from './print-result.ts';
import { readArguments } from './read-arguments.ts';
import { unknownCommand } from './unknown-command.ts';
import { usageFailure } from './usage-failure.ts';
import { version } from './version.ts';

/** Reads process.argv and sets process.exitCode. */
export async function runCli(): Promise<void> {
  acceptClosedPipe();
  const program = commandTree();
  const commands = program.commands.map((command) => command.name());
  program.on('command:*', ([given]: readonly string[]) => {
    throw unknownCommand(given ?? '', commands);
  });

  const { args, command, format, refused } = readArguments(program, process.argv.slice(2));
  try {
    if (refused !== undefined) throw refused;
    if (args[0] === '--version' && isForPrograms(format)) process.stdout.write(await formatted(format, { version }));
    else await program.parseAsync(args, { from: 'user' });
  } catch (error) {
    // Help that was asked for, or that was printed because a subcommand is missing.
    if (error instanceof CommanderError && /^commander\.(help|version)/.test(error.code)) process.exitCode = error.exitCode === 0 ? 0 : 2;
    else {
      const failure = error instanceof CommanderError ? usageFailure(error, command) : error;
      const code = printError(failure);
      // 2 means that there are changes.
      process.exitCode = code === 2 && args.includes('--exit-code') ? 1 : code;
      if (isForPrograms(format)) process.stdout.write(await formatted(format, errorJson(failure)));
      // A pipeline posts it in the place of the plan.
      if (format === 'markdown') printError(failure, (text) => process.stdout.write(`## No plan\n\n${codeBlock(text.trim())}\n`));
    }
  }
}

/** All commands, with their flags and help. Their modules are loaded when they run. */
export function commandTree(): Command {
  const program = new Command('trivet')
    .version(version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'show this help')
    .helpCommand('help [command]', helpCommand.summary)
    .enablePositionalOptions()
    // Errors are printed below, like all others.
    .configureOutput({ outputError: () => undefined, getOutHelpWidth: helpWidth, getErrHelpWidth: helpWidth })
    .configureHelp({ minWidthToWrap: 20, sortSubcommands: false, subcommandTerm: (command) => command.name() })
    .exitOverride();
  program.helpInformation = () => rootHelp(helpWidth());

  addSubcommands(program, subcommands);
  return program;
}
