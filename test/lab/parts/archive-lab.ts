/** MinIO in the network of a lab, clients of its etcd, and a check of the archive against that etcd. */

import { type ChildProcess, spawn } from 'node:child_process';
import { hash, randomBytes, randomInt } from 'node:crypto';
import { chmodSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:http2';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from 'node:tls';
import { afterAll, expect } from 'vitest';
import { type EtcdClient, etcdClient } from '../../../src/archive/etcd-client.ts';
import { changesOf, type OpenArchive } from '../../../src/archive/open-archive.ts';
import { bytesField, encode, integerField, repeatedField } from '../../../src/archive/protobuf.ts';
import { withMoment } from '../../../src/archive/rebuild.ts';
import { withScratch } from '../../../src/archive/scratch-etcd.ts';
import type { KeyChange } from '../../../src/archive/segment.ts';
import { storageAccess } from '../../../src/archive/storage/access.ts';
import { readBackupKey } from '../../../src/archive/storage/keys.ts';
import { withRclone } from '../../../src/archive/storage/rclone.ts';
import { allFolders, listSealed } from '../../../src/archive/storage/sealed-files.ts';
import { periodsOf, wholeBackups } from '../../../src/archive/timeline.ts';
import { localProgram } from '../../../src/bundle/local-program.ts';
import { openBundle } from '../../../src/bundle/open-bundle.ts';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { quote } from '../../../src/model/quote.ts';
import { outputOf, testBundle } from '../on-lab.ts';
import { addonLab } from './addon-lab.ts';

export const storageUrl = 's3://copies/of the lab?endpoint=http://192.0.2.1:9000';

export function archiveLab(name: string) {
  const { write } = addonLab(name);
  const { directory } = labDirectories(name);
  const bucket = join(directory, 'minio/copies');
  const children: ChildProcess[] = [];
  const start = (argv: string[], env = {}) => {
    const [program = '', ...rest] = enterLab(name, argv);
    const child = spawn(program, rest, { env: { ...process.env, ...env }, stdio: 'ignore' });
    children.push(child);
    return child;
  };
  afterAll(() => {
    for (const child of children) child.kill('SIGKILL');
  });
  return {
    startMinio() {
      mkdirSync(bucket, { recursive: true });
      write('storage.env', 'AWS_ACCESS_KEY_ID=trivet\nAWS_SECRET_ACCESS_KEY=only/for+the-lab\n');
      const env = { MINIO_ROOT_USER: 'trivet', MINIO_ROOT_PASSWORD: 'only/for+the-lab', MINIO_BROWSER: 'off', MINIO_UPDATE: 'off' };
      return start(['minio', 'server', '--certs-dir', join(directory, 'certs'), join(bucket, '..')], env);
    },
    /** MinIO has a directory for each object. */
    storedRevision: () =>
      Math.max(0, ...readdirSync(join(bucket, 'of the lab/recent')).map((file) => Number(/_\d+-(\d+)_/.exec(file)?.[1] ?? 0))),
    async reachEtcd() {
      const [ca, cert, key] = await Promise.all(
        ['ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'].map((file) =>
          outputOf(name, 'm1', `cat /etc/kubernetes/pki/etcd/${file}`),
        ),
      );
      const addresses = ['192.0.2.11', '192.0.2.12', '192.0.2.13'];
      for (const address of addresses) rmSync(join(directory, address), { force: true });
      const forward = `for (const host of process.argv.slice(2)) net.createServer((one) => stream.pipeline(one, net.connect(2379, host).setNoDelay(), one, () => {})).listen(process.argv[1] + '/' + host)`;
      start([process.execPath, '-e', forward, directory, ...addresses]);
      await delay(2000);
      const createConnection = ({ hostname }: URL) =>
        connect({ path: join(directory, hostname), servername: 'localhost', ALPNProtocols: ['h2'], ca, cert, key });
      return etcdClient(
        addresses.map((address) => `https://${address}`),
        () => ({ createConnection }),
      );
    },
    /** Returns the URL, in the lab, of an etcd that answers everything but watches. */
    etcdWithoutWatch(etcd: EtcdClient) {
      const path = join(directory, `silent-${Date.now()}`);
      const server = createServer(async (request, response) => {
        const method = request.url.replace('/etcdserverpb.', '');
        const forward = async () => etcd.call(method, (await buffer(request)).subarray(5));
        const body = method === 'Watch/Watch' ? undefined : await forward().catch(() => undefined);
        if (body) response.setHeader('grpc-status', '0');
        if (body) response.end(Buffer.concat([Buffer.of(0, 0, 0, 0, body.length), body]));
      });
      server.listen(path).unref();
      start([
        process.execPath,
        '-e',
        'net.createServer((one) => stream.pipeline(one, net.connect(process.argv[1]), one, () => {})).listen(2379)',
        path,
      ]);
      return 'http://192.0.2.1:2379';
    },
    async withArchive(work: (archive: OpenArchive) => Promise<void>) {
      const bundle = await openBundle(await testBundle(), { emit: () => undefined });
      const program = async (wanted: string) => (await localProgram(bundle, wanted, join(directory, 'bin'))) ?? '';
      const rclone = write('rclone', `#!/bin/sh\nexec ${quote(enterLab(name, [await program('rclone')]))} "$@"\n`);
      chmodSync(rclone, 0o755);
      await withRclone(rclone, await storageAccess(storageUrl, join(directory, 'storage.env')), async (store) =>
        work({
          store,
          directory,
          program,
          files: await listSealed(store, allFolders, {}),
          key: () => readBackupKey(join(directory, 'backup.key')),
        }),
      );
    },
  };
}

/** Values of 1 kB at a fixed rate. `mixed`: also transactions, deleted ranges, and leases that expire. */
export function startWriter(etcd: EtcdClient, perSecond: number, mixed = false, keys = 2000) {
  const acknowledged: { key: string; revision: number; at: number; ms: number }[] = [];
  const prefix = keys === 2000 ? '/writer' : `/writer/${Date.now()}`;
  const send = async (count: number) => {
    const [key, began] = [`${prefix}/${count % keys}`, performance.now()];
    const lease = mixed && count % 50 === 0 ? integerField(await etcd.call('Lease/LeaseGrant', encode({ 1: 10 })), 2) : 0;
    const put = (path: string) =>
      encode({ 2: encode({ 1: Buffer.from(path), 2: Buffer.from(randomBytes(128).toString('hex').repeat(4)), 3: lease }) });
    const more =
      count % 17 === 0 ? encode({ 3: encode({ 1: Buffer.from('/brief/'), 2: Buffer.from('/brief0') }) }) : put(`/brief/${count}`);
    const answer = await etcd.call('KV/Txn', encode({ 2: [put(key), ...(mixed ? [more] : [])] }), 2);
    acknowledged.push({ key, revision: Number(integerField(bytesField(answer, 1), 3)), at: Date.now(), ms: performance.now() - began });
  };
  const start = performance.now();
  let sent = 0;
  const timer = setInterval(() => {
    while (sent < ((performance.now() - start) * perSecond) / 1000) send(sent++).catch(() => undefined);
  }, 1000 / perSecond).unref();
  return { acknowledged, stop: () => clearInterval(timer) };
}

export async function hashAt(etcd: EtcdClient, revision: number) {
  const answer = await etcd.call('Maintenance/HashKV', encode({ 1: revision }), 5);
  return { revision, hash: integerField(answer, 2), compacted: Number(integerField(answer, 3)) };
}
export type Hash = Awaited<ReturnType<typeof hashAt>>;

export async function contentOf(etcd: EtcdClient, prefix = '/') {
  const pairs = repeatedField(await etcd.call('KV/Range', encode({ 1: Buffer.from(prefix), 2: Buffer.from(`${prefix}~`) }), 60), 2);
  return new Map(
    pairs.map((pair) => [Buffer.from(bytesField(pair, 1)).toString(), `${hash('sha1', bytesField(pair, 5))} ${integerField(pair, 6)}`]),
  );
}

/**
 * Replays one transaction for each revision onto the last backup before the hashes, and compares them. At a random one, it also compares
 * every key with what the product rebuilds for that time, from a later backup and only the last values.
 */
export async function expectHashes(archive: OpenArchive, hashes: readonly Hash[]): Promise<void> {
  const left = [...hashes];
  const base = wholeBackups(archive.files).findLast(({ last }) => last < (left[0]?.revision ?? 0));
  const period = periodsOf(archive.files).findLast((one) => one.base.last <= (base?.last ?? 0));
  if (base === undefined || period === undefined) throw new Error('no backup precedes the hashes');
  let compareAt = hashes[randomInt(hashes.length >> 1, hashes.length - 1)]?.revision ?? 0;
  await withScratch(archive, base, undefined, async ({ etcd, write }) => {
    let pending: KeyChange[] = [];
    for await (const change of changesOf(archive, { ...period, base })) {
      const [last] = pending;
      if (last !== undefined && last.revision !== change.revision) {
        await write(pending);
        pending = [];
        if (left[0]?.revision === last.revision) {
          if (left[0].compacted > 0) await etcd.call('KV/Compact', encode({ 1: left[0].compacted, 2: 1 }), 60).catch(() => undefined);
          expect(await hashAt(etcd, last.revision)).toEqual(left.shift());
        }
        if (last.revision >= compareAt && change.at > last.at) {
          expect(await withMoment(archive, last.at, (other) => contentOf(other.etcd))).toEqual(await contentOf(etcd));
          compareAt = Number.POSITIVE_INFINITY;
        }
        if (left.length === 0 && compareAt > last.revision) return;
      }
      pending.push(change);
    }
  });
  expect([left, compareAt]).toEqual([[], Number.POSITIVE_INFINITY]);
}
