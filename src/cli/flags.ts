/** Flags that several subcommands have, and the values of flags. */

import { type Command, InvalidArgumentError, Option } from 'commander';
import { addClusterOptions, addConnectionOptions } from './cluster-options.ts';
import { addKeptClusterOption } from './kept-cluster-option.ts';

/** For `define` of the files in commands/, which do not load this module. */
export const flags = {
  cluster: addClusterOptions,
  kept: addKeptClusterOption,
  connection: addConnectionOptions,
  run: addRunOptions,
  drains: addDrainTimeout,
  workloads: addWorkloadTimeout,
  /** For a host that leaves the cluster, at least for a moment. */
  leave: (command: Command): Command =>
    addDrainTimeout(addRunOptions(addClusterOptions(command)), 'how long evicting the pods may take; 0 does not evict them').option(
      '--dry-run',
      'show what would be changed',
    ),
  /** Of `plan` and `up`. */
  applies: (command: Command): Command =>
    command
      .option('--revert-edits', 'take back what was changed by hand in add-ons, kubelets, labels and taints')
      .option('--discard-volumes', 'let an absent host leave although it has the only copy of a volume')
      .option('--drain-timeout <seconds>', 'how long evicting the pods of a host may take; 0 does not evict them (default: 300)', seconds),
  storage: (command: Command): Command =>
    command
      .option('--storage <url>', 's3://…, sftp://… or a directory (default: spec.backup.copies.url)')
      .option('--credentials <file>', 'credentials of the storage (default: spec.backup.copies.credentialsFile)')
      .option('--backup-key <file>', 'private key of the copies (default: backup.key, beside the seal or here)'),
  output: outputOption,
  number: numberFlag,
  /** The value of a repeatable flag. */
  list: (value: string, before: readonly string[] = []): readonly string[] => [...before, value],
  /** The same; `a,b` are two values. */
  commaList: (value: string, before: readonly string[] = []): readonly string[] => [
    ...before,
    ...value.split(',').filter((part) => part !== ''),
  ],
};

export type Flags = typeof flags;

function addRunOptions(command: Command): Command {
  return command
    .option('-y, --yes', 'do not ask for confirmation')
    .option('--verbose', 'show every step, also those that change nothing')
    .addOption(outputOption());
}

const seconds = numberFlag('a whole number of seconds, 0 to 86400.', 0, 86_400);

function addDrainTimeout(command: Command, description: string): Command {
  return addWorkloadTimeout(command.option('--drain-timeout <seconds>', description, seconds, 300));
}

function addWorkloadTimeout(command: Command): Command {
  return command.option(
    '--workload-timeout <seconds>',
    'how long your workloads may take to be ready again; 0 does not wait',
    seconds,
    600,
  );
}

/** `more`: formats that only some commands have. */
function outputOption(...more: readonly ('wide' | 'name' | 'markdown')[]): Option {
  return new Option('-o, --output <format>', 'output format').choices(['text', ...more, 'json', 'yaml']).default('text');
}

/** Returns a parser for whole numbers. `expected`: the error message for others. */
function numberFlag(expected: string, least: number, most: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < least || value > most) throw new InvalidArgumentError(expected);
    return value;
  };
}
