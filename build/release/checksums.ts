/** SHA256SUMS, its signature, and install.sh, which contains the digests of the archives. */

import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { hashFile } from '../../src/bundle/hash-file.ts';

const platforms = ['amd64', 'arm64', 'darwin_amd64', 'darwin_arm64'] as const;

/** Paths; without one, install.sh says that there is no executable for this platform. */
export type Archives = { readonly version: string } & Partial<Record<(typeof platforms)[number], string>>;

/** Returns the path. */
export async function installScript(root: string, output: string, archives: Archives): Promise<string> {
  const digest = async (path: string | undefined) => (path === undefined ? '' : (await hashFile(path)).sha256);
  const text = await readFile(join(root, 'build/release/install.sh'), 'utf8');
  const lines = await Promise.all(platforms.map(async (name) => `${name}=${await digest(archives[name])}\n`));
  const values = `version=${archives.version}\n${lines.join('')}`;
  const path = join(output, 'install.sh');
  await writeFile(path, text.replace('\n', `\n${values}`), { mode: 0o755 });
  return path;
}

/** In the format of sha256sum. Returns the path. */
export async function checksums(output: string, paths: readonly string[]): Promise<string> {
  const lines = await Promise.all(paths.map(async (path) => `${(await hashFile(path)).sha256}  ${basename(path)}\n`));
  const path = join(output, 'SHA256SUMS');
  await writeFile(path, lines.join(''));
  return path;
}

/** `key`: a secret key of minisign, which asks for its password. Returns the path of the signature. */
export function sign(path: string, key: string, version: string): string {
  const { status, error } = spawnSync('minisign', ['-S', '-s', key, '-m', path, '-t', `trivet ${version}`], { stdio: 'inherit' });
  if (error !== undefined) throw new Error('minisign is not installed\nnext: apt-get install minisign', { cause: error });
  if (status !== 0) throw new Error(`minisign could not sign ${path} with ${key}`);
  return `${path}.minisig`;
}
