/** Reads the command line before commander does: finds the command, and translates what people type out of habit from other tools. */

import type { Command, Option } from 'commander';
import { Failure } from '../model/failure.ts';
import { refuseClusterImage } from './cluster-image.ts';
import { withRoles } from './host-arguments.ts';
import { aliases, flagAliases, flagExplanations } from './other-tools.ts';
import { isForPrograms } from './print-result.ts';

export interface Arguments {
  /** For commander. */
  readonly args: readonly string[];
  /** The command or subcommand that they name; the program itself if they name none. */
  readonly command: Command;
  /** Of `-o`, so that errors have it too. Absent: text. */
  readonly format?: 'json' | 'yaml' | 'markdown';
  /** A flag that no command has, with what to do instead. */
  readonly refused?: Failure;
}

const equivalents = new Map(Object.entries(aliases));
const ownFlags = new Map(Object.entries(flagAliases));
const explanations = new Map(Object.entries(flagExplanations));

export function readArguments(program: Command, given: readonly string[]): Arguments {
  const names = program.commands.map((command) => command.name());
  const takesAValue = (flag: string) =>
    program.commands.some((command) => [flag, ownFlags.get(flag)?.[0] ?? ''].some((each) => optionOf(command, each)?.required === true));
  const [first = '', ...rest] = helpAsFlag(commandFirst(given, [...names, ...equivalents.keys()], takesAValue), names);
  const words = given.length === 0 ? [] : [names.includes(first) ? first : (equivalents.get(first) ?? first), ...rest];
  const args: string[] = [];
  let command = program;
  let named = false;
  let refused = refuseClusterImage(words);
  for (let index = 0; index < words.length; index += 1) {
    const word = words[index] ?? '';
    if (word === '--') {
      args.push(...words.slice(index));
      break;
    }
    if (!word.startsWith('-') || word === '-') {
      const sub = named ? undefined : command.commands.find((each) => each.name() === word);
      // The first word that is no subcommand is an argument, and so are all others.
      if (sub === undefined) named = true;
      else command = sub;
      args.push(word);
      continue;
    }
    // As in kubectl logs, unless a file follows.
    const follows = command.name() === 'logs' && word === '-f' && !/\.(ya?ml|json)$|\/|^-$/i.test(words[index + 1] ?? '');
    const [flag = '', value] = word.startsWith('--') ? split(word) : [follows ? '--follow' : word];
    const own = optionOf(command, flag) === undefined ? translated(command, flag) : [flag];
    // In `trivet lab ssh m1 grep -q …` the flag is another program's: commander says that it belongs after --.
    if (own === undefined && explanations.has(flag) && command !== program && command.parent?.name() !== 'lab') {
      const remedy = explanations.get(`${args[0]} ${flag}`) ?? explanations.get(flag) ?? '';
      refused ??= new Failure('USAGE', `unknown option ${flag}`, { remedy });
    }
    const [name = flag, ...more] = own ?? [flag];
    args.push(value === undefined ? name : `${name}=${value}`, ...more);
    const takesValue = optionOf(command, name)?.required === true && value === undefined && more.length === 0;
    const next = words[index + 1];
    refused ??= refuseRemote(optionOf(command, name), takesValue ? next : value);
    if (takesValue && next !== undefined) {
      args.push(next);
      index += 1;
    }
  }
  const format = formatOf(command, args.includes('--') ? args.slice(0, args.indexOf('--')) : args);
  refused ??= refuseMixedCommand(command, args);
  const hosts = command.name() === 'init' ? withRoles(args, (flag) => optionOf(command, flag)?.required === true) : { args };
  return { command, ...(format && { format }), ...hosts, ...(refused && { refused }) };
}

