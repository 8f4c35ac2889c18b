/** nft, iptables and ipset for the compiled images of kube-proxy and kube-router. */

import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packageRoot } from '../local/package-root.ts';
import type { Architecture } from '../model/bundle.ts';
import { iptablesPrograms } from '../versions/host-tools.ts';
import { type BuildContext, runBuildTool } from './build-context.ts';
import { defaultRelease } from './bundle-paths.ts';
import { cachedPart, type Part } from './cached-part.ts';
import { missingForC } from './compiled-runtime.ts';
import { withProgramRoot, writeImageRoot } from './program-root.ts';

export async function proxyRoot(context: BuildContext, architecture: Architecture, refresh: string): Promise<Part> {
  const packages = ['nftables', 'iptables', 'patchelf', 'ipset'];
  const source = join(packageRoot(), 'src/bundle/modules/nft/plain-sets.c');
  const compiles = (await missingForC(context)) === undefined;
  const message = 'without gcc and libc6-dev, the rules of this kube-proxy crash an nft before 1.1.2 on its host, as in Debian 12';
  if (!compiles) context.emit({ kind: 'warning', message });
  const inputs = [defaultRelease, architecture, packages, refresh, compiles && (await readFile(source, 'utf8'))];
  return cachedPart(context.parts, 'proxy-root', inputs, (directory) =>
    withProgramRoot(context, { part: 'proxy-root', architecture, packages }, async (root) => {
      const iptables = Object.fromEntries(iptablesPrograms.map((name) => [`usr/sbin/${name}`, root.program('xtables-nft-multi')]));
      const modules = join(root.abi.libraries, 'xtables');
      const others = [join(root.directory, modules, 'libxt_statistic.so')];
      const named = Object.fromEntries(['nft', 'ipset'].map((name) => [`usr/sbin/${name}`, root.program(name)]));
      await writeImageRoot(root, directory, { ...named, ...iptables }, others);
      await cp(join(root.directory, modules), join(directory, modules), { recursive: true, dereference: true });
      if (!compiles) return;
      const library = join(directory, root.abi.libraries, 'plain-sets.so');
      await runBuildTool(context, ['gcc', '-shared', '-fPIC', '-nostdlib', '-o', library, source], { remedy: 'see the log' });
      await root.run(root.program('patchelf'), '--add-needed', 'plain-sets.so', join(directory, 'usr/sbin/nft'));
    }),
  );
}
