/** Uploads a local file and stamps it, so that later runs need not hash it. */

import { receiptDirectory } from '../../model/receipt.ts';
import type { UploadAction } from '../../model/step.ts';
import { STAMP, script } from '../host-scripts.ts';
import type { HostSession } from '../host-session.ts';
import { mustRun } from '../must-run.ts';
import { digestOf } from '../record.ts';

export async function uploadFile(session: HostSession, { source, path, sha256, mode, restarts, temporary }: UploadAction): Promise<void> {
  await session.receipt.recordPaths([{ entry: { kind: 'upload', path, sha256, original: undefined }, restarts }]);
  await session.connection.upload(source, path, {
    sha256,
    mode,
    owner: 'root:root',
    signal: session.signal,
    temporary: temporary === true,
  });
  await mustRun(session, `stamp ${path}`, script(STAMP, path, sha256, `${receiptDirectory}/uploads/${digestOf(path)}.stamp`));
}
