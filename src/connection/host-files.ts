/** Reads, writes, uploads and downloads files of a host. */

import { access, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Writable } from 'node:stream';
import pLimit from 'p-limit';
import type { Connection, RunResult } from '../model/connection.ts';
import { namesFullDisk } from '../model/disk-full.ts';
import { Failure } from '../model/failure.ts';
import { fileProblem } from '../model/file-problem.ts';
import type { Host } from '../model/host.ts';
import { reveal } from '../model/secret.ts';
import { downloadFile } from './download-file.ts';
import { alreadyThereScript, differentStatus, missingStatus, readScript, receiveScript, writeScript } from './file-scripts.ts';
import type { RemoteCommand } from './remote-command.ts';

type Execute = (command: RemoteCommand) => Promise<RunResult>;

const smallFileSeconds = 120;

/** More parallel transfers would only share the operator's bandwidth. */
const transfers = pLimit(4);

export function hostFiles(host: Host, execute: Execute): Pick<Connection, 'write' | 'read' | 'upload' | 'download'> {
  return {
    write: async (path, content, mode) => {
      const input = reveal(content);
      const result = await execute({
        script: writeScript(path, Buffer.byteLength(input), mode),
        what: `writing ${path}`,
        timeoutSeconds: smallFileSeconds,
        input,
      });
      if (result.code === differentStatus) {
        throw new Failure('CONNECTION_LOST', `the transfer of ${path} to ${host.name} is incomplete; the old file is unchanged`, {
          host: host.name,
        });
      }
      if (result.code !== 0) throw fileFailure(host, `write ${path}`, path, result);
    },
    read: async (path) => {
      const result = await execute({ script: readScript(path), what: `reading ${path}`, timeoutSeconds: smallFileSeconds });
      if (result.code === 0) return result.stdout;
      if (result.code === missingStatus) return undefined;
      throw fileFailure(host, `read ${path}`, path, result);
    },
    upload: async (source, path, { sha256, signal, temporary, ...mode }) => {
      await access(source).catch((cause: unknown) => {
        throw new Failure('BUNDLE', `on this computer, ${source} ${fileProblem(cause)}`, { cause, remedy: `ls -l ${source}` });
      });
      const common = { timeoutSeconds: undefined, signal };
      const there = await execute({ ...common, script: alreadyThereScript(path, sha256, mode), what: `checking ${path}` });
      if (there.code === 0) return;
      const send = () =>
        execute({
          ...common,
          script: receiveScript(path, sha256, mode, { temporary }),
          what: `uploading ${path}`,
          // A local read error ends the input early; the SHA-256 detects it.
          feed: (stdin) => void feedFile(source, stdin).catch(() => stdin.destroy()),
        });
      const result = await transfers(send);
      if (result.code === differentStatus) {
        throw new Failure(
          'BUNDLE',
          `${source} does not have the SHA-256 ${sha256} after the upload to ${host.name}; no file was replaced`,
          {
            host: host.name,
            remedy: `Compare: sha256sum ${source}`,
          },
        );
      }
      if (result.code !== 0) throw fileFailure(host, `upload ${path}`, path, result);
    },
    download: (path, target, options = {}) => transfers(() => downloadFile({ host, execute, path, target, ...options })),
  };
}

function fileFailure(host: Host, what: string, path: string, { code, stderr }: RunResult): Failure {
  const output = stderr.trim();
  if (namesFullDisk(output)) {
    return new Failure('DISK_FULL', `cannot ${what} on ${host.name}: the disk is full; the old file is unchanged`, {
      host: host.name,
      remedy: `On ${host.name}: df -h ${dirname(path)}; df -i ${dirname(path)}`,
      findings: output.split('\n'),
    });
  }
  return new Failure('STEP_FAILED', `cannot ${what} on ${host.name}: ${output || `exit ${code}`}`, {
    host: host.name,
    remedy: `On ${host.name}: ls -ld ${dirname(path)} ${path}`,
  });
}

/** Reuses one buffer for the whole file: a stream allocates one per read, and hundreds wait for garbage collection. */
async function feedFile(source: string, stdin: Writable): Promise<void> {
  const file = await open(source);
  try {
    const buffer = Buffer.allocUnsafe(1 << 17);
    for (;;) {
      const { bytesRead } = await file.read(buffer, 0, buffer.length);
      if (bytesRead === 0) break;
      await new Promise<void>((resolve, reject) =>
        stdin.write(buffer.subarray(0, bytesRead), (error) => (error ? reject(error) : resolve())),
      );
    }
    stdin.end();
  } finally {
    await file.close();
  }
}
