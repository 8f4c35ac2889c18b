/** A host's processor, and the part of the bundle that is for it. */

import { type Architecture, type Bundle, bundleFor } from '../../model/bundle.ts';
import type { Fact } from '../../model/fact.ts';
import type { PlanInput } from '../../model/phase.ts';

/** Preflight refuses all others. */
export const processor: Fact<Architecture> = {
  name: 'processor',
  lasting: true,
  argv: ['uname', '-m'],
  parse: ({ stdout }) => (/^(aarch64|arm64)/.test(stdout) ? 'arm64' : 'amd64'),
};

/** For the files that the host gets. Versions and the names of images are the same for all hosts. */
export async function hostBundle({ cluster: { openBundle }, host, read }: PlanInput): Promise<Bundle | undefined> {
  return openBundle?.others === undefined ? openBundle : bundleFor(openBundle, await read(host, processor));
}
