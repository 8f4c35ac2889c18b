/** Builds the OCI image of trivet care for the static pod: the executable, and the programs with which it configures the kernel. */

import { basename, join } from 'node:path';
import type { Architecture } from '../model/bundle.ts';
import type { CareExecutable } from '../model/cluster.ts';
import type { BuildContext } from './build-context.ts';
import { defaultRelease } from './bundle-paths.ts';
import { cachedPart, type Part } from './cached-part.ts';
import { writeImageArchive } from './image-archive.ts';
import { withProgramRoot, writeImageRoot } from './program-root.ts';
import type { TarEntry } from './write-tar.ts';

export interface CareImageInput {
  readonly executable: CareExecutable;
  /** trivet.local/care:vVERSION */
  readonly reference: string;
  readonly architecture: Architecture;
  /** Path of the tar, for `ctr images import` and `docker load`. */
  readonly output: string;
}

const packages = ['nftables', 'conntrack', 'iproute2', 'ipvsadm', 'util-linux', 'libstdc++6', 'libgcc-s1'];
const programs = ['usr/sbin/nft', 'usr/sbin/conntrack', 'usr/sbin/ipvsadm', 'usr/bin/ip', 'usr/bin/ss', 'usr/bin/nsenter'];

/** Without them nft prints 6 instead of tcp. */
const protocols = 'icmp 1 ICMP\ntcp 6 TCP\nudp 17 UDP\nipv6-icmp 58 IPv6-ICMP\nsctp 132 SCTP\n';

/** The caller must hold the build lock. */
export async function writeCareImage(
  context: BuildContext,
  { executable, reference, architecture, output }: CareImageInput,
): Promise<void> {
  const root = await careRoot(context, executable, architecture);
  const files = Object.keys(root.files).map((path): TarEntry => ({ kind: 'file', path, source: join(root.directory, path), mode: 0o755 }));
  const system = { name: 'system', entries: [{ kind: 'text', path: 'etc/protocols', text: protocols } as const, ...files] };
  const program = {
    name: 'trivet',
    entries: [{ kind: 'file', path: 'usr/local/bin/trivet', source: executable.path, mode: 0o755 } as const],
  };
  await writeImageArchive(
    output,
    architecture,
    [{ references: [reference], layers: [system, program], entrypoint: ['/usr/local/bin/trivet'] }],
    context.signal,
  );
}

/** Builds or returns the cached files of the image, except the executable. */
function careRoot(context: BuildContext, executable: CareExecutable, architecture: Architecture): Promise<Part> {
  const inputs = [defaultRelease, architecture, packages, programs, 'layout 1'];
  return cachedPart(context.parts, 'care-root', inputs, (directory) =>
    withProgramRoot(context, { part: 'care-root', architecture, packages }, (root) =>
      writeImageRoot(root, directory, Object.fromEntries(programs.map((path) => [path, root.program(basename(path))])), [executable.path]),
    ),
  );
}
