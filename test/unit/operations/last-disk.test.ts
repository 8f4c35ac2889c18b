/** Backups and restores from the last disk, on fake hosts of which only one has returned after a power failure. */

import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { BackupManifest } from '../../../src/components/backup/backup-manifest.ts';
import { recoveredSnapshot } from '../../../src/components/backup/backup-paths.ts';
import { storedBackups } from '../../../src/components/backup/stored-backups.ts';
import { clusterTraces } from '../../../src/components/host/cluster-traces.ts';
import { factReader } from '../../../src/engine/fact-reader.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Connect } from '../../../src/model/connection.ts';
import type { Host } from '../../../src/model/host.ts';
import { backUpNow } from '../../../src/operations/backup.ts';
import { decideRestore } from '../../../src/operations/restore/decide.ts';
import { compareDisks } from '../../../src/operations/restore/late-writes.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { fakeMachine } from '../../fake-host/fake-machine.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';
import { siteOf } from '../../fake-host/site.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-last-disk-'));
  bundle = await fakeBundle(directory);
  vi.stubEnv('XDG_STATE_HOME', directory);
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await rm(directory, { recursive: true });
});

const older = '20261218T165003Z-m1';

/** m1 has a backup of revision 1000, and the disk of `holder` revision 1001. `done`: the verbs of backup.sh, with their hosts. */
async function afterPowerFailure(text: string, off: readonly string[], holder: string) {
  await rm(join(directory, 'trivet'), { recursive: true, force: true });
  const living = await livingCluster(text, bundle);
  for (const name of off) living.powerOff(name);
  const { cluster } = living;
  const { caSha256 = '' } = await living.read()(cluster.hosts[0] ?? expect.unreachable(), clusterTraces);
  const first: BackupManifest = {
    ...{ formatVersion: 1, name: older, cluster: cluster.name, host: 'm1', at: '2026-12-18T16:50:03Z', reason: 'timer' },
    ...{ revision: 1000, keys: 800, bytes: 20_480, caSha256, kubernetesVersion: cluster.kubernetes.version },
  };
  const stored = [first];
  const done: string[] = [];
  const recovered = new Set<string>();
  const disk = { stdout: 'state 1001 801 20480 a 2 1101\n' };
  const answer = ({ name }: Host, argv: readonly string[]) => {
    const [program, , script = '', zero, verb, ...args] = argv;
    if (script === storedBackups.argv[2]) return { stdout: stored.map((one) => `${one.name} 1 ${JSON.stringify(one)}\n`).join('') };
    if (program === 'stat' && argv.at(-1)?.endsWith('/snap/db')) return name === holder ? { stdout: '20480' } : { code: 1 };
    if (zero === 'etcd-members' || zero === 'free-space' || /answers=|trivet-backup\/restored/.test(script)) return {};
    if (script.startsWith(`rm -f ${recoveredSnapshot}`)) return { code: recovered.delete(name) ? 0 : 1 };
    if (zero !== 'backup') return undefined;
    done.push(`${name} ${verb}`);
    if (args.includes('lost-objects')) return { stdout: '1001 1001 "/registry/configmaps/default/last-write"\ncomplete\n' };
    if (verb === 'recover') recovered.add(name);
    if (verb !== 'pack') return disk;
    expect(recovered.delete(name)).toBe(true);
    stored.push({ ...first, name: args[0] ?? '', revision: 1001, disk: JSON.parse(args[2] ?? '') });
    return {};
  };
  const connect: Connect = async (host) => {
    const machine = await living.connect(host);
    if (off.includes(host.name)) return machine;
    return {
      ...machine,
      run: async (argv, options) => {
        const result = answer(host, argv);
        return (result === undefined ? machine : fakeMachine({ answers: [() => result] })).run(argv, options);
      },
      download: async (path, target) => {
        const manifest = stored.find(({ name }) => path.includes(name));
        await mkdir(dirname(target), { recursive: true });
        await writeFile(target, manifest === undefined ? `the snapshot of ${host.name}` : await archive(manifest));
        return '';
      },
      upload: async (source, path) => {
        expect([await readFile(source, 'utf8'), path]).toEqual([`the snapshot of ${holder}`, recoveredSnapshot]);
        recovered.add(host.name);
      },
    };
  };
  return {
    site: siteOf(cluster, connect),
    done,
    recovered,
    disk,
    read: () => factReader({ connect, mode: 'apply', signal: new AbortController().signal }),
  };
}

