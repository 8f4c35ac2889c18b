/** `npm run build:release [-- --arch amd64] [--sign KEY]`: writes dist/release/, with which people install trivet without a checkout. */
import { copyFile, mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { assemble } from './assemble.mjs';
import { executableParts } from './executable-parts.mjs';
import { npmPackage, packageDirectory } from './npm-package.mjs';
import { bundledPackages } from './release/bundled-packages.mjs';
import { checksums, installScript, sign } from './release/checksums.ts';
import { debianPackage } from './release/debian-package.ts';
import { installedFiles } from './release/installed-files.ts';
import { officialNode, pinnedNode } from './release/official-node.ts';
import { shipParts } from './release/shipped.ts';
import { licences, materials } from './release/third-party.ts';
import { run } from './run.ts';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const output = join(root, 'dist', 'release');
const scratch = join(root, 'dist', `.release-${process.pid}`);

try {
  await main();
} catch (error) {
  console.error(`error: ${error.message}`);
  process.exitCode = 1;
} finally {
  await rm(scratch, { recursive: true, force: true });
}

async function main() {
  const options = { arch: { type: 'string', multiple: true, default: ['amd64', 'arm64'] }, sign: { type: 'string' } };
  const { values } = parseArgs({ options });
  const { version, description } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
  // First, because something may be missing for them.
  const nodes = await Promise.all(values.arch.map((name) => officialNode(root, name)));

  const [done, parts, tree] = ['done', 'parts', `trivet-${version}`].map((name) => join(scratch, name));
  const program = join(tree, 'bin', 'trivet');
  for (const directory of [done, dirname(program)]) await mkdir(directory, { recursive: true });
  await executableParts(parts);
  const packages = await bundledPackages(root);
  await installedFiles(root, tree, await licences(root, packages, nodes[0]));

  const own = join(tree, 'libexec', `trivet-${version}`);
  const forHosts = (architecture) => join(own, 'shipped', `trivet-${architecture}`);
  for (const { architecture, emulator, program: node } of nodes) {
    await step(`Debian's programs for ${architecture}`, () => shipParts(architecture, join(own, 'shipped')));
    await step(`the executable for ${architecture}`, () => assemble(parts, forHosts(architecture), [...emulator, node]));
    const [first, ...rest] = [...emulator, forHosts(architecture), '--version'];
    const printed = (await run(first, rest)).trim();
    if (printed !== version) throw new Error(`the executable for ${architecture} prints ${printed} as its version, not ${version}`);
  }
  const paths = [];
  const archives = { version };
  const pack = async (platform, key) => {
    const archive = join(done, `trivet-${version}-${platform}.tar.gz`);
    const flags = ['--owner=0', '--group=0', '--numeric-owner', '--sort=name', '-I', 'gzip -4'];
    await step(basename(archive), () => run('tar', [...flags, '-cf', archive, '-C', scratch, basename(tree)]));
    paths.push(archive);
    archives[key] = archive;
  };
  for (const { architecture } of nodes) {
    await rename(forHosts(architecture), program);
    await pack(`linux-${architecture}`, architecture);
    const about = { version, architecture, description };
    paths.push(await step(`the Debian package for ${architecture}`, () => debianPackage(about, { tree, scratch, output: done })));
    await rename(program, forHosts(architecture));
  }
  // For macOS, Node stays unchanged: one with trivet injected would have lost its signature, without which it does not start.
  await packageDirectory(root, own);
  await writeFile(
    program,
    `#!/bin/sh\nown=$(dirname "$(readlink -f "$0")")/../libexec/trivet-${version}\nexec "$own/node" "$own/dist/main.js" "$@"\n`,
    { mode: 0o755 },
  );
  for (const { architecture } of nodes) {
    await copyFile(await pinnedNode(root, 'darwin', architecture), join(own, 'node'));
    await pack(`darwin-${architecture}`, `darwin_${architecture}`);
  }
  paths.push(await step('the npm package', () => npmPackage(root, done)));
  const sbom = join(done, `trivet-${version}.cdx.json`);
  await writeFile(sbom, `${JSON.stringify(await materials(root, packages, nodes[0]), null, 2)}\n`);
  paths.push(sbom, await installScript(root, done, archives));
  const sums = await checksums(done, paths);
  const signed = values.sign === undefined ? [] : [sign(sums, values.sign, version)];

  await rm(output, { recursive: true, force: true });
  await rename(done, output);
  for (const path of [...paths, sums, ...signed].map((each) => join(output, basename(each)))) {
    console.log(`${String(Math.ceil((await stat(path)).size / 1000)).padStart(6)} kB  ${relative(process.cwd(), path)}`);
  }
  if (values.sign === undefined) console.log('not signed; to sign: npm run build:release -- --sign FILE, a secret key of minisign');
}

async function step(what, work) {
  const started = performance.now();
  console.error(`building ${what}`);
  const result = await work();
  console.error(`  ${((performance.now() - started) / 1000).toFixed(0)} s`);
  return result;
}
