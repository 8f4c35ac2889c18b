/** Rebuilds one moment from a backup and the changes after it, by writing only the last value of each key. */

import { createWriteStream } from 'node:fs';
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { BackupManifest } from '../components/backup/backup-manifest.ts';
import { backupSuffix } from '../components/backup/backup-paths.ts';
import { chunks } from '../model/chunks.ts';
import { utc } from './moment.ts';
import type { OpenArchive } from './open-archive.ts';
import { changesOf } from './open-archive.ts';
import { bytesField, encode, integerField } from './protobuf.ts';
import { runIn, type Scratch, withScratch } from './scratch-etcd.ts';
import type { KeyChange } from './segment.ts';
import { chainTo } from './timeline.ts';

export type Reached = Pick<KeyChange, 'at' | 'revision'>;

/** `at`: undefined for the newest state. */
export async function withMoment<T>(
  archive: OpenArchive,
  at: number | undefined,
  work: (scratch: Scratch, reached: Reached) => Promise<T>,
): Promise<T> {
  const chain = chainTo(archive.files, at);
  const latest = new Map<string, KeyChange>();
  let reached: Reached = { at: chain.base.at, revision: chain.base.last };
  const read = async (): Promise<void> => {
    for await (const change of changesOf(archive, chain, at)) {
      // A copy, which does not keep its whole segment in memory.
      latest.set(change.key, { ...change, value: change.value && new Uint8Array(change.value) });
      reached = { at: change.at, revision: change.revision };
    }
  };
  const reading = read();
  reading.catch(() => undefined);
  // Rewritten objects get versions that no client has seen with another content.
  const unused = Math.max(Date.now() - 600_000, (archive.files.at(-1)?.last ?? 0) + 1);
  return withScratch(archive, chain.base, unused, async (scratch) => {
    await reading;
    // A Secret is under a key that came after the backup. Without its configuration, a restore keeps that of the hosts.
    const keys = new Set(
      [...latest.values()].flatMap(
        ({ value }) => /^k8s:enc:\w+:\w+:([^:]+):/.exec(Buffer.from(value?.subarray(0, 300) ?? []).toString())?.[1] ?? [],
      ),
    );
    const check = 'for key; do tar -xOf files.tar -- "$(cut -c 2- encryption)" | grep -qwF -- "$key" || : > encryption; done';
    await runIn(scratch.directory, 'sh', '-c', check, 'keys', ...keys);
    for (const some of chunks([...latest.values()], 128)) await scratch.write(some);
    return work(scratch, reached);
  });
}

/** Packs that moment as a backup like any other, and returns its path. */
export function rebuildBackup(archive: OpenArchive, at: number | undefined, name: string): Promise<string> {
  return withMoment(archive, at, async ({ etcd, directory, manifest: { disk: _, ...base } }, reached) => {
    const [data, path] = [join(directory, 'etcd.db'), join(archive.directory, `${name}${backupSuffix}`)];
    async function* snapshot(): AsyncGenerator<Uint8Array> {
      for await (const response of etcd.stream('Maintenance/Snapshot', [encode({})])) yield bytesField(response, 3);
    }
    if (base.alarms) await etcd.call('Maintenance/Defragment', encode({}), 3600);
    await pipeline(snapshot(), createWriteStream(data));
    const manifest: BackupManifest = {
      ...base,
      name,
      at: utc(reached.at),
      reason: 'from the archive',
      revision: reached.revision,
      storedRevision: await etcd.revision(),
      keys: Number(integerField(await etcd.call('KV/Range', encode({ 1: Buffer.from('/'), 2: Buffer.from('0'), 9: 1 }), 600), 4)),
      bytes: (await stat(data)).size,
    };
    await writeFile(join(directory, 'manifest.json'), `${JSON.stringify(manifest)}\n`);
    await runIn(directory, 'sh', '-c', 'umask 077; tar -I "gzip -1" -cf "$0" manifest.json encryption files.tar etcd.db', path);
    return path;
  });
}
