/** Entry point of the single executable. The daemons and the command line are separate assets with code caches; only one is loaded. */

import { getAsset, getRawAsset } from 'node:sea';
import { Script } from 'node:vm';

type Part = Readonly<Record<string, (args?: readonly string[]) => Promise<number>>>;

const daemon = new Map(Object.entries({ care: 'care', 'drill-agent': 'agent', recorder: 'recorder', 'fencing-agent': 'fencing' })).get(
  process.argv[2] ?? '',
);

if (daemon === undefined) void load('cli').runCli?.();
else {
  void load(daemon)
    [`${daemon}Main`]?.(process.argv.slice(3))
    .then((code) => {
      process.exitCode = code;
    });
}

function load(name: string): Part {
  const cachedData = Buffer.from(getRawAsset(`${name}.cache`));
  const script = new Script(getAsset(`${name}.js`, 'utf8'), { filename: `${name}.js`, cachedData });
  const module: { exports: Part } = { exports: {} };
  const run: (require: (id: string) => unknown, target: typeof module) => void = script.runInThisContext();
  run((id) => process.getBuiltinModule(id), module);
  return module.exports;
}
