/** Builds a signed release, and installs it on a bare practice host from a web server in the lab's network. About four minutes. */

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hostArchitecture } from '../../src/bundle/bundle-paths.ts';
import { version } from '../../src/cli/version.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { enterLab } from '../../src/lab/run-in-lab.ts';
import { runTool } from '../../src/lab/run-tool.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { emit, outputOf, until } from '../lab/on-lab.ts';

const name = 'release';
const release = join(packageRoot(), 'dist', 'release');
const url = `http://${labNetwork.controller}:8000`;
const on = (command: string) => outputOf(name, 'm1', command);
let keys = '';
let server: ChildProcess | undefined;

beforeAll(async () => {
  keys = await mkdtemp(join(tmpdir(), 'trivet-release-'));
  await runTool(['sh', '-c', 'command -v minisign || apt-get install -y minisign']);
  await runTool(['minisign', '-G', '-W', '-p', join(keys, 'public'), '-s', join(keys, 'secret')]);
  await runTool(['sh', join(packageRoot(), 'launcher', 'launch.sh'), 'release', '--sign', join(keys, 'secret')]);
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 1, workers: 0, etcd: 0, lb: 0 }, packages: ['curl'], emit });
  const serve = ['timeout', '1800', 'python3', '-m', 'http.server', '--bind', labNetwork.controller, '--directory', release, '8000'];
  const [program = '', ...rest] = enterLab(name, serve);
  server = spawn(program, rest, { stdio: 'ignore' });
  await until('the web server answers', 10, async () => (await on(`curl -fsS ${url}/SHA256SUMS`)) !== '');
});

afterAll(async () => {
  server?.kill();
  await labDown(name, { emit });
  await rm(keys, { recursive: true, force: true });
});

test('the signature covers the checksums of all files', async () => {
  await runTool(['sh', '-c', 'cd "$1" && minisign -V -p "$2/public" -m SHA256SUMS && sha256sum -c SHA256SUMS', 'sh', release, keys]);
  const sums = await readFile(join(release, 'SHA256SUMS'), 'utf8');
  for (const end of ['amd64.tar.gz', 'arm64.tar.gz', 'amd64.deb', 'arm64.deb', '.tgz', '.cdx.json', 'install.sh'])
    expect(sums).toContain(`${end}\n`);
});

/** The host has no Node. It is its own only control-plane node, so that the plan needs SSH, the scripts and the versions. */
async function expectWorking(): Promise<void> {
  expect(await on('! command -v node && trivet --version')).toBe(version);
  await on(
    '[ -e .ssh/id_ed25519 ] || { ssh-keygen -q -N "" -t ed25519 -f .ssh/id_ed25519 && cat .ssh/id_ed25519.pub >> .ssh/authorized_keys; }',
  );
  const planned = await on('cd "$(mktemp -d)" && trivet init 192.0.2.11 && { trivet plan 2>&1; true; }');
  expect(planned).toMatch(/m1: .*not installed/);
}

test('install.sh installs a working trivet from the web server, and removes it', async () => {
  await on(`curl -fsSL ${url}/install.sh | sh -s -- --from ${url}`);
  await expectWorking();
  await on(`curl -fsSL ${url}/install.sh | sh -s -- --uninstall`);
  expect(await on('find /usr/local -name "*trivet*" ! -name "trivet-lab-*"')).toBe('');
});

test('the Debian package installs a working trivet, with man pages and completion', async () => {
  await on(`curl -fsSL -o trivet.deb ${url}/trivet_${version}_${hostArchitecture()}.deb && dpkg --install trivet.deb`);
  await expectWorking();
  expect(await on('dpkg --listfiles trivet')).toMatch(/bash-completion\/completions\/trivet.*man1\/trivet-up\.1/s);
});