async function archive(manifest: BackupManifest): Promise<Buffer> {
  const tar = pack();
  tar.entry({ name: 'manifest.json' }, JSON.stringify(manifest));
  tar.entry({ name: 'etcd.db' }, Buffer.alloc(manifest.bytes));
  tar.finalize();
  return gzipSync(await buffer(tar));
}

const stacked = () => afterPowerFailure(clusterFile({ masters: 3, workers: 1 }), ['m2', 'm3'], 'm1');
const wish = { name: undefined, lost: ['m2', 'm3'], discardChanges: false };

test('restore: takes the disk, and saves it only once the operator has agreed', async () => {
  const { site, done } = await stacked();
  const asked = await decideRestore(site, wish);
  expect([asked.outcome.decision.fromDisk, done]).toEqual(['m1', ['m1 inspect']]);
  const { outcome, agreedState } = await decideRestore({ ...site, agreed: true }, wish);
  expect(outcome.restoring.backup).toMatchObject({ manifest: { revision: 1001 }, path: expect.stringContaining(directory) });
  expect(agreedState).toBe(asked.agreedState);
  // After an interruption, that backup is as new as the disk.
  const again = await decideRestore({ ...site, agreed: true }, wish);
  expect([again.outcome.restoring.backup, again.outcome.decision.fromDisk]).toEqual([outcome.restoring.backup, 'm1']);
  expect(done.filter((line) => line !== 'm1 inspect')).toEqual(['m1 recover', 'm1 pack']);
});

test.each([
  ['has accepted writes', { stdout: 'state 1002 802 20480 a 2 1102\n' }],
  ['cannot be checked', { code: 1, stderr: 'No space left on device' }],
])('restore: stops before it replaces data if a disk %s', async (reason, later) => {
  const { site, disk, read } = await stacked();
  const { restoring } = (await decideRestore({ ...site, agreed: true }, wish)).outcome;
  const input = { cluster: site.cluster, host: restoring.members[0] ?? expect.unreachable() };
  const compare = () => compareDisks(restoring, site.emit).plan({ ...input, read: read() });
  expect(await compare()).toEqual([]);
  Object.assign(disk, later);
  await expect(compare()).rejects.toThrow(reason);
});

test('restore: an older backup needs --discard-changes, and what the disk loses is named', async () => {
  const { site } = await stacked();
  await expect(decideRestore(site, { ...wish, name: older })).rejects.toMatchObject({ code: 'RESTORE_REFUSED' });
  const { outcome } = await decideRestore(site, { ...wish, discardChanges: true });
  expect([outcome.restoring.backup.manifest.name, outcome.objects.created]).toEqual([older, ['configmaps default/last-write']]);
});

test('backup now: the disk of an external member is packed on a control-plane node, and leaves no copy', async () => {
  const members = [1, 2, 3].map((n) => `    - { name: e${n}, address: 192.0.2.4${n}, roles: [etcd] }\n`).join('');
  const text = `${clusterFile({ masters: 1, workers: 0 })}${members}  etcd: external\n`;
  const { site, done, recovered } = await afterPowerFailure(text, ['e1', 'e3'], 'e2');
  expect(await backUpNow(site, 'test')).toMatchObject({ host: { name: 'm1' }, manifest: { revision: 1001, disk: { host: 'e2' } } });
  expect(done).toEqual(['e2 inspect', 'e2 recover', 'm1 pack']);
  expect([recovered.size, await readdir(join(directory, 'trivet/backups', site.cluster.name))]).toEqual([0, []]);
});
