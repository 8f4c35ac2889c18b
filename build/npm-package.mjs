/** Builds the npm package: the bundled CLI without dependencies, and the parts of the executable for hosts. */
import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from 'esbuild';
import { manPages } from '../src/cli/help/man-pages.ts';
import { commandTree } from '../src/cli/run-cli.ts';
import { bundleCli, requires } from './bundle-cli.mjs';
import { executableParts, filesAtRunTime } from './executable-parts.mjs';
import { bundledPackages } from './release/bundled-packages.mjs';
import { licences } from './release/third-party.ts';
import { run } from './run.ts';

/** Writes OUTPUT/trivet-VERSION.tgz and returns its path. */
export async function npmPackage(root, output) {
  const directory = join(output, `.package-${process.pid}`);
  try {
    await packageDirectory(root, directory);
    const packed = await run('npm', ['pack', '--ignore-scripts', '--loglevel=error', '--pack-destination', output], { cwd: directory });
    return join(output, packed.trim().split('\n').at(-1) ?? '');
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

const launcher = ['installed.sh', 'progress.sh', 'node.sh', 'pinned-node.sh', 'node'].map((name) => `launcher/${name}`);

export async function packageDirectory(root, directory) {
  await mkdir(directory, { recursive: true });
  await executableParts(join(directory, 'executable'));
  await Promise.all([
    bundleCli(root, { outdir: join(directory, 'dist'), minify: true, keepNames: true }),
    bundleAssembler(root, join(directory, 'executable', 'assemble.mjs')),
    ...[...filesAtRunTime, ...launcher, 'README.md', 'docs'].map((path) =>
      cp(join(root, path), join(directory, path), { recursive: true }),
    ),
  ]);
  const { name, version, description, license, type, engines } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
  const pages = manPages(commandTree());
  await mkdir(join(directory, 'man'));
  for (const [page, text] of pages) await writeFile(join(directory, 'man', page), text);
  await writeFile(join(directory, 'THIRD-PARTY-LICENSES'), await licences(root, await bundledPackages(root)));
  const man = [...pages.keys()].map((page) => `man/${page}`);
  const own = {
    name,
    version,
    description,
    license,
    type,
    engines,
    os: ['linux', 'darwin'],
    bin: { trivet: 'launcher/installed.sh' },
    man,
  };
  await writeFile(join(directory, 'package.json'), `${JSON.stringify(own, null, 2)}\n`);
}

async function bundleAssembler(root, outfile) {
  await build({
    absWorkingDir: root,
    entryPoints: ['build/assemble-shipped.mjs'],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node22',
    minify: true,
    keepNames: true,
    legalComments: 'none',
    logLevel: 'error',
    mainFields: ['module', 'main'],
    banner: { js: requires },
  });
}
