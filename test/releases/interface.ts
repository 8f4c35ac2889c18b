/** What scripts can rely on in a checkout of trivet, as lines. A later release must have all lines of an earlier one. */

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import type { RunResult } from '../../src/model/connection.ts';

export type Run = (args: readonly string[]) => Promise<RunResult>;

export function commandLines(command: Command, parent = ''): readonly string[] {
  return [command.name(), ...command.aliases()].flatMap((name) => {
    const path = `${parent}${name}`;
    const flags = command.options.flatMap(({ short, long, required, argChoices = [] }) => [
      ...[short, long].flatMap((flag) => (flag === undefined ? [] : [`flag ${path} ${flag}${required ? ' VALUE' : ''}`])),
      ...argChoices.map((choice) => `choice ${path} ${long} ${choice}`),
    ]);
    return [`command ${path}`, ...flags, ...command.commands.flatMap((below) => commandLines(below, `${path} `))];
  });
}

/** Keys of the cluster file, error codes, the flags of care, and metrics. */
export function nameLines(root: string): readonly string[] {
  const text = (path: string) => readFileSync(join(root, path), 'utf8');
  const named = (kind: string, source: string, pattern: RegExp) => Array.from(source.matchAll(pattern), ([, name]) => `${kind} ${name}`);
  const sources = globSync('src/**/*.{ts,sh}', { cwd: root }).filter((path) => !path.endsWith('.test.ts'));
  return [
    ...keyLines(JSON.parse(text('schema/cluster.v1alpha1.json')), 'key '),
    ...named('code', text('src/model/failure-codes.ts'), /^ {2}([A-Z_]+):/gm),
    ...named('flag trivet care', text('docs/reference/care-flags.md'), /`(--[a-z-]+)/g),
    ...named('metric', sources.map(text).join('\n'), /\b(trivet_(?:care|certificate|backup)\w*[a-z])\b/g),
  ];
}

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
}

function keyLines({ properties = {}, items, anyOf = [], oneOf = [] }: Schema, path: string): readonly string[] {
  return [
    ...Object.entries(properties).flatMap(([key, below]) => [`${path}.${key}`, ...keyLines(below, `${path}.${key}`)]),
    ...[...anyOf, ...oneOf, ...(items ? [items] : [])].flatMap((below) => keyLines(below, path)),
  ];
}

const hosts = '--master 192.0.2.11 --master 192.0.2.12 --master 192.0.2.13 --node 192.0.2.21 --version v1.34.4';

/** For an ssh that reaches no host. A release ends with 2 where it does not know the command; such lines are left out. */
export const withoutHosts = [
  'schemes -o json',
  'versions -o json',
  'drill list HOSTS -o json',
  'render m1 --offline HOSTS -o json',
  'status HOSTS -o json',
  'plan HOSTS -o json',
  'up HOSTS -y',
  'kubeconfig HOSTS',
  'status -f absent.yaml -o json',
];

/** For a healthy cluster of the lab, with a backup; followed by -f FILE. */
export const onCluster = ['status', 'plan', 'endpoint check', 'doctor', 'certs status', 'backup list', 'reset --dry-run'].map(
  (command) => `${command} -o json`,
);

/** The exit code of each command, and the type of each key in its JSON. */
export async function resultLines(commands: readonly string[], run: Run): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const command of commands) {
    const { code, stdout } = await run(command.replace('HOSTS', hosts).split(' '));
    if (code === 2) continue;
    // Warnings depend on the computer.
    lines.push(`exit ${command}: ${code === 4 ? 0 : code}`);
    if (command.endsWith('json') && stdout !== '') lines.push(...typeLines(JSON.parse(stdout), `json ${command}: `));
  }
  return lines;
}

function typeLines(value: unknown, path: string): readonly string[] {
  if (value === null) return [];
  if (Array.isArray(value)) return [`${path} list`, ...value.flatMap((item) => typeLines(item, `${path}[]`))];
  if (typeof value !== 'object') return [`${path} ${typeof value}`];
  return Object.entries(value).flatMap(([key, below]) => typeLines(below, `${path}.${key.replace(/^m\d$/, 'HOST')}`));
}

/** By release: the lines of its file with this ending that `present` lacks. */
export function brokenPromises(ending: 'interface' | 'cluster', present: readonly string[]): Readonly<Record<string, readonly string[]>> {
  const known = new Set(present);
  const files = globSync(`*/${ending}.txt`, { cwd: import.meta.dirname });
  const lines = (file: string) =>
    readFileSync(join(import.meta.dirname, file), 'utf8')
      .trimEnd()
      .split('\n');
  return Object.fromEntries(files.map((file) => [file, lines(file).filter((line) => !known.has(line))]));
}
