/** What kind of computer this is, and what a release brings for others. */

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isSea } from 'node:sea';
import type { Architecture } from '../model/bundle.ts';
import { Failure } from '../model/failure.ts';
import { packageRoot } from './package-root.ts';

/** Whether this computer can run programs for such hosts. */
export function runsHere(architecture: Architecture): boolean {
  return process.platform === 'linux' && architecture === process.arch.replace('x64', 'amd64');
}

export function requireLinux(what: string, remedy = 'run it on a computer or in a virtual machine with Linux'): void {
  if (process.platform !== 'linux') throw new Failure('USAGE', `${what} needs Linux`, { remedy });
}

/** Has the hosts' executables, and the parts of bundles that only Debian can build. It exists only in an installed release. */
export function shippedDirectory(): string {
  if (!isSea()) return join(packageRoot(), 'shipped');
  const { version } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8'));
  return join(dirname(process.execPath), '..', 'libexec', `trivet-${version}`, 'shipped');
}
