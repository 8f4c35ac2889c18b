/** Compiles the programs of a bundle from Go modules: Kubernetes with etcd, CoreDNS, pause, and the test application. */

import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { packageRoot } from '../local/package-root.ts';
import { runLocal } from '../local/run-local.ts';
import { Failure } from '../model/failure.ts';
import type { Versions } from '../versions/minor-versions.ts';
import { minorOf } from '../versions/versions.ts';
import { type BuildContext, runBuildTool } from './build-context.ts';
import { cachedPart, type Part } from './cached-part.ts';

const modules = join(packageRoot(), 'src', 'bundle', 'modules');

/** The directory with go.mod and go.sum for a Kubernetes version. The program itself is the same for all: modules/kubernetes/main.go. */
export function kubernetesModule({ kubernetes: version }: Versions): string {
  return join(packageRoot(), 'src', 'versions', minorOf(version) ?? '');
}

/**
 * Overrides variables that would change the build. GOFLAGS: git may refuse to read a checkout that belongs to another user; and the linker
 * discards the debugging information, on which the compiler spends a tenth of its time.
 */
export const goEnvironment = {
  CGO_ENABLED: '0',
  GOFLAGS: '-buildvcs=false -gcflags=all=-dwarf=false',
  GOWORK: 'off',
  GOTOOLCHAIN: 'local',
  GOOS: 'linux',
  GOARCH: undefined,
};

/** The compiler spends a third of its time collecting garbage. With enough memory for one on each core and for `go` itself, it need not. */
function collectorSettings(): Readonly<Record<string, string>> {
  const limit = 3 * 2 ** 30;
  return process.availableMemory() < limit * (availableParallelism() + 2) ? {} : { GOGC: 'off', GOMEMLIMIT: String(limit) };
}

export interface Programs {
  /** kube: all components of Kubernetes and etcd in one binary, selected by the name under which it is called. */
  readonly kubernetes: Part;
  readonly coredns: Part;
  readonly pause: Part;
  readonly hello: Part;
}

/** Compiles the programs one by one, because the compiler uses all cores. */
export async function goPrograms(context: BuildContext, compiler: string, versions: Versions): Promise<Programs> {
  return {
    pause: await ownProgram(context, compiler, 'pause', 2),
    hello: await ownProgram(context, compiler, 'hello', 10),
    coredns: await coredns(context, compiler, versions.coredns),
    kubernetes: await kubernetes(context, compiler, versions),
  };
}

/** Returns `go1.26.8 linux/amd64`. Throws TOOL_MISSING without Go, or if it is too old for this Kubernetes version. */
export async function goVersion({ signal }: BuildContext, versions: Versions): Promise<string> {
  const needed = /^go (\d+\.(\d+))/m.exec(await readFile(join(kubernetesModule(versions), 'go.mod'), 'utf8'));
  const [, oldest = '', oldestMinor = ''] = needed ?? [];
  const install = `install Go ${oldest} or later and add it to PATH`;
  // An installed trivet has no launcher.
  const launcher = join(packageRoot(), 'launcher', 'launch.sh');
  const remedy = existsSync(launcher) ? `run ${launcher} tools, which installs Go, or ${install}` : install;
  const result = await runLocal(['go', 'version'], { env: goEnvironment, ...(signal && { signal }) }).catch((error: unknown) => {
    if (!(error instanceof Failure) || error.code !== 'TOOL_MISSING') throw error;
    throw new Failure('TOOL_MISSING', 'Go is not installed on this computer, and is needed to build a bundle', { remedy, cause: error });
  });
  const version = /go(\d+)\.(\d+)\S* \S+/.exec(result.stdout);
  if (version === null) throw new Failure('TOOL_MISSING', `cannot parse the output of go version: ${result.stdout.trim()}`, { remedy });
  const [text, major, minor] = version;
  if (Number(major) > 1 || Number(minor) >= Number(oldestMinor)) return text;
  throw new Failure('TOOL_MISSING', `${text} is too old: Kubernetes ${versions.kubernetes} needs Go ${oldest}`, { remedy: install });
}

