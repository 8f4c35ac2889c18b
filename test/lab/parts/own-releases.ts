/** Fills a mirror and a registry with our own build, under the names of the official releases. */

import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { buildLogPath, partsDirectory } from '../../../src/bundle/bundle-paths.ts';
import { cachedPart } from '../../../src/bundle/cached-part.ts';
import { kubernetesFlags, kubernetesModule, runGo } from '../../../src/bundle/go-programs.ts';
import { verifyBundle } from '../../../src/bundle/verify-bundle.ts';
import { cacheDirectory } from '../../../src/local/directories.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../../../src/versions/versions.ts';
import { emit, trivetOk } from '../on-lab.ts';
import { type OfficialServers, officialServers } from './official-servers.ts';

/** A new directory on the disk of the cache: /tmp may be in memory, or forbid the devices of a root file system. */
export function largeScratch(): string {
  mkdirSync(cacheDirectory(), { recursive: true });
  return mkdtempSync(join(cacheDirectory(), 'scratch-'));
}

/**
 * Compiles what the cache lacks, but changes none of its bundles. Clients must use another cache, or they would keep these programs as the
 * official ones.
 */
export async function serveOwnReleases(scratch: string, version: string = defaultKubernetesVersion): Promise<OfficialServers> {
  const compiled = join(scratch, `compiled-${version}`);
  await trivetOk('bundle', 'create', '--from', 'source', '--kubernetes', version, '--output', compiled);
  const { files } = await verifyBundle(compiled);
  const programs = files.flatMap(({ path, names = [] }) => names.map((name) => [name, join(compiled, path)] as const));
  const references = files.flatMap(({ path, images = [] }) => (path === 'images/cluster.tar' ? images : []));
  return officialServers(mkdtempSync(join(scratch, 'servers-')), {
    version,
    program: join(compiled, 'binaries', 'kube'),
    programs: new Map([...programs, ...(await separatePrograms(version))]),
    archive: join(compiled, 'images', 'cluster.tar'),
    references: references.filter((reference) => !reference.includes('/etcd:')),
  });
}

const mainPackages = {
  etcd: 'go.etcd.io/etcd/server/v3',
  etcdctl: 'go.etcd.io/etcd/etcdctl/v3',
  etcdutl: 'go.etcd.io/etcd/etcdutl/v3',
  kubeadm: 'k8s.io/kubernetes/cmd/kubeadm',
  kubectl: 'k8s.io/kubernetes/cmd/kubectl',
  kubelet: 'k8s.io/kubernetes/cmd/kubelet',
};

/** Each built from its own main package, as the official ones are: it cannot stand in for another. */
async function separatePrograms(version: string): Promise<readonly (readonly [string, string])[]> {
  const context = { parts: partsDirectory(), log: buildLogPath(), emit, signal: undefined };
  const versions = versionsToBuild(version);
  const flags = kubernetesFlags(versions);
  const { directory } = await cachedPart(context.parts, 'separate-programs', [flags, mainPackages], async (output) => {
    for (const [name, main] of Object.entries(mainPackages)) {
      const argv = ['build', '-v', '-trimpath', ...flags, '-o', join(output, name), main];
      await runGo(context, { name, cwd: kubernetesModule(versions), usualSeconds: 20, argv });
    }
  });
  return Object.keys(mainPackages).map((name) => [name, join(directory, name)]);
}
