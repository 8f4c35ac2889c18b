/** Reads the file or the folder that the operator names, and for an inventory the variables beside it. Nothing else is opened. */

import { createReadStream } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { errorCode, Failure } from '../../model/failure.ts';
import { fileProblem } from '../../model/file-problem.ts';
import { decodeText } from '../../model/text.ts';
import { isVariableFile } from './ansible-inventory.ts';
import type { Source, SourceFile } from './foreign-cluster.ts';
import { isIni, parseFile } from './parse-file.ts';

const mostBytes = 1_000_000;
const mostFiles = 500;
const variableFolders = ['group_vars', 'host_vars'];
/** Usual names first, as a folder may have copies. */
const mainNames = [
  'hosts.yaml',
  'hosts.yml',
  'inventory.ini',
  'inventory.yaml',
  'inventory.yml',
  'hosts.ini',
  'hosts',
  'Clusterfile',
  'k0sctl.yaml',
];

export interface ReadSource {
  readonly source: Source;
  /** The files that may define a cluster. */
  readonly candidates: readonly SourceFile[];
  /** Folders below this one that look like a cluster, for messages: PATH/inventory/mycluster. */
  readonly below: () => Promise<readonly string[]>;
}

/** Throws CLUSTER_FILE_MISSING if it cannot be read, CLUSTER_FILE if it is too large or no text. */
export async function readSource(path: string): Promise<ReadSource> {
  const absolute = path === '-' ? '/dev/stdin' : resolve(path);
  const isFolder = await stat(absolute).then((found) => found.isDirectory(), (error: unknown) => unreadable(path, error)); // biome-ignore format: one idea
  const folder = isFolder ? absolute : dirname(absolute);
  const names = isFolder ? await filesIn(folder) : [basename(absolute)];
  const ordered = names.toSorted((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1));
  const candidates: SourceFile[] = [];
  for (const name of ordered) {
    const text = isFolder ? await readSmallText(join(folder, name)) : await readText(absolute, path);
    if (text !== undefined) candidates.push({ path: name, text });
  }
  const isInventory = candidates.some((file) => isIni(file) || parseFile(file).documents.some(isMapWithoutApiVersion));
  const beside = isInventory && !isFolder ? await companions(folder, path) : [];
  const variables = isInventory ? await variableFiles(folder, path) : [];
  return {
    source: { path, folder: folder.startsWith('/dev') ? '' : basename(folder), files: [...candidates, ...beside, ...variables] },
    candidates,
    below: () => (isFolder ? clustersBelow(folder, path) : Promise.resolve([])),
  };
}

function isMapWithoutApiVersion(document: unknown): boolean {
  return typeof document === 'object' && document !== null && !('apiVersion' in document);
}

function rank(name: string): number {
  const index = mainNames.indexOf(name);
  return index === -1 ? mainNames.length : index;
}

/** Keys, certificates and archives are in such folders too: only names that can be a definition count. */
async function filesIn(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder);
  return entries
    .filter((name) => /^[^.].*\.(ya?ml|json|ini|cfg)$/i.test(name) || ['hosts', 'inventory', 'Clusterfile'].includes(name))
    .slice(0, mostFiles);
}

/** kubeasz keeps config.yml beside the inventory. */
async function companions(folder: string, path: string): Promise<readonly SourceFile[]> {
  if (basename(path) === 'config.yml') return [];
  const file = join(folder, 'config.yml');
  return (await isFile(file)) ? [{ path: 'config.yml', text: await readText(file, 'config.yml') }] : [];
}

async function variableFiles(folder: string, path: string): Promise<readonly SourceFile[]> {
  const found: SourceFile[] = [];
  for (const kind of variableFolders) {
    const names = await readdir(join(folder, kind), { recursive: true }).catch((error: unknown) =>
      ['ENOENT', 'ENOTDIR'].includes(errorCode(error) ?? '') ? [] : unreadable(kind, error),
    );
    // A symbolic link to a folder, as in kubespray's inventory/local, is read too.
    for (const name of names.toSorted()) {
      if (!isVariableFile(`${kind}/${name}`)) continue;
      if (found.length >= mostFiles) throw refusal(`${path} has more than ${mostFiles} files with variables`);
      const file = join(folder, kind, name);
      if (!(await isFile(file))) continue;
      // Another extension may be the end of a host name, or that of an archive.
      const text = /\.(?!(ya?ml|json)$)\w+$/.test(name) ? await readSmallText(file) : await readText(file, join(kind, name));
      if (text !== undefined) found.push({ path: join(kind, name), text });
    }
  }
  return found;
}

/** kubespray keeps its clusters in inventory/, kubeasz in clusters/, sealos in ~/.sealos. */
async function clustersBelow(folder: string, path: string): Promise<readonly string[]> {
  const found: string[] = [];
  for (const parent of ['', 'inventory', 'inventories', 'clusters']) {
    const names = await readdir(join(folder, parent)).catch(() => []);
    for (const name of names.slice(0, mostFiles)) {
      const files = await readdir(join(folder, parent, name)).catch(() => []);
      if (files.some((file) => mainNames.includes(file))) found.push(join(path, parent, name));
    }
  }
  return found.slice(0, 10);
}

async function isFile(path: string): Promise<boolean> {
  return stat(path).then((found) => found.isFile(), () => false); // biome-ignore format: one idea
}

/** undefined for what cannot define a cluster. */
async function readSmallText(path: string): Promise<string | undefined> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isFile() !== true || found.size > mostBytes) return undefined;
  const text = await readFile(path).then(decodeText, (error: unknown) => unreadable(path, error));
  return text.includes('\0') ? undefined : text;
}

/** Also of pipes and devices, which have no size. */
async function readText(absolute: string, shown: string): Promise<string> {
  const bytes = await buffer(createReadStream(absolute, { end: mostBytes })).catch((error: unknown) => unreadable(shown, error));
  if (bytes.length > mostBytes) throw refusal(`${shown} is larger than ${mostBytes} bytes`);
  const text = decodeText(bytes);
  if (text.includes('\0')) throw refusal(`${shown} is not a text`);
  return text;
}

function refusal(message: string): Failure {
  return new Failure('CLUSTER_FILE', message, { remedy: 'name the file that defines the cluster' });
}

function unreadable(path: string, error: unknown): never {
  throw new Failure('CLUSTER_FILE_MISSING', `${path} ${fileProblem(error)}`, {
    remedy: 'name the file or the folder that defines the cluster',
    cause: error,
  });
}
