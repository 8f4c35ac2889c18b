/** Reads the files that an add-on names on the operator's computer. */

import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Addon } from '../model/addon.ts';
import { Failure } from '../model/failure.ts';
import { fileProblem } from '../model/file-problem.ts';
import { isRecord, merged } from '../model/json.ts';
import { decodeText, garbledLine, saveAsUtf8 } from '../model/text.ts';
import { readDocuments } from './objects.ts';

export interface AddonFile {
  readonly path: string;
  readonly content: Buffer;
}

const most = { bytes: 32e6, entries: 5000 };

/** A directory stands for the files below it that match, by name and without hidden ones. Throws ADDON. */
export async function readFiles(paths: readonly string[], matching = /./): Promise<readonly AddonFile[]> {
  const files: AddonFile[] = [];
  const seen = { bytes: 0, entries: 0 };
  const remedy = 'correct spec.addons; paths are relative to the cluster file, and a chart by name needs repository and version';
  const visit = async (path: string, isWanted: boolean): Promise<void> => {
    const fail = (cause: unknown) => Promise.reject(new Failure('ADDON', `${path} ${fileProblem(cause)}`, { remedy, cause }));
    const found = await stat(path).catch((cause: unknown) => (isWanted ? fail(cause) : undefined));
    if (found === undefined) return;
    seen.entries += 1;
    seen.bytes += isWanted ? found.size : 0;
    if (seen.bytes > most.bytes || seen.entries > most.entries)
      throw new Failure('ADDON', `with ${path}, it has more than ${most.bytes / 1e6} MB or ${most.entries} files`, { remedy });
    if (found.isDirectory()) {
      for (const name of (await readdir(path).catch(fail)).sort())
        if (!name.startsWith('.')) await visit(join(path, name), matching.test(name));
    } else if (isWanted) {
      if (!found.isFile()) throw new Failure('ADDON', `${path} is no regular file`, { remedy });
      files.push({ path, content: await readFile(path).catch(fail) });
    }
  };
  for (const path of paths) await visit(path, true);
  return files;
}

/** Throws ADDON for an encoding that would put other characters into the cluster. Comments may have any. */
export function textOf({ path, content }: AddonFile): string {
  if (/\.tgz$/.test(path)) throw new Failure('ADDON', `${path} is an archive`, { remedy: 'name it as chart' });
  if (garbledLine(content) > 0) throw new Failure('ADDON', `${path} is neither UTF-8 nor UTF-16`, { remedy: saveAsUtf8 });
  // Files that were joined have several byte order marks; and kubectl reads objects of JSON one after another.
  const decoded = decodeText(content).replaceAll(/\r|^\ufeff/gm, '');
  return decoded.startsWith('{') ? decoded.replaceAll('}\n{', '}\n--- {') : decoded;
}

type Values = Readonly<Record<string, unknown>>;

/** Merges as Helm does: later files win, and `values` wins over all. */
export async function readValues({ valuesFiles = [], values = {} }: Addon): Promise<Values> {
  const documents = (await readFiles(valuesFiles)).flatMap((file) => readDocuments(textOf(file), file.path));
  const maps = documents.map(({ place, value }) => {
    if (isRecord(value)) return value;
    throw new Failure('ADDON', `${place}: not a map of values`, { remedy: 'write KEY: VALUE' });
  });
  return [...maps, values].reduce(merged, {});
}
