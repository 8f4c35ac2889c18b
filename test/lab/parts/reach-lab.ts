/** Hosts that reach their registry only through a proxy, a mirror of the official releases, and the user of a Mac. */

import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { parse, parseDocument } from 'yaml';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { labDown } from '../../../src/lab/lab-down.ts';
import { labNetwork } from '../../../src/lab/lab-plan.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { runTool } from '../../../src/lab/run-tool.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { emit, trivetOk } from '../on-lab.ts';
import { endLabAfterAll, keptLab } from './end-lab.ts';
import { isolatedServers } from './isolated-servers.ts';
import { serveOwnReleases } from './own-releases.ts';
import { standInMac } from './stand-in-mac.ts';

export const proxy = { url: `http://${labNetwork.controller}:3128`, login: { username: 'operator', password: { file: 'password' } } };
export const password = 'only-for-the-lab';

export function reachLab(name: string) {
  const mac = standInMac(name);
  const { directory, clusterFile: labFile, key } = labDirectories(name);
  const file = join(mac.home, 'cluster.yaml');
  const at = (path: string) => join(directory, 'servers', path);
  const closers: (() => unknown)[] = [];

  function set(path: string, value: unknown) {
    const document = parseDocument(readFileSync(file, 'utf8'));
    if (value === undefined) document.deleteIn(['spec', ...path.split('.')]);
    else document.setIn(['spec', ...path.split('.')], value);
    writeFileSync(file, String(document));
  }

  async function prepare() {
    await runTool(['apt-get', 'install', '-y', '--no-install-recommends', 'libarchive-tools', 'tinyproxy-bin']);
    await runTool(['sh', join(packageRoot(), 'launcher/launch.sh'), 'release']);
    await labDown(name, { emit });
    await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, emit });
    mkdirSync(at(''));
    const filled = await serveOwnReleases(at(''));
    await trivetOk('bundle', 'create', '--from', 'source', '--addon', 'metallb,ingress', '--output', at('addons'));
    await trivetOk('bundle', 'push', `${filled.env.TRIVET_REGISTRY}/addons`, at('addons'));
    await filled.close();
    await mac.install(key, filled.kubectl);
    await mac.run('trivet', 'init', '192.0.2.11', '192.0.2.12', '192.0.2.13', '--worker', '192.0.2.21', '--name', name);
    // The hosts share the control groups and the disk of this computer.
    set('kubernetes', parse(readFileSync(labFile, 'utf8')).spec.kubernetes);
    set('ssh', { keyFile: 'key', knownHosts: 'known_hosts' });
    set(
      'registries',
      ['docker.io', 'quay.io'].map((host) => ({ host, mirror: 'http://registry.example:5000/addons' })),
    );
    writeFileSync(at('paths.json'), JSON.stringify({ paths: filled.paths }));
  }

  beforeAll(async () => {
    if (!(await keptLab(name)) || !existsSync(at('paths.json'))) await prepare();
    const [enter, address] = [enterLab(name, []), labNetwork.controller];
    const servers = await isolatedServers({ enter, address }, JSON.parse(readFileSync(at('paths.json'), 'utf8')), at(''));
    Object.assign(mac.variables, servers.env);
    // Only the proxy knows the registry's name.
    writeFileSync(at('hosts'), `${address} registry.example\n`);
    writeFileSync(
      at('proxy.conf'),
      `Listen ${address}\nPort 3128\nTimeout 60\nMaxClients 50\nConnectPort 5000\nBasicAuth operator ${password}\n`,
    );
    const script = `mount --bind ${at('hosts')} /etc/hosts && exec tinyproxy -d -c ${at('proxy.conf')} >> ${at('proxy.log')} 2>&1`;
    const tinyproxy = spawn('setpriv', ['--pdeathsig', 'KILL', ...enter, 'unshare', '--mount', 'sh', '-c', script], { stdio: 'ignore' });
    closers.push(servers.close, () => tinyproxy.kill('SIGKILL'));
  }, 90 * 60_000);
  afterAll(() => {
    for (const close of closers) close();
    if (process.env.TRIVET_KEEP_LAB === undefined) rmSync(mac.home, { recursive: true, force: true });
  });
  endLabAfterAll(name, async () => JSON.stringify(await mac.ask('trivet', 'status')));

  return {
    mac,
    set,
    proxyLog: () => readFileSync(at('proxy.log'), 'utf8'),
    write: (path: string, content: string | Buffer) => writeFileSync(join(mac.home, path), content),
    /** Gives the lab the user's cluster file: only root has the power switches. */
    useInLab() {
      const own = parse(readFileSync(file, 'utf8'));
      writeFileSync(
        labFile,
        JSON.stringify({ ...own, spec: { ...own.spec, lab: name, ssh: parse(readFileSync(labFile, 'utf8')).spec.ssh } }),
      );
    },
  };
}
