/** Replaces a file of the operator, whole or not at all. */

import { randomUUID } from 'node:crypto';
import { open, rename, rm, stat } from 'node:fs/promises';

/** `file` is not a symbolic link. */
export async function replaceFile(file: string, content: string | Uint8Array, mode: number): Promise<void> {
  // FAT and network file systems may choose the owner and the mode themselves. A private file depends on both.
  const unlessUnsupported = (error: NodeJS.ErrnoException): void => {
    if ((mode & 0o077) === 0 || (error.code !== 'EPERM' && error.code !== 'ENOTSUP')) throw error;
  };
  const before = await stat(file).catch(() => undefined);
  const fresh = `${file}.trivet-${randomUUID()}`;
  const handle = await open(fresh, 'wx', mode);
  try {
    await handle.writeFile(content);
    // Under sudo, the user must keep access to their own file.
    if (before !== undefined && process.getuid?.() === 0) await handle.chown(before.uid, before.gid).catch(unlessUnsupported);
    await handle.chmod(mode).catch(unlessUnsupported);
    await handle.sync();
    await rename(fresh, file);
  } finally {
    await handle.close();
    await rm(fresh, { force: true });
  }
}
