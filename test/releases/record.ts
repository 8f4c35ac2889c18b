/**
 * Freezes the interface of a release: `node test/releases/record.ts CHECKOUT VERSION`. With a cluster file of the lab as a third argument, it
 * freezes the results on that cluster instead. The checkout must have been run once.
 */

import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Command } from 'commander';
import { runLocal } from '../../src/local/run-local.ts';
import { silentSsh } from '../unit/command-line/run-trivet.ts';
import { commandLines, nameLines, onCluster, resultLines, withoutHosts } from './interface.ts';

const [checkout = '', version = '', file] = process.argv.slice(2);
const root = resolve(checkout);
const main = [process.execPath, join(root, 'src/cli/main.ts')];

function save(name: string, lines: readonly string[]): void {
  mkdirSync(join(import.meta.dirname, version), { recursive: true });
  writeFileSync(join(import.meta.dirname, version, name), `${[...new Set(lines)].toSorted().join('\n')}\n`);
}

if (file === undefined) {
  const scratch = mkdtempSync(join(tmpdir(), 'trivet-release-'));
  writeFileSync(join(scratch, 'ssh'), silentSsh, { mode: 0o755 });
  const env = { PATH: `${scratch}:${process.env.PATH}`, HOME: scratch };
  const lines = [...nameLines(root), ...(await resultLines(withoutHosts, (args) => runLocal([...main, ...args], { cwd: scratch, env })))];
  // Not every release exports its commands.
  createRequire(`${root}/`)('commander').Command.prototype.parseAsync = function parseAsync(this: Command) {
    save('interface.txt', [...lines, ...commandLines(this)]);
  };
  await (await import(join(root, 'src/cli/run-cli.ts'))).runCli();
} else save('cluster.txt', await resultLines(onCluster, (args) => runLocal([...main, ...args, '-f', file])));
