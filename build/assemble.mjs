/** Builds a single executable application by injecting the parts into a copy of Node. Needs only postject. */
import { chmod, copyFile, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { inject } from 'postject';
import { run } from './run.ts';

/**
 * Writes the executable atomically. `command`: runs the Node that is copied, which is its last word; an emulator may come before it. Default:
 * the running Node. `foreign`: a Node to copy instead, which cannot run here; without code caches, it starts some milliseconds later.
 */
export async function assemble(parts, output, command = [process.execPath], foreign = undefined) {
  const node = (args) => run(command[0], [...command.slice(1), ...args]);
  const scratch = await mkdtemp(join(dirname(output), '.executable-'));
  try {
    const paths = (await readFile(join(parts, 'files.txt'), 'utf8')).trim().split('\n');
    const names = ['cli', 'care', 'agent', 'recorder', 'fencing'];
    for (const name of names)
      await (foreign ? writeFile(join(scratch, `${name}.cache`), 'none') : node(['-e', warm, name, parts, scratch]));
    const config = {
      main: join(parts, 'main.js'),
      output: join(scratch, 'blob'),
      disableExperimentalSEAWarning: true,
      useCodeCache: !foreign,
      useSnapshot: false,
      execArgvExtension: 'none',
      assets: {
        ...Object.fromEntries(
          names.flatMap((name) => [
            [`${name}.js`, join(parts, `${name}.js`)],
            [`${name}.cache`, join(scratch, `${name}.cache`)],
          ]),
        ),
        'files.txt': join(parts, 'files.txt'),
        'files.sha256': join(parts, 'files.sha256'),
        ...Object.fromEntries(paths.map((path) => [`files/${path}`, join(parts, 'files', path)])),
      },
    };
    await writeFile(join(scratch, 'config.json'), JSON.stringify(config));
    await node(['--experimental-sea-config', join(scratch, 'config.json')]);
    const program = join(scratch, 'program');
    await copyFile(foreign ?? command.at(-1), program);
    await chmod(program, 0o755);
    await quietly(async () => {
      await inject(program, 'NODE_SEA_BLOB', await readFile(config.output), {
        sentinelFuse: 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2',
      });
    });
    await rename(program, output);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

/**
 * Runs a part and saves V8's compiled code: the CLI with `--version`; trivet care with a free loopback port for a second, which changes
 * nothing on this computer; the drill agent without probes. Runs in its own process without flags, as in the executable.
 */
const warm = `const [name, parts, scratch] = process.argv.slice(1);
const { readFileSync, writeFileSync } = require('node:fs');
const script = new (require('node:vm').Script)(readFileSync(parts + '/' + name + '.js', 'utf8'), { filename: name + '.js' });
const part = { exports: {} };
script.runInThisContext()((id) => process.getBuiltinModule(id), part);
const keep = () => writeFileSync(scratch + '/' + name + '.cache', script.createCachedData());
if (name === 'cli') {
  process.argv.splice(1, Infinity, 'trivet', '--version');
  part.exports.runCli().then(keep);
} else if (name === 'recorder' || name === 'fencing') {
  keep();
} else if (name === 'agent') {
  const plan = { from: 'here', token: 'none', samples: { vip: '192.0.2.1' }, maximumSeconds: 0.2 };
  writeFileSync(scratch + '/plan.json', JSON.stringify(plan));
  void part.exports.agentMain(['--directory', scratch]);
  setTimeout(() => { keep(); process.exit(0); }, 500);
} else {
  const server = require('node:net').createServer().listen(0, '127.0.0.1', () => {
    const service = '--vs=127.0.0.1:' + server.address().port;
    server.close(() => {
      void part.exports.careMain([service, '--rs=127.0.0.1:9', '--backend=proxy', '--health-timeout=500ms',
        '--state-directory=' + scratch + '/state', '--socket=' + scratch + '/s']);
      setTimeout(() => { keep(); process.exit(0); }, 1000);
    });
  });
}`;

/** Suppresses warnings of postject about sections that it has moved itself. */
async function quietly(work) {
  const { warn, error, log } = console;
  const silent = () => undefined;
  Object.assign(console, { warn: silent, error: silent, log: silent });
  try {
    return await work();
  } finally {
    Object.assign(console, { warn, error, log });
  }
}
