/** Bundles src/cli/main.ts into dist/, so that trivet starts fast. Replaces chunks atomically, for running processes. */
import { mkdir, readdir, rename, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleCli } from './build/bundle-cli.mjs';

const root = dirname(fileURLToPath(import.meta.url));
const dist = process.env.TRIVET_DIST ?? join(root, 'dist');
const started = new Date();

const bundled = await bundleCli(root, {
  outdir: dist,
  write: false,
  minifySyntax: true,
  minifyWhitespace: true,
  sourcemap: 'external',
}).catch(() => process.exit(1));

await mkdir(dist, { recursive: true });
// The entry point is written last: it must not refer to missing chunks.
const files = bundled.toSorted((a, b) => Number(isEntry(a.path)) - Number(isEntry(b.path)));
for (const file of files) await replace(file.path, file.contents);
await removeOld(new Set(files.map((file) => basename(file.path))));
await replace(join(dist, '.stamp'), '');
await utimes(join(dist, '.stamp'), started, started);

function isEntry(path) {
  return basename(path) === 'main.js';
}

async function replace(path, contents) {
  await writeFile(`${path}.${process.pid}`, contents);
  await rename(`${path}.${process.pid}`, path);
}

/** Deletes old chunks after a day: running processes may still load them. */
async function removeOld(current) {
  const dayAgo = started.getTime() - 24 * 3600 * 1000;
  for (const name of await readdir(dist)) {
    const path = join(dist, name);
    if (current.has(name) || !/\.js/.test(name)) continue;
    // Another build may just have renamed it.
    if ((await stat(path).catch(() => undefined))?.mtimeMs < dayAgo) await rm(path, { force: true });
  }
}
