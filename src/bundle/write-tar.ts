/** Writes reproducible tar files: without times, owned by root. */

import { createReadStream } from 'node:fs';
import { lstat } from 'node:fs/promises';
import { type Pack, pack } from 'tar-stream';
import { type Digest, hashStream, readChunk } from './hash-file.ts';

export type TarEntry = { readonly path: string } & (
  | { readonly kind: 'directory'; readonly mode?: number }
  | { readonly kind: 'link'; readonly target: string }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'file'; readonly source: string; readonly mode: number }
);

/** Writes the entries in the given order. Returns the digest of the tar. */
export async function writeTar(path: string, entries: readonly TarEntry[], signal?: AbortSignal): Promise<Digest> {
  const tar = pack();
  const writing = hashStream(tar, path, signal);
  const feeding = feed(tar, entries).catch((error: unknown) => {
    tar.destroy(error instanceof Error ? error : new Error(String(error)));
    throw error;
  });
  // If both failed, the feeder has the cause, except on a full disk.
  const [fed, written] = await Promise.allSettled([feeding, writing]);
  if (signal?.aborted) signal.throwIfAborted();
  if (written.status === 'rejected' && (fed.status === 'fulfilled' || isDiskFull(written.reason))) throw written.reason;
  if (fed.status === 'rejected') throw fed.reason;
  return writing;
}

/** Whether it is the error of the file system for a full disk or an exhausted quota. */
export function isDiskFull(error: unknown): error is Error {
  return error instanceof Error && 'code' in error && (error.code === 'ENOSPC' || error.code === 'EDQUOT');
}

/** Returns the entries of an image layer: directories first, then files and links, each sorted. Adds missing parent directories. */
export function layerEntries(entries: readonly TarEntry[]): readonly TarEntry[] {
  const directories = new Map<string, TarEntry>();
  for (const { path } of entries) {
    const parts = path.split('/');
    for (let length = 1; length < parts.length; length += 1) {
      const parent = parts.slice(0, length).join('/');
      directories.set(parent, { kind: 'directory', path: parent });
    }
  }
  for (const entry of entries) if (entry.kind === 'directory') directories.set(entry.path, entry);
  const others = entries.filter((entry) => entry.kind !== 'directory');
  return [...[...directories.values()].sort(byPath), ...others.sort(byPath)];
}

function byPath(a: TarEntry, b: TarEntry): number {
  return a.path < b.path ? -1 : a.path > b.path ? 1 : 0;
}

async function feed(tar: Pack, entries: readonly TarEntry[]): Promise<void> {
  for (const entry of entries) await add(tar, entry);
  tar.finalize();
}

async function add(tar: Pack, entry: TarEntry): Promise<void> {
  const common = { name: entry.path, mtime: new Date(0), uid: 0, gid: 0, uname: '', gname: '' };
  switch (entry.kind) {
    case 'directory':
      return writeEntry(tar, { ...common, type: 'directory', mode: entry.mode ?? 0o755 });
    case 'link':
      return writeEntry(tar, { ...common, type: 'symlink', linkname: entry.target, mode: 0o777 });
    case 'text':
      return writeEntry(tar, { ...common, type: 'file', mode: 0o644 }, entry.text);
    case 'file': {
      const { size } = await lstat(entry.source);
      return new Promise((resolve, reject) => {
        const sink = tar.entry({ ...common, type: 'file', mode: entry.mode, size }, (error) => (error ? reject(error) : resolve()));
        createReadStream(entry.source, { highWaterMark: readChunk }).once('error', reject).pipe(sink);
      });
    }
  }
}

function writeEntry(tar: Pack, header: Parameters<Pack['entry']>[0], text = ''): Promise<void> {
  return new Promise((resolve, reject) => {
    tar.entry(header, text, (error) => (error ? reject(error) : resolve()));
  });
}
