/** Computes SHA-256 digests. Files are streamed, because those of a bundle can be larger than the memory. */

import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';

/** Size of reads; large enough that hashing is the bottleneck. */
export const readChunk = 1024 * 1024;

export interface Digest {
  /** Lower-case hexadecimal. */
  readonly sha256: string;
  readonly bytes: number;
}

/** Throws the error of the file system if the file cannot be read. */
export async function hashFile(path: string, signal?: AbortSignal): Promise<Digest> {
  return hashStream(createReadStream(path, { highWaterMark: readChunk, ...(signal && { signal }) }));
}

/** Reads a stream to its end. `to`: a file that it is written to meanwhile. */
export async function hashStream(stream: AsyncIterable<unknown>, to?: string, signal?: AbortSignal): Promise<Digest> {
  const hash = createHash('sha256');
  let bytes = 0;
  const counted = async function* () {
    for await (const chunk of bytesOf(stream)) {
      hash.update(chunk);
      bytes += chunk.length;
      yield chunk;
    }
  };
  if (to === undefined) for await (const _ of counted());
  else await pipeline(counted, createWriteStream(to, { highWaterMark: readChunk }), { ...(signal && { signal }) });
  return { sha256: hash.digest('hex'), bytes };
}

/** Yields the buffers of a stream with untyped chunks, such as those of tar-stream. */
export async function* bytesOf(stream: AsyncIterable<unknown>): AsyncGenerator<Buffer> {
  for await (const chunk of stream) if (Buffer.isBuffer(chunk)) yield chunk;
}

/** Returns the digest of a string or buffer in hexadecimal. */
export function sha256(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}
