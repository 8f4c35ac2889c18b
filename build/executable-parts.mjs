/** Builds the parts of the single executable: a small main program, the daemons, the CLI, and the files that they read. */
import { createHash } from 'node:crypto';
import { globSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { embedPage } from './embed-page.mjs';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
/** Files that are read at run time, relative to the package root. */
export const filesAtRunTime = [
  'package.json',
  'LICENSE',
  'src/bundle/modules',
  ...globSync(['src/versions/*/go.{mod,sum}', 'src/**/*.{sh,yaml,json}'], {
    cwd: root,
    exclude: ['**/{golden,testdata}/**', '**/tsconfig.json'],
  }),
];

/** Wraps a part in a function expression with the arguments that CommonJS expects. */
const asFunction = { banner: '(function(require,module){', footer: '})' };

/** Replaces the directory with one that contains main.js, care.js, agent.js, recorder.js, fencing.js, cli.js and files/. */
export async function executableParts(directory) {
  const temporary = `${directory}.${process.pid}`;
  await rm(temporary, { recursive: true, force: true });
  await mkdir(temporary, { recursive: true });
  await Promise.all([
    bundle('src/cli/executable.ts', join(temporary, 'main.js')),
    bundle('src/cli/care/care-main.ts', join(temporary, 'care.js'), asFunction),
    bundle('src/drill/agent/agent-main.ts', join(temporary, 'agent.js'), asFunction),
    bundle('src/archive/recorder/recorder-main.ts', join(temporary, 'recorder.js'), asFunction),
    bundle('src/fencer/fencing-main.ts', join(temporary, 'fencing.js'), asFunction),
    bundle('src/cli/run-cli.ts', join(temporary, 'cli.js'), asFunction),
    ...filesAtRunTime.map((path) => cp(join(root, path), join(temporary, 'files', path), { recursive: true })),
  ]);
  const files = await readdir(join(temporary, 'files'), { recursive: true, withFileTypes: true });
  const paths = files
    .filter((file) => file.isFile())
    .map((file) => join(file.parentPath, file.name).slice(join(temporary, 'files/').length));
  const hash = createHash('sha256');
  for (const path of paths.sort()) hash.update(`${path}\n`).update(await readFile(join(temporary, 'files', path)));
  await writeFile(join(temporary, 'files.txt'), `${paths.join('\n')}\n`);
  await writeFile(join(temporary, 'files.sha256'), hash.digest('hex'));
  await rm(directory, { recursive: true, force: true });
  await rename(temporary, directory);
}

async function bundle(entry, outfile, { banner = '', footer = '' } = {}) {
  await build({
    absWorkingDir: root,
    entryPoints: [entry],
    outfile,
    bundle: true,
    format: 'cjs',
    platform: 'node',
    target: 'node22',
    minify: true,
    keepNames: true,
    legalComments: 'none',
    plugins: [embedPage],
    logLevel: 'error',
    mainFields: ['module', 'main'],
    // import() does not work inside an executable; require() does, for Node's own modules.
    supported: { 'dynamic-import': false },
    // CommonJS has no import.meta; code that uses it checks node:sea first.
    logOverride: { 'empty-import-meta': 'silent' },
    banner: { js: banner },
    footer: { js: footer },
  });
}
