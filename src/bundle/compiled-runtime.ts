/** Compiles containerd, its shim, runc and the CNI plugins from Go modules. */

import { copyFile, mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { runLocal } from '../local/run-local.ts';
import { Failure } from '../model/failure.ts';
import { cniPlugins, cniVersion } from '../versions/cni-plugins.ts';
import { containerRuntime } from '../versions/container-runtime.ts';
import { isOlderMinor } from '../versions/versions.ts';
import { type BuildContext, runBuildTool } from './build-context.ts';
import { type Architecture, defaultRelease } from './bundle-paths.ts';
import { cachedPart, type Part } from './cached-part.ts';
import { download, installed } from './debian-packages.ts';
import { debianRelease } from './debian-release.ts';
import { runGo } from './go-programs.ts';
import { runtimeFile, type SourceFile } from './source-file.ts';

/** The Go version in the module of containerd. */
const oldestGo = '1.26';

const without = 'or leave containerd out, and hosts get that of their distribution: --no-containerd';

/** Throws TOOL_MISSING without a C compiler, or if Go is too old. `compiler`: from goVersion(). */
export async function checkRuntimeTools({ signal }: BuildContext, compiler: string): Promise<void> {
  if (isOlderMinor(compiler.replace(/^go/, ''), oldestGo)) {
    throw new Failure('TOOL_MISSING', `${compiler} is too old: containerd ${containerRuntime.containerd} needs Go ${oldestGo}`, {
      remedy: `install Go ${oldestGo} or later, ${without}`,
    });
  }
  const library = await runLocal(['gcc', '-print-file-name=libc.a'], { ...(signal && { signal }) }).catch((error: unknown) => {
    if (!(error instanceof Failure) || error.code !== 'TOOL_MISSING') throw error;
    return undefined;
  });
  // Without libc6-dev, gcc prints only the name.
  if (library?.stdout.startsWith('/')) return;
  throw new Failure('TOOL_MISSING', `runc cannot be compiled: this computer has no C ${library === undefined ? 'compiler' : 'library'}`, {
    remedy: `apt-get install gcc libc6-dev; ${without}`,
  });
}

/** Returns the files of the bundle, static programs for every distribution. */
export async function compiledRuntime(context: BuildContext, compiler: string, architecture: Architecture): Promise<readonly SourceFile[]> {
  const parts = [await containerd(context, compiler), await runc(context, compiler, architecture), await plugins(context, compiler)];
  return parts.flatMap((part) => Object.keys(part.files).map((name) => runtimeFile(part, name)));
}

/** With the tags of containerd's own releases. Every pod has a shim, which is smaller without gRPC. */
function containerd(context: BuildContext, compiler: string): Promise<Part> {
  const version = `v${containerRuntime.containerd}`;
  const module = 'github.com/containerd/containerd/v2';
  const install = (tags: string, ...names: readonly string[]) => [
    ...['install', '-v', '-trimpath', '-tags', tags, '-ldflags', `-s -w -X ${module}/version.Version=${version}`],
    ...names.map((name) => `${module}/cmd/${name}@${version}`),
  ];
  const commands = [install('urfave_cli_no_docs', 'containerd', 'ctr'), install('urfave_cli_no_docs no_grpc', 'containerd-shim-runc-v2')];
  return cachedPart(context.parts, 'containerd', [compiler, commands], async (directory) => {
    for (const argv of commands) {
      await runGo(context, { name: 'containerd', cwd: directory, usualSeconds: 90, argv, env: { GOBIN: directory } });
    }
  });
}

function plugins(context: BuildContext, compiler: string): Promise<Part> {
  const module = 'github.com/containernetworking/plugins';
  const argv = [
    ...['install', '-v', '-trimpath', '-ldflags', `-s -w -X ${module}/pkg/utils/buildversion.BuildVersion=v${cniVersion}`],
    ...Object.entries(cniPlugins).map(([name, folder]) => `${module}/plugins/${folder}/${name}@v${cniVersion}`),
  ];
  return cachedPart(context.parts, 'cni-plugins', [compiler, argv], (directory) =>
    runGo(context, { name: 'the CNI plugins', cwd: directory, usualSeconds: 20, argv, env: { GOBIN: directory } }),
  );
}

/** With cgo: runc enters namespaces in C, and without libseccomp, pods with the profile RuntimeDefault do not start. */
async function runc(context: BuildContext, compiler: string, architecture: Architecture): Promise<Part> {
  const library = await seccomp(context, architecture);
  const flags = ['-trimpath', '-ldflags', '-s -w -linkmode external -extldflags -static'];
  const argv = ['install', '-v', '-tags', 'seccomp netgo osusergo urfave_cli_no_docs', ...flags];
  const program = `github.com/opencontainers/runc@v${containerRuntime.runc}`;
  const env = {
    CGO_ENABLED: '1',
    // Instead of pkg-config: prints nothing, as the flags are here.
    PKG_CONFIG: 'true',
    CGO_CFLAGS: `-O2 -I${library.directory}`,
    CGO_LDFLAGS: `-L${library.directory} -lseccomp`,
  };
  return cachedPart(context.parts, 'runc', [compiler, argv, program, library.directory], (directory) =>
    runGo(context, { name: 'runc', cwd: directory, usualSeconds: 20, argv: [...argv, program], env: { ...env, GOBIN: directory } }),
  );
}

/** libseccomp.a and its headers, from Debian. It needs no symbols of a new C library, so that any Debian can link it. */
function seccomp(context: BuildContext, architecture: Architecture): Promise<Part> {
  return cachedPart(context.parts, 'libseccomp', [defaultRelease, architecture], async (directory) => {
    const scratch = await mkdtemp(join(context.parts, '.libseccomp-apt-'));
    try {
      const apt = await debianRelease(context, scratch, defaultRelease, architecture);
      const needed = installed(await apt.run(['apt-get', 'install', '--simulate', 'libseccomp-dev']));
      const debs = join(scratch, 'debs');
      await download(
        apt,
        needed.filter(({ name }) => name === 'libseccomp-dev'),
        debs,
      );
      const root = join(scratch, 'root');
      await mkdir(root);
      for (const deb of await readdir(debs)) await runBuildTool(context, ['dpkg-deb', '--extract', join(debs, deb), root], { remedy });
      const files = await readdir(join(root, 'usr'), { recursive: true });
      for (const file of files.filter((path) => /\/(seccomp[\w-]*\.h|libseccomp\.a)$/.test(path))) {
        await copyFile(join(root, 'usr', file), join(directory, file.replace(/.*\//, '')));
      }
    } finally {
      await rm(scratch, { recursive: true, force: true });
    }
  });
}

const remedy = 'see the log';
