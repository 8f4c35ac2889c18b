/** Reads what spec.proxy and spec.files name on the operator's computer. */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { runLocal } from '../../local/run-local.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import { fileProblem } from '../../model/file-problem.ts';
import type { ExtrasContent, HostExtras, HostFile } from '../../model/host-extras.ts';
import { readLogin, readText } from './read-registries.ts';

/** Throws CLUSTER_FILE if a file cannot be read or a hook cannot be parsed, and PASSWORD_MISSING without a password. */
export async function readExtras({
  proxy,
  files = [],
  hooks = {},
  fencing,
}: HostExtras & Pick<ClusterSpec, 'fencing'>): Promise<ExtrasContent> {
  if (fencing && 'powerOff' in fencing) await checkSyntax('spec.fencing.powerOff', fencing.powerOff);
  for (const [event, list = []] of Object.entries(hooks))
    for (const [index, { run }] of list.entries()) await checkSyntax(`spec.hooks.${event}[${index}].run`, run);
  const use = { what: 'the proxy', key: 'proxy' };
  // Such a file often has the private key too, which stays here.
  const certificates = (text: string) =>
    (text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map((one) => `${one}\n`);
  const proxyCa = proxy?.caFile && certificates(await readText(use, proxy.caFile)).join('');
  if (proxyCa === '') {
    throw new Failure('CLUSTER_FILE', `${proxy?.caFile}, for the proxy, has no certificate in the PEM format`, {
      remedy: 'correct spec.proxy.caFile, or convert it: openssl x509 -inform der -in FILE -out ca.pem',
    });
  }
  return { proxyLogin: proxy?.login && (await readLogin(use, proxy.login)), proxyCa, files: await Promise.all(files.map(withDigest)) };
}

/** Runs nothing of it. Skipped without bash, and with the bash 3 of macOS, which lacks syntax that hosts have. */
async function checkSyntax(key: string, run: string): Promise<void> {
  const script = '((BASH_VERSINFO < 4)) || exec "$BASH" -O extglob -n -c "$1" hook';
  const result = await runLocal(['bash', '-c', script, 'check', run], { env: { BASH_ENV: undefined }, timeoutSeconds: 10 }).catch(
    () => undefined,
  );
  if (result?.code !== 2) return;
  throw new Failure('CLUSTER_FILE', `bash cannot parse ${key}`, {
    findings: result.stderr.trim().replaceAll('hook: -c: ', '').split('\n'),
    remedy: `correct ${key} in the cluster file`,
  });
}

async function withDigest(file: HostFile): Promise<ExtrasContent['files'][number]> {
  const unusable = (why: string) =>
    new Failure('CLUSTER_FILE', `${file.source} ${why}`, { remedy: 'correct spec.files in the cluster file: each entry is one file' });
  try {
    const found = await stat(file.source);
    if (!found.isFile()) throw unusable('is not a regular file');
    const hash = createHash('sha256');
    let start: string | undefined;
    for await (const chunk of createReadStream(file.source)) {
      start ??= chunk.toString('utf8', 0, 256);
      hash.update(chunk);
    }
    if (/^(\ufeff#!|#!.*\r)/.test(start ?? ''))
      throw new Failure('CLUSTER_FILE', `${file.source} was saved for Windows, so Linux cannot run it`, {
        remedy: 'save it with LF line endings, and without a byte order mark',
      });
    return { ...file, sha256: hash.digest('hex'), bytes: found.size };
  } catch (error) {
    throw error instanceof Failure ? error : unusable(fileProblem(error));
  }
}
