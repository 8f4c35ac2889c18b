/** Builds the OCI image of trivet care for the static pod: the executable, and the programs with which it configures the kernel. */

import { basename } from 'node:path';
import type { Architecture } from '../model/bundle.ts';
import type { CareExecutable } from '../model/cluster.ts';
import type { BuildContext } from './build-context.ts';
import { nftLayer } from './bundle-images.ts';
import { defaultRelease } from './bundle-paths.ts';
import { cachedPart, type Part } from './cached-part.ts';
import { writeImageArchive } from './image-archive.ts';
import { withProgramRoot, writeImageRoot } from './program-root.ts';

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

/** The caller must hold the build lock. */
export async function writeCareImage(
  context: BuildContext,
  { executable, reference, architecture, output }: CareImageInput,
): Promise<void> {
  const root = await careRoot(context, executable, architecture);
  const system = { ...nftLayer(root), name: 'system' };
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
