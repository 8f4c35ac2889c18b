/** A mirror of official releases on 127.0.0.1, with a folder for each host, as `trivet bundle create --mirror URL` expects it. */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { dirname, join } from 'node:path';

/** Small systems lack curl; tests that download are skipped there. */
export const hasCurl = spawnSync('curl', ['--version']).status === 0;

export interface LocalMirror {
  /** http://127.0.0.1:PORT */
  readonly url: string;
  /** Requests as `PATH` or `PATH bytes=…`. */
  readonly requests: string[];
  readonly close: () => Promise<void>;
}

type Handler = (request: IncomingMessage, response: ServerResponse) => boolean;

/** Serves the files below a directory, with ranges. `before` may answer a request itself, and then returns true. */
export async function serveMirror(
  directory: string,
  before: Handler = () => false,
  on = { address: '127.0.0.1', port: 0 },
): Promise<LocalMirror> {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    const { range } = request.headers;
    requests.push([request.url, ...(range === undefined ? [] : [range])].join(' '));
    if (before(request, response)) return;
    const path = join(directory, new URL(request.url ?? '/', 'http://localhost').pathname);
    const found = statSync(path, { throwIfNoEntry: false });
    const size = found?.isFile() ? found.size : undefined;
    const start = Number(/^bytes=(\d+)-$/.exec(range ?? '')?.[1] ?? 0);
    if (size === undefined) response.writeHead(404).end();
    else if (range !== undefined && start >= size) response.writeHead(416, { 'content-range': `bytes */${size}` }).end();
    else {
      const partial = { 'content-range': `bytes ${start}-${size - 1}/${size}` };
      response.writeHead(range === undefined ? 200 : 206, { 'content-length': size - start, ...(range !== undefined && partial) });
      createReadStream(path, { start }).pipe(response);
    }
  });
  await new Promise<void>((resolve) => server.listen(on.port, on.address, resolve));
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return {
    url: `http://127.0.0.1:${port}`,
    requests,
    close: () => {
      server.closeAllConnections();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

/** Writes a file of the mirror. */
export function place(directory: string, path: string, content: string | Buffer): void {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), content);
}

export function sha256Of(path: string): string {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}
