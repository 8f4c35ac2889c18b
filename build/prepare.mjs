/** npm's `prepare`: builds dist/package/, which is all that `npm pack` and an installation from git take from a clone. */
import { mkdir, realpath, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { packageDirectory } from './npm-package.mjs';

const root = dirname(import.meta.dirname);
const directory = join(root, 'dist', 'package');
await rm(directory, { recursive: true, force: true });
await packageDirectory(root, directory);

// With --global, npm links its temporary clone into the place of the package, and would unpack that through the link, into its cache.
const installed = join(process.env.npm_config_global_prefix ?? root, 'lib', 'node_modules', 'trivet');
if (/\/tmp\/git-clone\w+$/.test(root) && (await realpath(installed).catch(() => '')) === root) {
  await rm(installed);
  await mkdir(installed);
}
