/** A stock etcd on this computer with the data of a backup. It listens on sockets in a private directory. */

import { readFile, rm, symlink } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BackupManifest } from '../components/backup/backup-manifest.ts';
import { parseManifest } from '../components/backup/backup-manifest.ts';
import { runLocal } from '../local/run-local.ts';
import { Failure } from '../model/failure.ts';
import { lastLine } from '../model/text.ts';
import { type EtcdClient, etcdClient } from './etcd-client.ts';
import { withPrivateDirectory, withServer } from './guarded-process.ts';
import { fetchBackup, type OpenArchive } from './open-archive.ts';
import { encode, integerField, repeatedField } from './protobuf.ts';
import type { KeyChange } from './segment.ts';
import type { SealedFile } from './storage/sealed-files.ts';

export interface Scratch {
  readonly etcd: EtcdClient;
  /** Has the socket client:0, and the files of the backup except etcd.db. */
  readonly directory: string;
  readonly manifest: BackupManifest;
  /** In one transaction. */
  readonly write: (changes: readonly Pick<KeyChange, 'key' | 'value' | 'lease'>[]) => Promise<void>;
}

/** `revision`: where etcd continues to count; undefined: after that of the backup, with its history. */
export function withScratch<T>(
  archive: OpenArchive,
  base: SealedFile,
  revision: number | undefined,
  work: (scratch: Scratch) => Promise<T>,
): Promise<T> {
  return withPrivateDirectory(archive.directory, async (directory) => {
    const [server, tool] = [await archive.program('etcd'), await archive.program('etcdutl')];
    const path = await fetchBackup({ ...archive, directory }, base);
    await runIn(directory, 'tar', '-xzof', path, 'manifest.json', 'encryption', 'files.tar', 'etcd.db');
    const manifest = parseManifest(await readFile(join(directory, 'manifest.json'), 'utf8'), base.path);
    if (manifest?.revision !== base.last)
      throw new Failure('ARCHIVE', `${base.path} is not the backup of that name`, { remedy: 'trivet backup list' });
    const bump = revision === undefined ? [] : [`--bump-revision=${revision - base.last}`, '--mark-compacted'];
    await runIn(directory, tool, 'snapshot', 'restore', 'etcd.db', '--data-dir=data', ...bump);
    for (const used of [path, join(directory, 'etcd.db')]) await rm(used);
    const sockets = ['--listen-client-urls=unix://client:0', '--advertise-client-urls=unix://client:0', '--listen-peer-urls=unix://peer:0'];
    const limits = ['--max-txn-ops=10000000', '--max-request-bytes=1000000000', '--quota-backend-bytes=34359738368'];
    const quick = [
      '--heartbeat-interval=10',
      '--election-timeout=100',
      '--unsafe-no-fsync',
      '--enable-grpc-gateway=false',
      '--log-level=error',
    ];
    // The path of a socket has at most 107 bytes.
    return withPrivateDirectory(tmpdir(), async (short) => {
      await symlink(directory, join(short, 'd'));
      const etcd = etcdClient(['http://scratch'], () => ({ createConnection: () => connect(join(short, 'd/client:0')) }));
      const call = (method: string, fields: Parameters<typeof encode>[0]) => etcd.call(method, encode(fields), 600);
      const alarms = () => call('Maintenance/Alarm', {});
      return withServer([server, '--data-dir=data', ...sockets, ...limits, ...quick], directory, alarms, async () => {
        for (const alarm of repeatedField(await alarms(), 2))
          await call('Maintenance/Alarm', { 1: 2, 2: integerField(alarm, 1), 3: integerField(alarm, 2) });
        const leases = new Set(repeatedField(await call('Lease/LeaseLeases', {}), 2).map((one) => integerField(one, 1)));
        // A lease that ends would delete its keys from the past.
        const renew = () =>
          Array.fromAsync(
            etcd.stream(
              'Lease/LeaseKeepAlive',
              [...leases].map((id) => encode({ 1: id })),
            ),
          ).catch(() => undefined);
        const renewing = setInterval(renew, 1000);
        const write: Scratch['write'] = async (changes) => {
          for (const { key, lease } of changes) {
            if (lease === 0n || leases.has(lease)) continue;
            // The stream has no TTLs. These are the apiserver's, for Events and for its own address.
            await call('Lease/LeaseGrant', { 1: key.includes('/events/') ? 3600 : 15, 2: lease });
            leases.add(lease);
          }
          const operations = changes.map(({ key, value, lease }) => {
            const named = { 1: Buffer.from(key, 'latin1') };
            return encode(value === undefined ? { 3: encode(named) } : { 2: encode({ ...named, 2: value, 3: lease }) });
          });
          await call('KV/Txn', { 2: operations });
        };
        return work({ etcd, directory, manifest, write }).finally(() => clearInterval(renewing));
      }).finally(etcd.close);
    });
  });
}

/** Throws ARCHIVE. */
export async function runIn(cwd: string, ...argv: readonly string[]): Promise<void> {
  const { code, stderr } = await runLocal(argv, { cwd });
  if (code !== 0)
    throw new Failure('ARCHIVE', `${argv[0]} failed on this computer: ${lastLine(stderr)}`, {
      remedy: `check the free space: df -h ${cwd}`,
    });
}
