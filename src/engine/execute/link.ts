/** Creates symbolic links, replacing existing files atomically. */

import type { LinkAction } from '../../model/step.ts';
import { LINK, script } from '../host-scripts.ts';
import type { HostSession } from '../host-session.ts';
import { mustRun } from '../must-run.ts';

/** Creates all links in two round trips. */
export async function makeLinks(session: HostSession, actions: readonly LinkAction[]): Promise<void> {
  await session.receipt.recordPaths(
    actions.map(({ path, target }) => ({ entry: { kind: 'link', path, target, original: undefined }, restarts: undefined })),
  );
  const args = actions.flatMap(({ path, target }) => [path, target]);
  await mustRun(session, `link ${actions.map(({ path }) => path).join(', ')}`, script(LINK, ...args));
}
