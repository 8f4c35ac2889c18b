/** One minor on stripped hosts, with bundles from a mirror whose programs answer only to their own names, by an operator who is not root. */

import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { partsDirectory } from '../../../src/bundle/bundle-paths.ts';
import { careExecutable } from '../../../src/bundle/care-executable.ts';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { labDown } from '../../../src/lab/lab-down.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { runTool } from '../../../src/lab/run-tool.ts';
import { versionsToBuild } from '../../../src/versions/versions.ts';
import { emit, outputOf } from '../../lab/on-lab.ts';
import { endLabAfterAll } from '../../lab/parts/end-lab.ts';
import { largeScratch, serveOwnReleases } from '../../lab/parts/own-releases.ts';
import { kubectl } from './upgrade-lab.ts';

const name = 'official';
const [older, newer] = [versionsToBuild('1.36'), versionsToBuild('1.37')];
const scratch = largeScratch();
const home = join(scratch, 'home');
const bundles: string[] = [];

/** The home is mounted at /mnt, as that of root is closed to others. */
const asOperator = (args: readonly string[]) => [
  ...['unshare', '--mount', 'sh', '-ec', 'chown -R nobody "$0"; mount --bind "$0" /mnt; cd /mnt; exec "$@"', home],
  ...['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups', './trivet', ...args],
];
const options = {
  env: { HOME: '/mnt', XDG_CACHE_HOME: undefined, XDG_STATE_HOME: undefined, XDG_RUNTIME_DIR: undefined },
  onLine: (line: string) => void process.stderr.write(`${line}\n`),
};
const trivet = (...args: readonly string[]) => runTool(enterLab(name, asOperator(args)), options);

beforeAll(async () => {
  const parts = join(home, '.cache/trivet/build');
  mkdirSync(parts, { recursive: true });
  copyFileSync((await careExecutable()).path, join(home, 'trivet'));
  for (const { kubernetes } of [older, newer]) {
    const servers = await serveOwnReleases(scratch, kubernetes);
    // They only save time.
    const cached = readdirSync(partsDirectory()).filter((part) => /^(packages|tools|hello)-/.test(part));
    await runTool(['cp', '-a', ...cached.map((part) => join(partsDirectory(), part)), parts]);
    const create = ['bundle', 'create', '--from', 'release', '--kubernetes', kubernetes, ...servers.flags];
    bundles.push((await runTool(asOperator(create), options).finally(servers.close)).trim());
  }
}, 90 * 60_000);

afterAll(() => rmSync(scratch, { recursive: true }));
endLabAfterAll(name, () => trivet('status').catch(String));

test.each([
  ['stacked', 'm1'],
  ['external', 'e1'],
])('with %s etcd', async (topology, member) => {
  await labDown(name, { emit });
  const shape = { masters: 1, workers: 0, etcd: topology === 'external' ? 1 : 0, lb: 0 };
  const { clusterFile } = await labUp({ name, shape, release: 'stripped', vip: true, emit });
  copyFileSync(labDirectories(name).key, join(home, 'key'));
  const document = parseDocument(readFileSync(clusterFile, 'utf8'));
  document.deleteIn(['spec', 'lab']);
  document.setIn(['spec', 'kubernetes', 'version'], older.kubernetes);
  const keys = { bundle: bundles[0], etcd: { topology }, ssh: { keyFile: '/mnt/key', knownHosts: `/mnt/known-${topology}` } };
  for (const [key, value] of Object.entries(keys)) document.setIn(['spec', key], value);
  writeFileSync(join(home, 'cluster.yaml'), document.toString());
  await trivet('up', '-y');
  const uid = await outputOf(name, 'm1', `${kubectl} create configmap kept -o jsonpath={.metadata.uid}`);

  await trivet('upgrade', '-y');
  expect(await outputOf(name, 'm1', `${kubectl} get configmap kept -o jsonpath={.metadata.uid}`)).toBe(uid);
  const versions = await outputOf(name, 'm1', `${kubectl} version; ${kubectl} get nodes; kubeadm version -o short`);
  expect(versions.match(/\bv1\.\d+\.\d+/g)).toEqual(new Array(4).fill(newer.kubernetes));
  expect(await outputOf(name, member, '/proc/$(pgrep -x etcd)/exe --version')).toContain(`etcd Version: ${newer.etcd}\n`);
  await trivet('backup', 'now');
  await trivet('backup', 'verify');
  await trivet('plan', '--exit-code');
});
