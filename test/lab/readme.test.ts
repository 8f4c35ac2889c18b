/**
 * Runs the commands of the README in their order, on practice hosts. The matrix adds the examples of the help and trivet care.
 * `npm test` takes one control-plane node, which halves the time, and adds the changing commands that need no more.
 */

import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse, parseDocument, stringify } from 'yaml';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import type { Lab } from '../../src/lab/lab-file.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { runInLab } from '../../src/lab/run-in-lab.ts';
import { cacheDirectory, stateDirectory } from '../../src/local/directories.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import type { RunResult } from '../../src/model/connection.ts';
import { onReadmeCluster } from '../parts/help-examples.ts';
import { readmeCommands } from '../parts/readme-commands.ts';
import { emit, expectNothingToChange, healthyStatus, quick, testBundle, until, vipHolders } from './on-lab.ts';
import { addonLab } from './parts/addon-lab.ts';
import { anySizeSuite } from './parts/any-size-suite.ts';
import { foundByDiscovery } from './parts/care-discovery.ts';
import { careAsStaticPod } from './parts/care-static-pod.ts';
import { certsSuite } from './parts/certs-suite.ts';
import { endLabAfterAll } from './parts/end-lab.ts';
import { drillFlags, expectDrill } from './parts/expect-drill.ts';
import { fill, harmingNothing } from './parts/in-use.ts';
import { killInPhase } from './parts/kill-often.ts';
import { expectOldNftToRead } from './parts/old-nft.ts';
import { stopSuite } from './parts/routine-suite.ts';
import { olderPatch, patchUpgradeSuite, twoPatches } from './parts/two-patches.ts';
import { underClients } from './parts/under-clients.ts';

const lab = 'readmetest';
const masters = quick ? 1 : 3;
const home = mkdtempSync(join(tmpdir(), 'trivet-readme-'));
const file = join(home, 'cluster.yaml');
const labFile = labDirectories(lab).clusterFile;
let hosts: Lab;
let upgradable = '';

beforeAll(async () => {
  const bundle = await testBundle();
  if (quick) upgradable = await twoPatches();
  await labDown(lab, { emit });
  hosts = (await labUp({ name: lab, shape: { masters, workers: 1, etcd: 0, lb: 0 }, bundle, emit })).lab;
  // Builds its images while no cluster needs the cores.
  if (quick) await addonLab(lab).bundle('--addon', 'monitoring');
  // Simulates a new user's computer: an SSH key, kubectl, and a working directory.
  mkdirSync(join(home, '.ssh'), { mode: 0o700 });
  copyFileSync(labDirectories(lab).key, join(home, '.ssh', 'id_ed25519'));
  mkdirSync(join(home, 'bin'));
  symlinkSync(join(bundle, 'binaries', 'kube'), join(home, 'bin', 'kubectl'));
  for (const link of ['trivet', 'bin/trivet']) symlinkSync(join(packageRoot(), 'trivet'), join(home, link));
  // OpenSSH uses the home directory in /etc/passwd, not $HOME.
  writeFileSync(join(home, 'run'), `mkdir -p "$1" && mount --bind ${home}/.ssh "$1" && exec sh -c "$2"\n`);
});

afterAll(() => rmSync(home, { recursive: true, force: true }));
// Runs before the hook above.
endLabAfterAll(lab, async () => {
  const { stdout, stderr } = await asNewUser('timeout 90 ./trivet status');
  return stdout + stderr;
});

/** Without npm: `npm test` runs this file, and the demo's drill is tested separately. */
const commands = readmeCommands(readFileSync(join(packageRoot(), 'README.md'), 'utf8')).filter((command) => !command.startsWith('npm '));

test('the README covers creation, use and reset of a cluster', () => {
  expect(commands.map((command) => command.split(' ').slice(0, 2).join(' '))).toEqual(
    expect.arrayContaining(['./trivet init', './trivet up', 'kubectl get', './trivet reset']),
  );
});

/** The README's cluster has the default scheme, local-care. */
function testCare(): void {
  test('trivet care discovers apiservers that are not in its configuration', async () => {
    const { backends } = await foundByDiscovery(lab);
    const found = backends.map(({ address, source }) => `${address} ${source}`).toSorted();
    expect(found).toEqual(['192.0.2.11:6443 static', '192.0.2.12:6443 discovered', '192.0.2.13:6443 discovered']);
  });

  test('trivet care works as a static pod', async () => {
    const all = ['UP', 'UP', 'UP'];
    const found = { inPods: true, atStart: all, isolated: ['UP', 'DOWN', 'UP'], recovered: all, restarted: true };
    expect(await careAsStaticPod(lab)).toEqual(found);
  });
}

/** What an example takes for granted. */
const preparations: readonly (readonly [RegExp, string])[] = [
  [/ adopt /, 'cd "$(mktemp -d -p .)"'],
  [/production\.yaml/, 'cp cluster.yaml production.yaml'],
  [/backup\.tar/, 'cp "$(ls state/trivet/backups/*/* | tail -n 1)" backup.tar.gz'],
];

