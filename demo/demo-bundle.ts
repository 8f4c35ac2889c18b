/** Where the demo's Kubernetes comes from. */

import { defaultBundlePath } from '../src/bundle/bundle-paths.ts';
import { chooseSources } from '../src/bundle/choose-sources.ts';
import { createdBundle } from '../src/bundle/find-bundle.ts';
import { defaultKubernetesVersion as version } from '../src/versions/versions.ts';
import { hasPrebuilt, prebuiltBundle, prebuiltOrigin } from './prebuilt-bundle.ts';
import { trivetOutput } from './trivet.ts';

/** There is no bundle yet, and the servers of the official releases do not respond. */
export async function mustCompile(): Promise<boolean> {
  const { TRIVET_MIRROR: mirror, TRIVET_REGISTRY: registry } = process.env;
  const choice = { ...(mirror && { mirror }), ...(registry && { registry }) };
  const context = { emit: () => undefined, signal: undefined };
  return ((await createdBundle(version)) ?? (await chooseSources(choice, defaultBundlePath(), context))) === undefined;
}

/** Prints its version and origin, and returns its path. */
export async function demoBundle(): Promise<string> {
  const created = await createdBundle(version);
  if (created !== undefined) {
    console.log(`  Kubernetes ${version} from ${created}`);
    return created;
  }
  if (!(await mustCompile()) || !(await hasPrebuilt())) return (await trivetOutput('bundle', 'create')).trim();
  console.log(`  The official servers do not answer, so the demo runs ${prebuiltOrigin}.`);
  console.log(`  Real clusters get ${version} from ./trivet bundle create.`);
  return prebuiltBundle((event) => {
    if (event.kind === 'progress' || event.kind === 'warning') console.log(`  ${event.message}`);
  });
}
