/** Compiles containerd, its shim, runc and the CNI plugins from Go modules. */

import { basename, join } from 'node:path';
import { runLocal } from '../local/run-local.ts';
import type { Architecture } from '../model/bundle.ts';
import { Failure } from '../model/failure.ts';
import { cniPlugins, cniVersion } from '../versions/cni-plugins.ts';
import { containerRuntime } from '../versions/container-runtime.ts';
import { isOlder } from '../versions/upgrade-path.ts';
import { defaultKubernetesVersion, minorOf } from '../versions/versions.ts';
import type { BuildContext } from './build-context.ts';
import { defaultRelease } from './bundle-paths.ts';
import { cachedPart, type Part } from './cached-part.ts';
import { runGo } from './go-programs.ts';
import { place, withProgramRoot } from './program-root.ts';
import { runtimeFile, type SourceFile, sourceFile } from './source-file.ts';

/** The Go version in the module of crictl. */
const oldestGo = '1.26.6';

const without = 'or leave containerd out, and hosts get that of their distribution: --no-containerd';

/** Throws TOOL_MISSING without a C compiler, or if Go is too old. `compiler`: from goVersion(). */
export async function checkRuntimeTools(context: BuildContext, compiler: string): Promise<void> {
  if (isOlder(compiler.replace(/^go| .*/g, ''), oldestGo)) {
    throw new Failure('TOOL_MISSING', `${compiler} is too old: containerd and crictl need Go ${oldestGo}`, {
      remedy: `install Go ${oldestGo} or later, ${without}`,
    });
  }
  const missing = await missingForC(context);
  if (missing === undefined) return;
  throw new Failure('TOOL_MISSING', `runc cannot be compiled: this computer has no C ${missing}`, {
    remedy: `apt-get install gcc libc6-dev; ${without}`,
  });
}

/** What this computer lacks to compile C. */
export async function missingForC({ signal }: BuildContext): Promise<'compiler' | 'library' | undefined> {
  const library = await runLocal(['gcc', '-print-file-name=libc.a'], { ...(signal && { signal }) }).catch((error: unknown) => {
    if (!(error instanceof Failure) || error.code !== 'TOOL_MISSING') throw error;
    return undefined;
  });
  if (library === undefined) return 'compiler';
  // Without libc6-dev, gcc prints only the name.
  return library.stdout.startsWith('/') ? undefined : 'library';
}

/** Returns the files of the bundle, static programs for every distribution. */
export async function compiledRuntime(context: BuildContext, compiler: string, architecture: Architecture): Promise<readonly SourceFile[]> {
  const parts = [await containerd(context, compiler), await runc(context, compiler, architecture), await plugins(context, compiler)];
  const client = sourceFile(await crictl(context, compiler), 'crictl', { part: 'binary', path: 'binaries/crictl', names: ['crictl'] });
  return [...parts.flatMap((part) => Object.keys(part.files).map((name) => runtimeFile(part, name))), client];
}

/** The newest one serves every minor: all have version 1 of the runtime's interface. */
function crictl(context: BuildContext, compiler: string): Promise<Part> {
  const [module, version] = ['sigs.k8s.io/cri-tools', `v${minorOf(defaultKubernetesVersion)}.0`];
  const argv = [
    'install',
    '-v',
    '-trimpath',
    '-ldflags',
    `-s -w -X ${module}/pkg/version.Version=${version}`,
    `${module}/cmd/crictl@${version}`,
  ];
  return cachedPart(context.parts, 'crictl', [compiler, argv], (directory) =>
    runGo(context, { name: 'crictl', cwd: directory, usualSeconds: 60, argv, env: { GOBIN: directory } }),
  );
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
  return cachedPart(context.parts, 'libseccomp', [defaultRelease, architecture], (directory) =>
    withProgramRoot(context, { part: 'libseccomp', architecture, packages: ['libseccomp-dev'] }, async (root) => {
      for (const path of ['usr/include/seccomp.h', 'usr/include/seccomp-syscalls.h', `${root.abi.libraries}/libseccomp.a`])
        await place(join(root.directory, path), join(directory, basename(path)));
    }),
  );
}
