/** Reads and writes files in a storage through one rclone, which speaks HTTP/2 on its standard input and output, and ends with them. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { stat, writeFile } from 'node:fs/promises';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Duplex, PassThrough, type Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { runLocal } from '../../local/run-local.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { withPrivateDirectory } from '../guarded-process.ts';
import type { StorageAccess } from './access.ts';

/** All methods throw STORAGE. */
export interface Store {
  readonly url: string;
  readonly list: (folder: string) => Promise<readonly { readonly name: string; readonly size: number }[]>;
  readonly get: (path: string) => Promise<Readable>;
  readonly put: (path: string, bytes: number, content: Chunks) => Promise<void>;
  readonly remove: (path: string) => Promise<void>;
}

export type Chunks = AsyncIterable<Uint8Array> | readonly Uint8Array[];

const silentSeconds = 60;

export function withRclone<T>(program: string, access: StorageAccess, work: (store: Store) => Promise<T>): Promise<T> {
  return withPrivateDirectory(tmpdir(), async (directory) => {
    const { url, path } = access;
    const failure = (reason: string) =>
      new Failure('STORAGE', `the storage ${url} failed: ${reason}`, {
        remedy: 'check its address, credentials and free space, and that it is reachable',
      });
    if (url === path && !(await stat(path).catch(() => undefined))?.isDirectory()) throw failure('there is no such directory');
    const limits = ['--contimeout=5s', '--timeout=30s', '--low-level-retries=1', '--buffer-size=0', '--streaming-upload-cutoff=512k'];
    const flags = [...limits, ...(await configure(program, access, directory))];
    const env = Object.fromEntries(
      Object.entries(process.env).map(([name, value]) => [name, /^(RCLONE|AWS)_/.test(name) ? undefined : value]),
    );
    // Only a list finds the former version of a file.
    const argv = [program, 'serve', 'restic', '--stdio', `--cache-objects=${'version_at' in access.settings}`, ...flags, `storage:${path}`];
    // One real socket for both directions: over two pipes, Node's HTTP/2 hangs or crashes when rclone ends early.
    const child = spawn('sh', ['-c', 'exec "$0" "$@" <&3 >&3', ...argv], { env, stdio: ['ignore', 'ignore', 'pipe', 'pipe'] });
    let log = '';
    const note = (text: unknown) => {
      log = (log + text).slice(-2000);
    };
    child.on('error', note).stderr?.on('data', note);
    const pipe = child.stdio[3];
    if (!(pipe instanceof Duplex)) throw failure('rclone cannot be started');
    const session = connect('http://rclone', { createConnection: () => pipe, settings: { initialWindowSize: 1 << 20 } });
    for (const one of [pipe, session]) one.on('error', () => undefined);
    const send = async (method: string, target: string, bytes = 0, content: Chunks = []): Promise<Readable> => {
      try {
        // Only for an unknown length does rclone send Content-MD5, which a bucket with Object Lock demands.
        const length = access.settings.type === 's3' ? {} : { 'content-length': bytes };
        const headers = { ':method': method, ':path': `/${target}`, accept: 'application/vnd.x.restic.rest.v2', ...length };
        const stream = session.request(headers, { endStream: bytes === 0 }).on('error', () => undefined);
        stream.setTimeout(silentSeconds * 1000, () => stream.destroy(failure(`no answer within ${silentSeconds} s`)));
        // At once: a stream that closes before anyone reads it loses its data.
        const body = new PassThrough();
        pipeline(stream, body).catch(() => undefined);
        if (bytes > 0) pipeline(content, stream).catch(() => undefined);
        const [answer] = await Promise.race([once(stream, 'response'), once(stream, 'close')]);
        if (answer?.[':status'] === 200 || (method === 'DELETE' && answer?.[':status'] === 404)) return body;
        stream.destroy();
        throw new Error(`${method} ${target}: status ${answer?.[':status']}`);
      } catch (error) {
        if (error instanceof Failure) throw error;
        // The reason comes by another pipe.
        await delay(100);
        // The server prints only the Go type of an error in a list.
        const listed = /list failed.*\n$/.test(log) ? await runLocal([program, 'lsf', ...flags, `storage:${path}`], { env }) : undefined;
        throw failure(reasonIn(listed?.stderr || log) || messageOf(error));
      }
    };
    try {
      return await work({
        url,
        list: async (folder) => {
          const found = await json(await send('GET', `${folder}/`));
          return Array.isArray(found) ? found : [];
        },
        get: (target) => send('GET', target),
        put: async (target, bytes, content) => void (await send('POST', target, bytes, content)).resume(),
        remove: async (target) => void (await send('DELETE', target)).resume(),
      });
    } finally {
      session.destroy();
      child.kill('SIGKILL');
    }
  });
}

/** Returns the flags that name the files. */
async function configure(program: string, { settings, trusted }: StorageAccess, directory: string): Promise<readonly string[]> {
  const [config, trust] = [join(directory, 'rclone.conf'), join(directory, 'trusted')];
  const pass = settings.pass && (await runLocal([program, 'obscure', '-'], { stdin: settings.pass })).stdout.trim();
  const lines = Object.entries({ ...settings, ...(pass && { pass }) }).map(([name, value]) => `${name} = ${value}\n`);
  await writeFile(config, `[storage]\n${lines.join('')}`);
  await writeFile(trust, `${trusted}\n`);
  return [
    `--config=${config}`,
    ...(trusted === '' ? [] : [`${settings.type === 's3' ? '--ca-cert' : '--sftp-known-hosts-file'}=${trust}`]),
  ];
}

/** The last message of rclone, without what differs between requests. */
function reasonIn(log: string): string {
  return (log.split(/^\d{4}\/\S+ \S+ /m).at(-1) ?? '')
    .replace(/^.*(rcat error|ListJSON|caused by): (\w+ "https?:\S+": )?|\s+status code:.*/gs, '')
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, 300);
}
