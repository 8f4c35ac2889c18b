/** Bundles src/cli/main.ts. The command line becomes one CommonJS file: Node loads it 35 ms faster than 60 modules. */
import { build } from 'esbuild';
import { embedPage } from './embed-page.mjs';

/** CommonJS dependencies load Node's own modules with require(). */
export const requires = "import{createRequire as __createRequire}from'node:module';const require=__createRequire(import.meta.url);";

const common = {
  bundle: true,
  platform: 'node',
  target: 'node22',
  legalComments: 'none',
  logLevel: 'error',
  mainFields: ['module', 'main'],
};

/** Returns main.js with its chunks, and cli.cjs. `options`: of both, for esbuild. */
export async function bundleCli(root, { outdir, ...options }) {
  const shared = { ...common, ...options, absWorkingDir: root, outdir };
  const builds = await Promise.all([
    build({
      ...shared,
      entryPoints: { main: 'src/cli/main.ts' },
      format: 'esm',
      splitting: true,
      plugins: [loadCli, embedPage],
      banner: { js: requires },
    }),
    build({
      ...shared,
      entryPoints: { cli: 'src/cli/run-cli.ts' },
      outExtension: { '.js': '.cjs' },
      format: 'cjs',
      define: { 'import.meta.dirname': '__dirname' },
      plugins: [embedPage],
    }),
  ]);
  return builds.flatMap(({ outputFiles = [] }) => outputFiles);
}

/** main.ts loads cli.cjs with require(), because import() would first search it for exports. */
const loadCli = {
  name: 'load-cli',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /\/run-cli\.ts$/ }, ({ kind }) => (kind === 'dynamic-import' ? { path: 'cli', namespace: 'load-cli' } : undefined));
    onResolve({ filter: /^\.\/cli\.cjs$/, namespace: 'load-cli' }, ({ path }) => ({ path, external: true }));
    onLoad({ filter: /.*/, namespace: 'load-cli' }, () => ({ contents: "export const { runCli } = require('./cli.cjs');" }));
  },
};