/** For go build. */
export function kubernetesFlags({ kubernetes: version }: Versions): readonly string[] {
  const [, major = '', minor = ''] = /^v(\d+)\.(\d+)/.exec(version) ?? [];
  const base = 'k8s.io/component-base/version';
  return [
    ...['-tags', 'providerless', '-ldflags'],
    [
      '-s -w',
      ...[`${base}.gitVersion=${version}`, `${base}.gitMajor=${major}`, `${base}.gitMinor=${minor}`, `${base}.gitTreeState=clean`],
      `k8s.io/client-go/pkg/version.gitVersion=${version}`,
    ].join(' -X '),
  ];
}

function kubernetes(context: BuildContext, compiler: string, versions: Versions): Promise<Part> {
  const flags = kubernetesFlags(versions);
  const cwd = kubernetesModule(versions);
  const program = join(modules, 'kubernetes', 'main.go');
  const sources = [join(cwd, 'go.mod'), join(cwd, 'go.sum'), program];
  return compile(context, { compiler, name: 'kube', cwd, sources, program, flags, usualSeconds: 8 * 60 });
}

export async function ownProgram(context: BuildContext, compiler: string, name: string, usualSeconds: number): Promise<Part> {
  const cwd = join(modules, name);
  const sources = (await readdir(cwd)).sort().map((file) => join(cwd, file));
  return compile(context, { compiler, name, cwd, sources, program: '.', flags: ['-ldflags', '-s -w'], usualSeconds });
}

interface Compilation {
  readonly compiler: string;
  readonly name: string;
  /** The directory with go.mod. */
  readonly cwd: string;
  /** Absolute paths of all files that are compiled or choose dependencies. */
  readonly sources: readonly string[];
  /** The package or file to build. */
  readonly program: string;
  readonly flags: readonly string[];
  readonly usualSeconds: number;
}

async function compile(context: BuildContext, compilation: Compilation): Promise<Part> {
  const { compiler, name, cwd, sources, program, flags, usualSeconds } = compilation;
  const texts = await Promise.all(sources.map((path) => readFile(path, 'utf8')));
  const inputs = [compiler, sources.map((path) => basename(path)), texts, flags];
  return cachedPart(context.parts, name, inputs, (directory) =>
    runGo(context, { name, cwd, usualSeconds, argv: ['build', '-v', '-trimpath', ...flags, '-o', join(directory, name), program] }),
  );
}

function coredns(context: BuildContext, compiler: string, version: string): Promise<Part> {
  const argv = ['install', '-v', '-trimpath', '-ldflags', '-s -w', `github.com/coredns/coredns@${version}`];
  return cachedPart(context.parts, 'coredns', [compiler, argv], (directory) =>
    runGo(context, { name: 'CoreDNS', cwd: directory, usualSeconds: 4 * 60, argv, env: { GOBIN: directory } }),
  );
}

export interface GoCommand {
  readonly name: string;
  readonly cwd: string;
  readonly usualSeconds: number;
  readonly argv: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export async function runGo(context: BuildContext, { name, cwd, usualSeconds, argv, env }: GoCommand): Promise<void> {
  const task = 'bundle';
  context.emit({ kind: 'progress', task, message: `compiling ${name} (faster if packages are in the build cache)`, usualSeconds });
  let packages = 0;
  const alive = setInterval(
    () => context.emit({ kind: 'progress', task, message: `compiling ${name}: ${packages} packages so far`, usualSeconds }),
    15_000,
  );
  try {
    await runBuildTool(context, ['go', ...argv], {
      cwd,
      env: { ...goEnvironment, ...collectorSettings(), ...env },
      onLine: () => {
        packages += 1;
      },
      remedy: 'check the log; if a download failed, run the same command again: it continues where it stopped',
    });
  } finally {
    clearInterval(alive);
  }
}
