import { CommanderError } from 'commander';
import { expect, test } from 'vitest';
import { readArguments } from './read-arguments.ts';
import { commandTree } from './run-cli.ts';
import { usageFailure } from './usage-failure.ts';

test.each([
  ['certs refresh', 'trivet certs renew'],
  ['certs check-expiration', 'trivet certs status'],
  ['certs renwe', 'trivet certs status, or trivet certs renew, or trivet certs rotate'],
  ['backup create', 'trivet backup now'],
  ['bundle pull', 'trivet bundle create'],
])('usageFailure: %s → %s', async (line, remedy) => {
  const program = commandTree();
  const { args, command } = readArguments(program, line.split(' '));
  const error = await program.parseAsync(args, { from: 'user' }).catch((thrown: unknown) => thrown);
  expect(error instanceof CommanderError && usageFailure(error, command)).toMatchObject({ message: `unknown command ${args[1]}`, remedy });
});
