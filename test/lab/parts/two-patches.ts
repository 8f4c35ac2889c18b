/**
 * A bundle for an upgrade that costs a minute of linking instead of a second compilation: the default version, and the same source under the
 * patch number before it. It proves the procedure, not what differs between real versions; the matrix upgrades through real minors.
 */

import { createBundle } from '../../../src/bundle/create-bundle.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../../../src/versions/versions.ts';
import { emit } from '../on-lab.ts';

export const olderPatch = defaultKubernetesVersion.replace(/\d+$/, (patch) => String(Number(patch) - 1));

/** Returns its path. Needs Go in PATH, where `npm test` puts it. */
export async function twoPatches(): Promise<string> {
  const newest = versionsToBuild(defaultKubernetesVersion);
  return (await createBundle({ from: 'source', versions: [{ ...newest, kubernetes: olderPatch }, newest], emit })).directory;
}
