/** Downloads files with curl: continues partial ones, uses the proxies in the environment, and verifies checksums. */

import { access, constants, mkdir, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { runLocal } from '../../local/run-local.ts';
import type { RunResult } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import type { Secret } from '../../model/secret.ts';
import { type BuildContext, freeSpace } from '../build-context.ts';
import { hashFile } from '../hash-file.ts';

export interface Download {
  readonly url: string;
  readonly sha256: string;
  /** Partial files remain here. With the SHA-256 in the path, another server can complete them. */
  readonly path: string;
  /** One in each line. */
  readonly headers?: Secret;
  /** Pause before the second attempt; doubles each time. Default: 1000. */
  readonly pauseMs?: number;
  /** Default: for a release that `trivet bundle create` downloads. */
  readonly advice?: DownloadAdvice;
}

/** The code of a failed download, and what to do about each cause. */
export interface DownloadAdvice {
  readonly code: 'BUNDLE' | 'BUNDLE_BUILD';
  readonly missing: string;
  /** Any other error status. */
  readonly refused: string;
  readonly unreachable: string;
  readonly wrongChecksum: string;
}

const forReleases: DownloadAdvice = {
  code: 'BUNDLE_BUILD',
  missing: 'the server does not have this version: use another --kubernetes or --mirror, or compile it: --from source',
  refused: 'the server or a proxy refuses the download: put credentials into ~/.netrc, or use another --mirror',
  unreachable:
    'check the network and HTTPS_PROXY, use a mirror (--mirror daocloud), or compile Kubernetes (--from source); the next run continues',
  wrongChecksum: 'a proxy or mirror may have returned another file: open the address in a browser, or use another --mirror',
};

/** Gives up after 30 s without data. Credentials come from ~/.netrc. */
const curl = ['curl', '--fail', '--location', '--silent', '--show-error', '--netrc-optional', '--speed-limit', '1', '--speed-time', '30'];

/** With their pauses two minutes: a mirror may first have to fetch the file itself. */
const attempts = 8;

/** Downloads and verifies a file. Throws BUNDLE_BUILD, or the code of the advice, or DISK_FULL; the next run continues from the partial file. */
export async function download(
  { signal, log: logFile }: Pick<BuildContext, 'signal' | 'log'>,
  { url, sha256, path, headers, pauseMs = 1000, advice = forReleases }: Download,
): Promise<void> {
  const directory = dirname(path);
  await mkdir(directory, { recursive: true });
  if ((await sizeOf(path)) > 0 && (await hashFile(path, signal)).sha256 === sha256) return;
  for (let attempt = 1; ; attempt += 1) {
    const continued = (await sizeOf(path)) > 0;
    const argv = [...curl, '--connect-timeout', '20', '--continue-at', '-', '--output', path, '--write-out', '%{http_code}', url];
    const result = await runLocal([...argv, ...(headers ? ['-H', '@-'] : [])], {
      logFile,
      ...(headers && { stdin: headers }),
      ...(signal && { signal }),
    });
    if (result.code === 0) {
      const found = (await hashFile(path, signal)).sha256;
      if (found === sha256) return;
      await rm(path);
      if (!continued) {
        throw new Failure(advice.code, `${url} has the SHA-256 ${found} instead of ${sha256}; the file was deleted`, {
          remedy: advice.wrongChecksum,
        });
      }
    } else if (continued && cannotContinue(result)) await rm(path);
    else if (attempt === attempts || !mayPass(result)) throw await downloadFailure(url, result, advice, directory);
    else await pause(pauseMs * 2 ** (attempt - 1), undefined, { ...(signal && { signal }) }).catch(() => signal?.throwIfAborted());
  }
}

/** Returns a small text. `retries`: how often to try again after a timeout or an error of the server. */
export async function downloadText({ log, signal }: BuildContext, url: string, retries: number): Promise<string> {
  const result = await runLocal([...curl, '--max-time', '10', '--retry', `${retries}`, url], { logFile: log, ...(signal && { signal }) });
  if (result.code !== 0) throw await downloadFailure(url, result, forReleases);
  return result.stdout;
}

async function sizeOf(path: string): Promise<number> {
  return stat(path).then(
    ({ size }) => size,
    () => 0,
  );
}

/** The server does not support ranges, or has a shorter file. */
function cannotContinue({ code, stdout }: RunResult): boolean {
  return code === 33 || code === 36 || stdout === '416';
}

/** Timeouts, broken connections, and errors of the server: 408, 429 and 5xx. */
function mayPass({ code, stdout }: RunResult): boolean {
  return code === 22 ? /^(408|429|5\d\d)$/.test(stdout) : [7, 16, 18, 28, 52, 55, 56, 92].includes(code);
}

async function downloadFailure(url: string, { code, stderr }: RunResult, advice: DownloadAdvice, directory = '.'): Promise<Failure> {
  const reason = /curl: \(\d+\) (.+)/.exec(stderr)?.[1] ?? `curl failed (exit ${code})`;
  if (code === 23) {
    // curl does not say why it cannot write.
    const denied = await access(directory, constants.W_OK).then(
      () => false,
      () => true,
    );
    if (denied) {
      return new Failure(advice.code, `cannot write to ${directory}: permission denied`, {
        remedy: `ls -ld ${directory}; an earlier run as root may have created it`,
      });
    }
    return new Failure('DISK_FULL', `cannot write the download of ${url}: ${reason}`, { remedy: freeSpace(directory) });
  }
  return new Failure(advice.code, `cannot download ${url}: ${reason}`, { remedy: remedyFor(code, reason, advice) });
}

function remedyFor(code: number, reason: string, { missing, refused, unreachable }: DownloadAdvice): string {
  if (/error: 404/.test(reason)) return missing;
  if (code === 22) return refused;
  if ([35, 51, 58, 59, 60, 77, 83].includes(code)) return 'install ca-certificates, and the certificate of your proxy if it has its own';
  return unreachable;
}
