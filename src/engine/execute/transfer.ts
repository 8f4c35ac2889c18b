/** Copies a file from one host to another through this computer, as hosts have no logins on each other. */

import { rm } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { stateDirectory } from '../../local/directories.ts';
import { Failure } from '../../model/failure.ts';
import type { TransferAction } from '../../model/step.ts';
import type { HostSession } from '../host-session.ts';
import { mustRun } from '../must-run.ts';
import { digestOf } from '../record.ts';

/** Both ways verify the SHA-256. */
export async function transferFile(session: HostSession, { from, source, path, modified }: TransferAction): Promise<void> {
  const { connect, connection, signal } = session;
  if (connect === undefined) throw new Failure('INTERNAL', `this run cannot reach ${from.name}`);
  // The same directory for the same file: the next run deletes what a killed one has left.
  const directory = join(stateDirectory(), `transfer-${digestOf(`${from.address} ${source}`).slice(0, 12)}`);
  const local = join(directory, 'file');
  try {
    const sha256 = await (await connect(from, signal)).download(source, local, { signal });
    const parent = posix.dirname(path);
    await mustRun(session, `create ${parent}`, ['sh', '-c', 'umask 077 && mkdir -p -- "$1"', 'private-directory', parent]);
    await connection.upload(local, path, { sha256, mode: 0o600, owner: 'root:root', signal });
    await mustRun(session, `set the time of ${path}`, ['touch', '-c', '-d', `@${modified}`, '--', path]);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
