/** Debian's rclone with its libraries, as an archive that runs from any directory on any distribution. */

import { realpathSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Architecture } from '../model/bundle.ts';
import type { BuildContext } from './build-context.ts';
import { defaultRelease } from './bundle-paths.ts';
import { cachedPart } from './cached-part.ts';
import { noticesOf } from './host-tools.ts';
import { librariesOf, withProgramRoot } from './program-root.ts';
import { type SourceFile, sourceFile } from './source-file.ts';
import { layerEntries, type TarEntry, writeTar } from './write-tar.ts';

/** Go's own resolver loads no library of the host. */
const starter =
  '#!/bin/sh\nhere=$(dirname "$0")\nGODEBUG=netdns=go exec "$here/lib/loader" --library-path "$here/lib" "$here/lib/rclone" "$@"\n';

export async function rcloneFile(context: BuildContext, architecture: Architecture, refresh: string): Promise<SourceFile> {
  const part = await cachedPart(context.parts, 'rclone', [defaultRelease, architecture, starter, refresh], (directory) =>
    withProgramRoot(context, { part: 'rclone', architecture, packages: ['rclone', 'base-files'] }, async (root) => {
      const [script, archive] = [join(root.directory, 'starter'), join(root.directory, 'rclone.tar')];
      await writeFile(script, starter);
      const sources = [root.program('rclone'), ...(await librariesOf(root, [root.program('rclone')]))];
      const file = (path: string, source: string): TarEntry => ({ kind: 'file', path, source: realpathSync(source), mode: 0o755 });
      const entries = [
        file('rclone', script),
        file('lib/loader', join(root.directory, 'usr', root.abi.loader)),
        ...sources.map((source) => file(`lib/${basename(source)}`, source)),
        ...(await noticesOf(context, root, sources, 'The files are unchanged.')),
      ];
      await writeTar(archive, layerEntries(entries), context.signal);
      await writeFile(join(directory, 'rclone.tar.gz'), gzipSync(await readFile(archive)));
    }),
  );
  return sourceFile(part, 'rclone.tar.gz', { part: 'binary', path: 'binaries/rclone.tar.gz', names: [] });
}
