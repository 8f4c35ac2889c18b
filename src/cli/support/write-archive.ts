/** Writes the files of a report as .tar.gz that only this user can read. */

import { buffer } from 'node:stream/consumers';
import { createGzip } from 'node:zlib';
import { pack } from 'tar-stream';
import { writeNewFile } from '../write-new-file.ts';

/** `files`: texts by path. They are unpacked into a directory of this name. Throws USAGE if the archive exists or cannot be written. */
export async function writeArchive(path: string, directory: string, files: ReadonlyMap<string, string>): Promise<void> {
  const tar = pack();
  const packed = buffer(tar.pipe(createGzip()));
  const mtime = new Date();
  for (const [name, text] of files) tar.entry({ name: `${directory}/${name}`, mode: 0o600, mtime }, text);
  tar.finalize();
  await writeNewFile(await packed, path, '-o', 0o600);
}