function testExample(example: string): void {
  const prepare = preparations.flatMap(([pattern, command]) => (pattern.test(example) ? [command] : []));
  // Apart from the backups of earlier runs.
  const script = ['export XDG_STATE_HOME="$HOME/state"', ...prepare, example === 'trivet certs renew' ? `${example} -y` : example];
  const run = async () => {
    const { code, stdout, stderr } = await asNewUser(script.join(' && '));
    // As the real restore would be: the cluster works, and has changed since its backup.
    if (example === 'trivet restore --dry-run' && code !== 0) expect(stderr).toMatch(/RESTORE_REFUSED.*would lose/);
    else expect(code, `${stdout}\n${stderr}`).toBe(0);
    return true;
  };
  test(`--help: ${example}`, async () => {
    // The cluster may be ill for a moment: what only reads waits for it, and what changes something runs once.
    if (!/ (up|renew|now|verify)\b(?!.*--dry-run)/.test(example)) return void (await until(example, 30, run, 5000));
    await runCommand('./trivet status');
    await run();
  });
}

/** The suites use the lab's cluster file, which becomes the user's with the way into the lab. */
function testChanges(): void {
  const step = (what: string, work: () => Promise<void>) => test(what, async () => void (await harmingNothing(lab, work)));
  const read = (path: string) => parse(readFileSync(path, 'utf8'));
  const withSpec = (more: object) => stringify({ ...read(file), spec: { ...read(file).spec, ...more } });
  describe('in use', () => {
    beforeAll(async () => {
      writeFileSync(labFile, withSpec({ lab, ssh: read(labFile).spec.ssh }));
      await fill(lab);
      return () => writeFileSync(file, withSpec({ ...read(labFile).spec, lab: undefined, ssh: read(file).spec.ssh }));
    });
    test('the nft of Debian 11 and 12 reads the rules of trivet care', () => expectOldNftToRead(lab, ['w1']));
    anySizeSuite(lab, step);
    stopSuite(lab, step);
    underClients(lab, () => {
      patchUpgradeSuite(lab, step);
      step('endpoint move is killed and rolled back; then it changes the scheme, and the old endpoint is retired', moveToVip);
      certsSuite({ step, cluster: () => ({ lab: hosts, file: labFile }), quick });
    });
  });
}

/** test/matrix/endpoint-move.test.ts has the long version. */
async function moveToVip(): Promise<void> {
  const { run } = addonLab(lab);
  const move = ['endpoint', 'move', '--to', 'vip-on-masters', '--vip', labNetwork.vip];
  await killInPhase(lab, [...move, '-f', labFile], 'endpoint', () => 0);
  await run('endpoint', 'rollback', '--unused-for', '5');
  expect(await healthyStatus(labFile)).toMatchObject({ scheme: 'local-care/nft' });
  expect(await vipHolders(lab, ['m1'])).toEqual([]);
  await run(...move, '--keep-old');
  await run('endpoint', 'retire', '--unused-for', '5');
  expect(await healthyStatus(labFile)).toMatchObject({ scheme: 'vip-on-masters/none' });
  expect(await vipHolders(lab, ['m1'])).toEqual(['m1']);
  await expectNothingToChange(labFile);
}

for (const command of commands) {
  if (command === './trivet reset' && quick) testChanges();
  if (command === './trivet reset' && !quick) {
    for (const example of onReadmeCluster) testExample(example);
    testCare();
  }
  // It needs a spare: life.test.ts has it.
  if (quick && command.includes(' drill run ')) continue;
  const typed = quick ? command.replace(/ 192\.0\.2\.1[23]/g, '') : command;
  test(typed, () => runCommand(typed));
}

async function runCommand(command: string): Promise<void> {
  if (command.includes(' drill run ')) return runDrill(command);
  const run = async () => {
    const result = await asNewUser(/^\.\/trivet (up|reset)\b/.test(command) ? `${command} -y` : command);
    if (command.startsWith('./trivet init ')) acceptThisComputer();
    // 4: only warnings, such as that of the disk, which all hosts of a lab share.
    const good = command.includes(' doctor') ? [0, 4] : [0];
    expect(good, `${result.stdout}\n${result.stderr}`).toContain(result.code);
    if (command === 'kubectl get nodes') expect(result.stdout.match(/ Ready /g)).toHaveLength(masters + 1);
    if (command === './trivet reset') expect(readFileSync(join(home, '.kube', 'config'), 'utf8')).not.toContain('client-key-data');
    return true;
  };
  // A cluster of five minutes on shared cores may be ill for a moment, and these commands must say so.
  if (/^(kubectl get|\.\/trivet (status|doctor))\b/.test(command)) await until(command, 45, run, 5000);
  else await run();
}

async function runDrill(command: string): Promise<void> {
  // Without a power switch the drill isolates the host, whose programs then reconnect in a busy loop: too much for shared cores.
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^spec:\n/m, `spec:\n  lab: ${lab}\n`));
  await expectDrill(async () => (await asNewUser(`${command} --hold 10 ${drillFlags.join(' ')}`)).stdout);
}

/** The hosts of a lab share the control groups and the disk of this computer. The lab's own file has the settings that these need. */
function acceptThisComputer(): void {
  const document = parseDocument(readFileSync(file, 'utf8'));
  const { kubernetes } = parse(readFileSync(labFile, 'utf8')).spec;
  for (const key of ['ignorePreflightErrors', 'kubeadm']) {
    if (key in kubernetes) document.setIn(['spec', 'kubernetes', key], kubernetes[key]);
  }
  if (quick) {
    document.setIn(['spec', 'kubernetes', 'version'], olderPatch);
    document.setIn(['spec', 'bundle'], upgradable);
  }
  // Backups must not end up among those of a real cluster with the same name.
  document.setIn(['metadata', 'name'], lab);
  writeFileSync(file, String(document));
}

function asNewUser(command: string): Promise<RunResult> {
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
