/** The release for a Mac with Apple silicon, run without root, apt, skopeo or GNU tar. Its Node is replaced by one for Linux that says "darwin". */

import { copyFileSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { version } from '../../../src/cli/version.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { runTool } from '../../../src/lab/run-tool.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { runLocal } from '../../../src/local/run-local.ts';

const tools = 'ssh sh bash curl gzip perl mkfifo cat date dirname readlink'.split(' ');

export function standInMac(lab: string) {
  const home = `/var/tmp/trivet-${lab}`;
  const own = join(home, 'release', 'libexec', `trivet-${version}`);
  const variables: Record<string, string> = { HOME: home, PATH: `${home}/bin`, NODE_OPTIONS: `--require ${home}/darwin.cjs` };
  const argv = (...command: string[]) =>
    enterLab(lab, [
      ...['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups', 'env', '-i', '-C', home],
      ...Object.entries(variables).map((entry) => entry.join('=')),
      ...command,
    ]);
  const ask = (...command: string[]) => runLocal(argv(...command), { timeoutSeconds: 1200 });
  return {
    home,
    own,
    variables,
    argv,
    ask,
    async run(...command: string[]) {
      const { code, stdout, stderr } = await ask(...command);
      if (code !== 0) throw new Error(`${command.join(' ')}: ${(stdout + stderr).slice(-3000)}`);
      return stdout;
    },
    async install(key: string, kubectl: string) {
      rmSync(home, { recursive: true, force: true });
      for (const folder of ['bin', 'release']) mkdirSync(join(home, folder), { recursive: true });
      const archive = join(packageRoot(), 'dist/release', `trivet-${version}-darwin-arm64.tar.gz`);
      await runTool(['bsdtar', '-xzf', archive, '-C', join(home, 'release'), '--strip-components=1']);
      if (readFileSync(join(own, 'node')).toString('hex', 0, 8) !== 'cffaedfe0c000001') throw new Error('its Node is no Mach-O for arm64');
      copyFileSync(process.execPath, join(own, 'node'));
      writeFileSync(
        join(home, 'darwin.cjs'),
        "Object.defineProperties(process, { platform: { value: 'darwin' }, arch: { value: 'arm64' } });",
      );
      for (const tool of tools) symlinkSync(`/usr/bin/${tool}`, join(home, 'bin', tool));
      symlinkSync('/usr/bin/bsdtar', join(home, 'bin/tar'));
      symlinkSync(join(home, 'release/bin/trivet'), join(home, 'bin/trivet'));
      copyFileSync(kubectl, join(home, 'bin/kubectl'));
      copyFileSync(key, join(home, 'key'));
      await runTool(['chown', '-hR', 'nobody', home]);
    },
  };
}