/** In `trivet exec rm -f x`, trivet would take -f for its own, and run something else than was typed. */
function refuseMixedCommand(command: Command, args: readonly string[]): Failure | undefined {
  const name = command.name();
  if (command.parent?.parent || (name !== 'exec' && name !== 'ssh')) return undefined;
  const own = args.slice(1, args.includes('--') ? args.indexOf('--') : undefined);
  const plain = own.flatMap((word, index) => (word.startsWith('-') || optionOf(command, own[index - 1] ?? '')?.required ? [] : [index]));
  const first = plain[name === 'ssh' ? 1 : 0];
  if (first === undefined || !args.slice(first + 1).some((word) => word.startsWith('-'))) return undefined;
  const remedy = name === 'ssh' ? 'trivet ssh HOST -- COMMAND' : 'trivet exec [--on ROLE|HOST] -- COMMAND';
  return new Failure('USAGE', `it is not clear where the command begins: write all of it after --`, { remedy });
}

/** `trivet -f FILE plan` → `trivet plan -f FILE`: flags of a command are accepted before it too. In `--user reset status`, reset is a value. */
function commandFirst(args: readonly string[], commands: readonly string[], takesValue: (flag: string) => boolean): readonly string[] {
  const [first = ''] = args;
  const isOwn = ['-h', '--help', '-V'].includes(first) || (first === '--version' && !/^v?\d/.test(args[1] ?? ''));
  if (!first.startsWith('-') || isOwn) return args;
  const at = args.findIndex((word, index) => !word.startsWith('-') && commands.includes(word) && !takesValue(args[index - 1] ?? ''));
  return at < 0 ? args : [...args.slice(at, at + 1), ...args.slice(0, at), ...args.slice(at + 1)];
}

/** `trivet help drill run` → `trivet drill run --help`, which knows synonyms and subcommands. Other topics are for `explain`. */
function helpAsFlag(args: readonly string[], commands: readonly string[]): readonly string[] {
  const [first, topic, ...rest] = args;
  if (first !== 'help' || topic === undefined || topic === 'help' || topic.startsWith('-')) return args;
  if (commands.includes(topic) || equivalents.has(topic)) return [topic, ...rest, '--help'];
  return /^(exit-codes$|spec\b|[A-Z_]+$)/.test(topic) ? ['explain', topic] : [topic];
}

/** `s3://bucket/x` and `host:/backups` would become local folders with a colon in their names. */
function refuseRemote(option: Option | undefined, value = ''): Failure | undefined {
  const isLocal = option !== undefined && /<(directory|file|path)>/.test(option.flags);
  if (!isLocal || !/^([\w.+-]{2,}:\/|[\w.-]+@[\w.-]+:)/.test(value)) return undefined;
  return new Failure('USAGE', `${option.long} takes a path on this computer, not a URL or another host`, {
    remedy:
      option.long === '--pkg'
        ? 'use --pkg-url URL --pkg-sha256 DIGEST'
        : 'name a local or mounted path, and copy with a tool such as curl, rclone or scp',
  });
}

function translated(command: Command, flag: string): readonly string[] | undefined {
  const own = ownFlags.get(flag);
  const [name = '', value] = own ?? [];
  const option = optionOf(command, name);
  if (option === undefined) return undefined;
  return value === undefined || option.argChoices?.includes(value) === true ? own : undefined;
}

function split(word: string): readonly [flag: string, value?: string] {
  const at = word.indexOf('=');
  return at < 0 ? [word] : [word.slice(0, at), word.slice(at + 1)];
}

function optionOf(command: Command, flag: string): Option | undefined {
  return command.options.find(({ short, long }) => flag === short || flag === long);
}

function formatOf(command: Command, args: readonly string[]): Arguments['format'] {
  // Without a parent: the command is unknown.
  if (command.parent !== null && optionOf(command, '--output')?.argChoices?.includes('json') !== true) return undefined;
  const values = args.map((word, index) =>
    /^(-o|--output)$/.test(args[index - 1] ?? '') ? word : (/^(?:-o|--output=)(.+)$/.exec(word)?.[1] ?? ''),
  );
  return values.find(isForPrograms) ?? (command.name() === 'plan' && values.includes('markdown') ? 'markdown' : undefined);
}
