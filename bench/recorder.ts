/** Times 500 writes a second to one etcd on this computer: alone, with the recorder, and with a bare watch. Three members would saturate two cores. */

import { randomBytes } from 'node:crypto';
import { readdir, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type EtcdClient, etcdClient } from '../src/archive/etcd-client.ts';
import { withPrivateDirectory, withServer } from '../src/archive/guarded-process.ts';
import { encode } from '../src/archive/protobuf.ts';
import { archiveJob } from '../src/archive/recorder/archive-job.ts';
import { storageAccess } from '../src/archive/storage/access.ts';
import { newKeyText, readBackupKey } from '../src/archive/storage/keys.ts';
import { withRclone } from '../src/archive/storage/rclone.ts';
import { defaultBundlePath } from '../src/bundle/bundle-paths.ts';
import { localProgram } from '../src/bundle/local-program.ts';
import { openBundle } from '../src/bundle/open-bundle.ts';
import { median } from './parts/figures.ts';
import { saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { recorderTable } from './parts/time-machine-result.ts';

const url = 'unix://client:0';
const reach = (directory: string): EtcdClient =>
  etcdClient(['http://etcd'], () => ({ createConnection: () => connect(join(directory, 'client:0')) }));

/** In a process of its own, into the working directory. */
async function record(rclone: string): Promise<never> {
  await writeFile('key', await newKeyText());
  const access = await storageAccess(process.cwd(), undefined);
  const job = archiveJob({
    settings: Object({ host: 'bench' }),
    seal: await readBackupKey('key'),
    of: { cluster: 'bench', ca: '0'.repeat(12) },
    etcd: reach('..'),
    withStore: (work) => withRclone(rclone, access, work),
    report: () => undefined,
    auditAt: undefined,
  });
  for (;;) await job().then(() => delay(200));
}

/** The median of 5 s, after 3 s in which the programs warm up. */
async function writeMs(etcd: EtcdClient): Promise<number> {
  const times: Promise<number>[] = [];
  for (const start = performance.now(); times.length < 4000; ) {
    if (times.length * 2 > performance.now() - start) await delay(2);
    const put = encode({ 1: Buffer.from(`/${times.length % 2000}`), 2: Buffer.from(randomBytes(128).toString('hex').repeat(4)) });
    const began = performance.now();
    times.push(etcd.call('KV/Put', put, 30).then(() => performance.now() - began));
  }
  return median((await Promise.all(times)).slice(1500));
}

if (process.argv[2] === 'record') await record(process.argv[3] ?? '');

await withPrivateDirectory(tmpdir(), async (directory) => {
  const bundle = await openBundle(defaultBundlePath(), { emit: () => undefined });
  const program = async (name: string): Promise<string> => (await localProgram(bundle, name, directory)) ?? name;
  const etcd = reach(directory);
  const server = [
    await program('etcd'),
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    '--listen-peer-urls=unix://peer:0',
  ];
  const watch = [await program('etcdctl'), `--endpoints=${url}`, 'watch', '--prefix', '/'];
  const recorder = [process.execPath, import.meta.filename, 'record', await program('rclone')];
  const recorded = (storage: string): Promise<number> => {
    const files = () => readdir(join(storage, 'recent'));
    return withServer(
      recorder,
      storage,
      () => etcd.call('KV/Put', encode({ 1: Buffer.of(1) })).then(files),
      async () => {
        const ms = await writeMs(etcd);
        const last = await delay(2000).then(etcd.revision);
        if (!(await files()).some((file) => file.includes(`${last}_`))) throw new Error('the recorder has not kept up');
        return ms;
      },
    );
  };
  const rounds: Record<'alone' | 'recorder' | 'watch', number>[] = [];
  await withServer(server, directory, etcd.revision, async () => {
    while (rounds.length < 4) {
      rounds.push({
        alone: await writeMs(etcd),
        recorder: await withPrivateDirectory(directory, recorded),
        watch: await withServer(
          watch,
          directory,
          () => delay(1000),
          () => writeMs(etcd),
        ),
      });
      console.error(rounds.at(-1));
    }
  }).finally(etcd.close);
  const result = { on: await surroundings(), rounds };
  await saveResult('recorder', result);
  console.log(recorderTable(result));
});
