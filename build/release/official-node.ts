/** Official builds of Node for both architectures, from npm: versions and hashes are those of launcher/node/package-lock.json. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../run.ts';

/** Debian's names → those of npm, qemu and the cross libraries. */
const names = { amd64: { npm: 'x64', qemu: 'x86_64' }, arm64: { npm: 'arm64', qemu: 'aarch64' } } as const;

type Architecture = keyof typeof names;

export interface OfficialNode {
  readonly architecture: Architecture;
  /** Of the npm package. */
  readonly directory: string;
  /**
   * Runs this Node: under qemu if this computer has another architecture, so that the code caches can be made, and the result tried.
   */
  readonly emulator: readonly string[];
  readonly program: string;
}

/** Downloads it once. `name`: amd64 or arm64. Throws if the emulator is missing, with the command that installs it. */
export async function officialNode(root: string, name: string): Promise<OfficialNode> {
  if (name !== 'amd64' && name !== 'arm64') throw new Error(`--arch ${name}: amd64 or arm64`);
  const { npm: cpu } = names[name];
  const emulator = cpu === process.arch ? [] : emulatorOf(name);
  const program = await pinnedNode(root, 'linux', name);
  return { architecture: name, directory: join(program, '../..'), emulator, program };
}

/** Returns its path. */
export async function pinnedNode(root: string, os: 'linux' | 'darwin', architecture: Architecture): Promise<string> {
  return (await run('sh', [join(root, 'launcher/pinned-node.sh'), os, names[architecture].npm])).trim();
}

function emulatorOf(architecture: Architecture): readonly string[] {
  const { qemu } = names[architecture];
  const libraries = `/usr/${qemu}-linux-gnu`;
  const program = [`/usr/bin/qemu-${qemu}-static`, `/usr/bin/qemu-${qemu}`].find((path) => existsSync(path));
  if (program !== undefined && existsSync(join(libraries, 'lib', 'libstdc++.so.6'))) return [program, '-L', libraries];
  const other = architecture === 'arm64' ? 'amd64' : 'arm64';
  throw new Error(
    `the executable for ${architecture} is built with qemu, which is not installed
next: apt-get install qemu-user-static libstdc++6-${architecture}-cross, or build only for this computer: npm run build:release -- --arch ${other}`,
  );
}
