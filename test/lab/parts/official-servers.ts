/** A file mirror and a registry on 127.0.0.1 with the official releases of one version, but with other content. */

import { spawn } from 'node:child_process';
import { appendFileSync, linkSync, mkdirSync, writeFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { createServer } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { helmRelease } from '../../../src/bundle/addon-files.ts';
import type { BuildContext } from '../../../src/bundle/build-context.ts';
import { defaultRelease, hostArchitecture } from '../../../src/bundle/bundle-paths.ts';
import { download } from '../../../src/bundle/debian-packages.ts';
import { debianRelease } from '../../../src/bundle/debian-release.ts';
import { writeImageArchive } from '../../../src/bundle/image-archive.ts';
import { releases, runtimeReleases } from '../../../src/bundle/official/official-programs.ts';
import { runLocal } from '../../../src/local/run-local.ts';
import type { Architecture } from '../../../src/model/bundle.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../../../src/versions/versions.ts';
import { serveMirror, sha256Of } from '../../parts/local-mirror.ts';
import { emit, until } from '../on-lab.ts';

export interface Content {
  /** Of Kubernetes; the default without it. */
  readonly version?: string;
  /** The file that is all other programs. */
  readonly program: string;
  /** Files by the name of the program. */
  readonly programs?: ReadonlyMap<string, string>;
  /** An archive in the docker-archive format. */
  readonly archive: string;
  /** Images in the archive. */
  readonly references: readonly string[];
}

export interface OfficialServers {
  /** For `trivet bundle create`. */
  readonly flags: readonly string[];
  /** The same as TRIVET_MIRROR and TRIVET_REGISTRY. */
  readonly env: Readonly<Record<string, string>>;
  /** The directories of both servers, and docker-registry. */
  readonly paths: { readonly mirror: string; readonly registry: string; readonly registryProgram: string };
  /** Requests to the mirror. */
  readonly requests: string[];
  /** For the architecture of this computer, by reference: sha256:…. */
  readonly digests: Readonly<Record<string, string>>;
  readonly kubectl: string;
  readonly close: () => Promise<void>;
}

/** `scratch`: a directory for the files of both servers. */
export async function officialServers(scratch: string, content: Content): Promise<OfficialServers> {
  const architecture = hostArchitecture();
  const files = join(scratch, 'mirror');
  // For the other architecture, each program is a text, and each image has only that.
  const other = architecture === 'amd64' ? 'arm64' : 'amd64';
  const foreign = { program: join(scratch, other), archive: join(scratch, `${other}.tar`), references: content.references };
  writeFileSync(foreign.program, other);
  await writeImageArchive(foreign.archive, other, [
    { references: content.references, layers: [{ name: 'root', entries: [{ kind: 'text', path: other, text: '' }] }] },
  ]);
  const versions = versionsToBuild(content.version ?? defaultKubernetesVersion);
  const all = ([architecture, other] as const).flatMap((one) =>
    [...releases(versions, one), ...runtimeReleases(one), helmRelease(one)].map((release) => ({ release, one })),
  );
  for (const { release, one } of all) {
    const source = one === architecture ? content : foreign;
    const path = join(files, release.path);
    mkdirSync(dirname(path), { recursive: true });
    if (release.programs === undefined) linkSync(fileOf(source, release.name), path);
    else await pack(join(scratch, `${release.name}-${one}`), source, release.programs, path);
    // As each project publishes it: the hash alone, or as sha256sum prints it.
    const hash = sha256Of(path);
    const isAlone = !['etcd', 'containerd', 'runc', 'cni-plugins', 'helm'].includes(release.name);
    appendFileSync(join(files, release.checksum), isAlone ? hash : `${hash}  ${basename(path)}\n`);
  }
  const registry = await startRegistry(scratch, architecture);
  const digests: Record<string, string> = {};
  for (const reference of content.references) {
    const target = reference.replace(/^[^/]+/, registry.host);
    for (const [{ archive }, one] of [
      [content, architecture],
      [foreign, other],
    ] as const)
      await run([
        'skopeo',
        'copy',
        '--quiet',
        '--dest-tls-verify=false',
        `docker-archive:${archive}:${reference}`,
        `docker://${target}-${one}`,
      ]);
    const [, path = '', tag = ''] = /^[^/]+\/(.+):(.+)$/.exec(reference) ?? [];
    digests[reference] = await addPlatforms(`http://${registry.host}/v2/${path}/manifests/${tag}`, architecture);
  }
  const mirror = await serveMirror(files);
  return {
    flags: ['--mirror', mirror.url, '--registry', `http://${registry.host}`],
    env: { TRIVET_MIRROR: mirror.url, TRIVET_REGISTRY: `http://${registry.host}` },
    paths: { mirror: files, registry: join(scratch, 'registry'), registryProgram: registry.program },
    requests: mirror.requests,
    digests,
    kubectl: fileOf(content, 'kubectl'),
    close: async () => {
      await mirror.close();
      registry.stop();
    },
  };
}

function fileOf({ program, programs }: Content, name: string): string {
  return programs?.get(name) ?? program;
}

async function pack(directory: string, content: Content, members: readonly string[], path: string): Promise<void> {
  for (const member of members) {
    mkdirSync(dirname(join(directory, member)), { recursive: true });
    linkSync(fileOf(content, basename(member)), join(directory, member));
  }
  await run(['tar', '--hard-dereference', '-I', 'gzip -1', '-C', directory, '-cf', path, ...members]);
}

/** Writes a list of the images for both platforms, as official tags are. Returns the digest of the image. */
async function addPlatforms(url: string, architecture: Architecture): Promise<string> {
  const mediaType = 'application/vnd.docker.distribution.manifest.v2+json';
  const platforms = await Promise.all(
    ['arm64', 'amd64'].map(async (name) => {
      const found = await fetch(`${url}-${name}`, { headers: { accept: mediaType } });
      const size = (await found.arrayBuffer()).byteLength;
      return { mediaType, size, digest: found.headers.get('docker-content-digest'), platform: { os: 'linux', architecture: name } };
    }),
  );
  const type = 'application/vnd.docker.distribution.manifest.list.v2+json';
  const body = JSON.stringify({ schemaVersion: 2, mediaType: type, manifests: platforms });
  const written = await fetch(url, { method: 'PUT', headers: { 'content-type': type }, body });
  if (!written.ok) throw new Error(`${url}: ${await written.text()}`);
  return platforms.find(({ platform }) => platform.architecture === architecture)?.digest ?? '';
}

/** Debian's registry, which is not installed: its package would start a service. */
async function startRegistry(scratch: string, architecture: Architecture) {
  const context: BuildContext = { parts: scratch, log: join(scratch, 'log'), emit, signal: undefined };
  const lists = join(scratch, 'apt');
  mkdirSync(lists);
  const apt = await debianRelease(context, lists, defaultRelease, architecture);
  const [, version = ''] = /^Version: (\S+)/m.exec(await apt.run(['apt-cache', 'show', 'docker-registry'])) ?? [];
  const debs = join(scratch, 'debs');
  await download(apt, [{ name: 'docker-registry', version }], debs);
  for (const deb of await readdir(debs)) await run(['dpkg-deb', '--extract', join(debs, deb), join(scratch, 'root')]);
  const host = `127.0.0.1:${await freePort()}`;
  const config = join(scratch, 'registry.json');
  writeFileSync(
    config,
    JSON.stringify({ version: '0.1', storage: { filesystem: { rootdirectory: join(scratch, 'registry') } }, http: { addr: host } }),
  );
  const program = join(scratch, 'root', 'usr', 'bin', 'docker-registry');
  // It ends with this process, also if it could not be filled.
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', program, 'serve', config], { stdio: 'ignore' });
  child.unref();
  await until('the registry responds', 10, async () => (await fetch(`http://${host}/v2/`)).ok);
  return { host, program, stop: () => child.kill() };
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  await new Promise((resolve) => server.close(resolve));
  return typeof address === 'object' && address !== null ? address.port : 0;
}

async function run(argv: readonly string[]): Promise<void> {
  const { code, stderr } = await runLocal(argv);
  if (code !== 0) throw new Error(`${argv.join(' ')}: ${stderr}`);
}
