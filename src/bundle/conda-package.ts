/** Unpacks a package of conda-forge for amd64, without its package manager. */

import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { type BuildContext, runBuildTool } from './build-context.ts';
import { download } from './official/download.ts';

export interface CondaPackage {
  /** NAME-VERSION-BUILD */
  readonly conda: string;
  readonly sha256: string;
  /** A file or directory in it. */
  readonly path: string;
}

/** Writes `path` and the licences. */
export async function unpackConda(context: BuildContext, { conda: name, sha256, path }: CondaPackage, directory: string): Promise<void> {
  context.emit({ kind: 'progress', task: 'bundle', message: `${name}: downloading from conda-forge`, usualSeconds: 10 });
  const archive = join(directory, name);
  await download(context, { url: condaUrl(name), sha256, path: archive });
  const zip = await readFile(archive);
  // The licences are in either.
  const tars = ['pkg', 'info'].map((kind) => zstdDecompressSync(storedMember(zip, `${kind}-${name}.tar.zst`)));
  await writeFile(archive, tars);
  await runBuildTool(context, ['tar', '--ignore-zeros', '-xof', archive, '-C', directory, path, 'info/licenses'], {
    remedy: 'see the log',
  });
  await rm(archive);
}

export function condaUrl(name: string): string {
  return `https://conda.anaconda.org/conda-forge/linux-64/${name}.conda`;
}

/** Of a zip without compression, by its entry in the directory at the end. */
function storedMember(zip: Buffer, name: string): Buffer {
  const entry = zip.lastIndexOf(name) - 46;
  const [size, header] = [zip.readUInt32LE(entry + 20), zip.readUInt32LE(entry + 42)];
  const start = header + 30 + name.length + zip.readUInt16LE(header + 28);
  return zip.subarray(start, start + size);
}
