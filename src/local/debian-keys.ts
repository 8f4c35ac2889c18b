/** The keys that sign Debian's packages. Ubuntu has none of them, or only those of old releases, so trivet brings those of Debian 12 and 13. */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packageRoot } from './package-root.ts';

/** Writes a keyring for apt or debootstrap. It also has the keys of this computer's debian-archive-keyring, which may be newer. */
export async function writeDebianKeys(path: string): Promise<void> {
  const armored = await readFile(join(packageRoot(), 'src/bundle/modules/debian/archive-keys.asc'), 'utf8');
  const own = Buffer.from(armored.match(/^[A-Za-z0-9+/]+=*$/gm)?.join('') ?? '', 'base64');
  const installed = await readFile('/usr/share/keyrings/debian-archive-keyring.gpg').catch(() => Buffer.alloc(0));
  await writeFile(path, Buffer.concat([installed, own]));
}
