/** Implements trivet addon: list, and add and remove, which edit the cluster file and run `up`. */

import { existsSync } from 'node:fs';
import { dirname, isAbsolute, relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { namedAddons } from '../../addons/named-addons.ts';
import { isTurnedOff, networkPolicy } from '../../addons/network-policy/network-policy.ts';
import { addonStates } from '../../health/addon-status.ts';
import { type Addon, withPaths } from '../../model/addon.ts';
import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import { alignColumns } from '../../model/text.ts';
import { planFileChange, withFileChange } from '../../operations/local-files/edit-cluster-file.ts';
import type { AddonRequest } from '../../operations/up/addons.ts';
import { withAddon, withoutAddon } from '../../spec/edit-addons.ts';
import type { RunOptions } from '../change-cluster.ts';
import { clusterFileOf, readClusterSpec } from '../cluster-options.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { printResult } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';
import { up } from './up.ts';

interface AddOptions extends RunOptions {
  readonly manifest?: readonly string[];
  readonly chart?: string;
  readonly values?: readonly string[];
  readonly namespace?: string;
  readonly addresses?: readonly string[];
  readonly address?: string;
  readonly repo?: string;
  readonly version?: string;
  readonly again?: boolean;
}

export function addonList(options: RunOptions): Promise<void> {
  return withCluster(options, { bundle: false, finds: true }, async (session) => {
    const { cluster } = session;
    const addons = await addonStates({ cluster, hosts: cluster.hosts, read: session.reader() });
    const available = namedAddons
      .filter(({ name }) => !addons.some((one) => one.name === name))
      .map(({ name, summary }) => ({ name, summary }));
    const rows = addons.map(({ name, kind, namespace = '-', state, inFile, details }) => [
      name,
      kind,
      namespace,
      [state, ...details, ...(inFile || name === networkPolicy.name ? [] : ['not in the cluster file'])].join('; '),
    ]);
    const lines = [
      ...(rows.length === 0 ? [`${cluster.name} has no add-ons.`] : alignColumns([['NAME', 'KIND', 'NAMESPACE', 'STATE'], ...rows])),
      ...(available.length === 0
        ? []
        : ['', 'For trivet addon add:', ...alignColumns(available.map(({ name, summary }) => ['', name, summary]))]),
    ];
    const text = () => fitTerminal(`${lines.join('\n')}\n`, process.stdout);
    await printResult(options.output, { data: { addons, available }, text, names: () => addons.map(({ name }) => name) });
  });
}

export async function addonAdd(
  names: readonly string[],
  { manifest, repo, chart = repo && names[0], version, values, namespace, addresses, address, again, ...options }: AddOptions,
): Promise<void> {
  const file = clusterFileOf(options) ?? 'cluster.yaml';
  const path = names.find((name) => /\/|\.(ya?ml|json|tgz)$/.test(name));
  if (path !== undefined) {
    const isLocal = existsSync(path) || /^[./]|\.(ya?ml|json|tgz)$/.test(path);
    const flag = path.endsWith('.tgz') || existsSync(`${path}/Chart.yaml`) ? '--chart' : '--manifest';
    const source = isLocal ? `${flag} ${quote([path])}` : `--chart ${quote([path.replace(/.*\//, '')])} --repo URL --version 1.2.3`;
    throw new Failure('USAGE', 'an add-on needs a name before its path', { remedy: `trivet addon add NAME ${source}` });
  }
  if (repo !== undefined && version === undefined)
    throw new Failure('USAGE', '--repo needs the exact version of the chart', { remedy: 'add it, as in --version 1.2.3' });
  const settings = Object.entries({
    manifests: manifest,
    chart,
    repository: repo,
    version,
    valuesFiles: values,
    namespace,
    addresses,
    address,
  }).filter(([, value]) => value !== undefined);
  if (names.length > 1 && settings.length > 0)
    throw new Failure('USAGE', 'these flags describe one add-on', { remedy: 'add one at a time' });
  const { addons = [], absent } = await readClusterSpec(options, () => undefined);
  const edits = [...new Set(names)].flatMap((name): readonly Edit[] => {
    const entry: Addon = { name, ...Object.fromEntries(settings) };
    const listed = addons.find((one) => one.name === name);
    const nearby = (path: string) => (relative(dirname(file), path) || '.').replace(/^\.\.\/\.\.\/.*/, () => resolve(path));
    const fromFile = (path: string) => (isAbsolute(path) || /^$|:\/\//.test(path) ? path : nearby(path));
    const add: Edit = (text) => withAddon(text, withPaths(entry, fromFile));
    if (absent?.addons.includes(name) || (listed && isTurnedOff(listed))) return [(text) => withoutAddon(text, name), add];
    if (listed === undefined) return [add];
    if (isDeepStrictEqual({ ...listed, ...withPaths(entry, resolve) }, listed)) return [];
    throw new Failure('USAGE', `${file} has ${name} already, with other settings`, { remedy: 'change its entry there, and run trivet up' });
  });
  await apply(`with ${names.join(', ')}`, edits, options, { again: again ? names : [] });
}

export async function addonRemove(
  given: readonly string[],
  { deleteData = false, ...options }: RunOptions & { readonly deleteData?: boolean },
): Promise<void> {
  const { addons = [], network } = await readClusterSpec(options, () => undefined);
  const listed = addons.map(({ name }) => name);
  // Later ones may need earlier ones.
  const names = [...new Set(given)].toSorted((one, other) => listed.indexOf(other) - listed.indexOf(one));
  const edits = names.map(
    (name): Edit =>
      (text) =>
        withoutAddon(text, name),
  );
  // The next `up` would install it again.
  if (names.includes(networkPolicy.name) && network.podNetwork.kind === 'builtin')
    edits.push((text) => withAddon(text, { name: networkPolicy.name, enforce: false }));
  await apply(`without ${names.join(', ')}`, edits, options, { remove: { names, listed, deleteData } });
}

type Edit = (text: string) => string | undefined;

async function apply(what: string, edits: readonly Edit[], options: RunOptions, addons: AddonRequest): Promise<void> {
  const file = clusterFileOf(options) ?? 'cluster.yaml';
  const editAll = (text: string) => edits.reduce<string | undefined>((edited, edit) => edited && edit(edited), text);
  const change = await planFileChange(file, what, editAll, 'correct the command; see trivet addon add --help');
  if (change === undefined)
    throw new Failure('USAGE', `${file} cannot be edited`, { remedy: 'change spec.addons there, then run the same command again' });
  await withFileChange(change, options.dryRun, (changed) => up({ ...options, ...changed }, { addons }));
  if (!options.dryRun && change.after !== change.before) process.stderr.write(`saved ${file} ${what}\n`);
}
