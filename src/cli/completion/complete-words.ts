/** The words that can follow on a command line. */

import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { commandPath } from '../help/command-path.ts';
import { readArguments } from '../read-arguments.ts';

export interface Candidate {
  readonly word: string;
  readonly description: string;
}

type Source = (args: readonly string[]) => Promise<readonly Candidate[]>;

/** For arguments, by the path of their command. */
const argumentSources: Readonly<Record<string, Source>> = {
  render: hostNames,
  remove: hostNames,
  replace: hostNames,
  renumber: hostNames,
  ...Object.fromEntries(['reboot', 'maintenance start', 'maintenance end', 'ssh', 'logs'].map((path) => [path, hostNames])),
  'drill run': async () => {
    const { drills } = await import('../../drill/drills/drills.ts');
    return drills.map(({ name, summary }) => ({ word: name, description: summary }));
  },
  explain: async () => {
    const { explainableWords } = await import('../explain/explain.ts');
    return explainableWords().map((word) => ({ word, description: '' }));
  },
};

const valueSources: Readonly<Record<string, Source>> = {
  '--scheme': schemeNames,
  '--to': schemeNames,
  '--victim': hostNames,
  '--on': hostNames,
  '--cluster': clusterNames,
};

/** `words`: those after trivet; the last one is being typed, and may be empty. Returns nothing where file names fit. */
export async function completeWords(program: Command, words: readonly string[]): Promise<readonly Candidate[]> {
  const current = words.at(-1) ?? '';
  const before = words.slice(0, -1);
  const { command, args } = readArguments(program, before);
  const previous = args.at(-1) ?? '';
  const option = command.options.find(({ short, long }) => previous === short || previous === long);
  const path = commandPath(command);
  const all = async (): Promise<readonly Candidate[]> => {
    if (option?.required) {
      if (option.argChoices !== undefined) return option.argChoices.map((word) => ({ word, description: '' }));
      return (await valueSources[option.long ?? '']?.(args)) ?? [];
    }
    const help = command.createHelp();
    if (current.startsWith('-')) {
      return help.visibleOptions(command).map(({ long, short, description }) => ({ word: long ?? short ?? '', description }));
    }
    const subcommands = help.visibleCommands(command);
    if (subcommands.length > 0) return subcommands.map((each) => ({ word: each.name(), description: each.description() }));
    const choices = command.registeredArguments[0]?.argChoices;
    return choices?.map((word) => ({ word, description: '' })) ?? (await argumentSources[path]?.(args)) ?? [];
  };
  return (await all()).filter(({ word }) => word.startsWith(current));
}

/** Of the cluster that the command would use; none if that is not clear. */
async function hostNames(args: readonly string[]): Promise<readonly Candidate[]> {
  const [{ readSpec }, { keptFile, originOf }] = await Promise.all([import('../../spec/read-spec.ts'), import('../kept-clusters.ts')]);
  const words = args.flatMap((word) => /^(--[\w-]+)=(.*)$/.exec(word)?.slice(1) ?? [word]);
  const after = (...flags: readonly string[]) => words.find((_, index) => flags.includes(words[index - 1] ?? ''));
  const cluster = after('--cluster');
  const named = after('-f', '--file') ?? (cluster === undefined && existsSync('cluster.yaml') ? 'cluster.yaml' : undefined);
  try {
    const file = named ?? (await keptFile(cluster).then((kept) => kept && originOf(kept)));
    const result = file === undefined ? undefined : await readSpec(file, { allowEven: true });
    return result?.kind === 'ok' ? result.spec.hosts.map(({ name, address }) => ({ word: name, description: address })) : [];
  } catch {
    return [];
  }
}

async function clusterNames(): Promise<readonly Candidate[]> {
  const { keptNames } = await import('../kept-clusters.ts');
  return (await keptNames()).map((word) => ({ word, description: '' }));
}

async function schemeNames(): Promise<readonly Candidate[]> {
  const { describeSchemes } = await import('../describe-schemes.ts');
  return describeSchemes().map(({ variant, summary }) => ({ word: variant, description: summary }));
}
