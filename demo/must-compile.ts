/**
 * Exits with 0 if the demo has to compile Kubernetes, for which the launcher then installs Go: there is no bundle yet, and the servers of the
 * official releases do not respond. Otherwise with 1.
 */

import { defaultBundlePath } from '../src/bundle/bundle-paths.ts';
import { chooseSources } from '../src/bundle/choose-sources.ts';
import { createdBundle } from '../src/bundle/find-bundle.ts';
import { defaultKubernetesVersion } from '../src/versions/versions.ts';

const { TRIVET_MIRROR: mirror, TRIVET_REGISTRY: registry } = process.env;
const choice = { ...(mirror && { mirror }), ...(registry && { registry }) };
const context = { emit: () => undefined, signal: undefined };
const found = (await createdBundle(defaultKubernetesVersion)) ?? (await chooseSources(choice, defaultBundlePath(), context));
process.exitCode = found === undefined ? 0 : 1;
