/** Compiles the application of the drills, which no project releases. Computers without Go use Debian's, which is not installed. */

import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { packageRoot } from '../../local/package-root.ts';
import type { Architecture } from '../../model/bundle.ts';
import { Failure } from '../../model/failure.ts';
import type { Versions } from '../../versions/minor-versions.ts';
import { type BuildContext, runBuildTool } from '../build-context.ts';
import { defaultRelease, hostArchitecture } from '../bundle-paths.ts';
import { cachedPart, type Part } from '../cached-part.ts';
import { download, installed } from '../debian-packages.ts';
import { debianRelease } from '../debian-release.ts';
import { goEnvironment, goVersion } from '../go-programs.ts';

const remedy = 'see the log, and run the same command again';

/** Returns the part with the program `hello`. */
export async function testApplication(context: BuildContext, versions: Versions, architecture: Architecture): Promise<Part> {
  const cwd = join(packageRoot(), 'src', 'bundle', 'modules', 'hello');
  const texts = await Promise.all((await readdir(cwd)).sort().map((file) => readFile(join(cwd, file), 'utf8')));
  return cachedPart(context.parts, 'test-application', [...texts, architecture], async (directory) => {
    const scratch = await mkdtemp(join(context.parts, '.test-application-go-'));
    try {
      const path = await compilerPath(context, { versions, architecture: hostArchitecture(), scratch });
      context.emit({ kind: 'progress', task: 'bundle', message: 'compiling the test application for drills', usualSeconds: 10 });
      const env = { ...goEnvironment, GOARCH: architecture, GOROOT: undefined, PATH: path };
      const argv = ['go', 'build', '-trimpath', '-ldflags', '-s -w', '-o', join(directory, 'hello'), '.'];
      await runBuildTool(context, argv, { cwd, env, remedy });
    } finally {
      await rm(scratch, { recursive: true, force: true });
    }
  });
}

interface Compiler {
  readonly versions: Versions;
  readonly architecture: Architecture;
  readonly scratch: string;
}

async function compilerPath(context: BuildContext, { versions, architecture, scratch }: Compiler): Promise<string | undefined> {
  try {
    await goVersion(context, versions);
    return process.env.PATH;
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== 'TOOL_MISSING') throw error;
  }
  context.emit({ kind: 'progress', task: 'bundle', message: 'downloading Go for the test application', usualSeconds: 20 });
  const apt = await debianRelease(context, scratch, defaultRelease, architecture);
  const needed = installed(await apt.run(['apt-get', 'install', '--simulate', 'golang-go']));
  const debs = join(scratch, 'debs');
  await download(
    apt,
    needed.filter(({ name }) => name.startsWith('golang')),
    debs,
  );
  const root = join(scratch, 'go');
  for (const deb of await readdir(debs)) await runBuildTool(context, ['dpkg-deb', '--extract', join(debs, deb), root], { remedy });
  return `${join(root, 'usr', 'lib', 'go', 'bin')}:${process.env.PATH}`;
}
