/** A new user's computer beside empty practice hosts, on which the commands of the README are typed. */

import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { parse, parseDocument } from 'yaml';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { labDown } from '../../../src/lab/lab-down.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { runInLab } from '../../../src/lab/run-in-lab.ts';
import { cacheDirectory, stateDirectory } from '../../../src/local/directories.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { readmeCommands } from '../../parts/readme-commands.ts';
import { emit, healthyStatus, testBundle, until } from '../on-lab.ts';
import { endLabAfterAll } from './end-lab.ts';
import { drillFlags, expectDrill } from './expect-drill.ts';
import { underInvariants } from './under-invariants.ts';

/** Without those of npm, which run the tests and the demo. */
export const commands = readmeCommands(readFileSync(join(packageRoot(), 'README.md'), 'utf8')).filter((one) => !one.startsWith('npm '));

/** Registers the hooks. After `init`, the lab's cluster file is the user's with the way into the lab. */
export function newUser(lab: string) {
  const home = mkdtempSync(join(tmpdir(), 'trivet-readme-'));
  const file = join(home, 'cluster.yaml');
  const { clusterFile: labFile, key } = labDirectories(lab);

  beforeAll(async () => {
    const bundle = await testBundle();
    await labDown(lab, { emit });
    await labUp({ name: lab, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle, emit });
    mkdirSync(join(home, '.ssh'), { mode: 0o700 });
    copyFileSync(key, join(home, '.ssh', 'id_ed25519'));
    mkdirSync(join(home, 'bin'));
    symlinkSync(join(bundle, 'binaries', 'kube'), join(home, 'bin', 'kubectl'));
    for (const link of ['trivet', 'bin/trivet']) symlinkSync(join(packageRoot(), 'trivet'), join(home, link));
    // OpenSSH uses the home directory in /etc/passwd, not $HOME.
    writeFileSync(join(home, 'run'), `mkdir -p "$1" && mount --bind ${home}/.ssh "$1" && exec sh -c "$2"\n`);
  });
  afterAll(() => rmSync(home, { recursive: true, force: true }));
  endLabAfterAll(lab, labFile);

  function shell(command: string) {
    const argv = ['unshare', '--mount', 'sh', '-e', join(home, 'run'), join(userInfo().homedir, '.ssh'), command];
    const env = {
      HOME: home,
      PATH: `${home}/bin:${process.env.PATH}`,
      XDG_CACHE_HOME: join(cacheDirectory(), '..'),
      // Has the lab's power switches.
      XDG_STATE_HOME: join(stateDirectory(), '..'),
      KUBECONFIG: undefined,
      SSH_AUTH_SOCK: undefined,
    };
    return runInLab(lab, argv, { cwd: home, env, timeoutSeconds: 2000 });
  }

  /** The hosts of a lab share the control groups and the disk of this computer. The lab's own file has the settings that these need. */
  function acceptThisComputer(): void {
    const document = parseDocument(readFileSync(file, 'utf8'));
    const { kubernetes, ssh } = parse(readFileSync(labFile, 'utf8')).spec;
    for (const name of ['ignorePreflightErrors', 'kubeadm'])
      if (name in kubernetes) document.setIn(['spec', 'kubernetes', name], kubernetes[name]);
    // Backups must not end up among those of a real cluster with the same name.
    document.setIn(['metadata', 'name'], lab);
    writeFileSync(file, String(document));
    document.setIn(['spec', 'lab'], lab);
    document.setIn(['spec', 'ssh'], ssh);
    writeFileSync(labFile, String(document));
  }

  function drill(command: string) {
    // Without a power switch the drill only isolates the host.
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^spec:\n/m, `spec:\n  lab: ${lab}\n`));
    // Its clients can overload a busy computer, and then it injects no fault.
    const rates = ['', '--half-rate'];
    return expectDrill(async () => {
      await healthyStatus(labFile);
      return (await shell(`${command} ${rates.shift()} ${drillFlags.join(' ')}`)).stdout;
    });
  }

  async function type(command: string): Promise<void> {
    const run = async () => {
      const [, changing] = /^\.\/trivet (up|reset)\b/.exec(command) ?? [];
      const { code, stdout, stderr } = await (changing ? underInvariants(lab, [changing], () => shell(`${command} -y`)) : shell(command));
      // 4: only warnings, such as that of the disk, which all hosts of a lab share.
      expect(command.includes(' doctor') ? [0, 4] : [0], `${stdout}\n${stderr}`).toContain(code);
      if (command.startsWith('./trivet init ')) acceptThisComputer();
      if (command === 'kubectl get nodes') expect(stdout.match(/ Ready /g)).toHaveLength(4);
      if (command === './trivet reset') expect(readFileSync(join(home, '.kube', 'config'), 'utf8')).not.toContain('client-key-data');
      return true;
    };
    if (command.includes(' drill run ')) await drill(command);
    // A cluster of five minutes on shared cores may be ill for a moment, and these commands must say so.
    else if (/^(kubectl get|\.\/trivet (status|doctor))\b/.test(command)) await until(command, 45, run, 5000);
    else await run();
  }

  return { shell, type };
}
