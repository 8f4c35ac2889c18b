/** Pulls a public image with curl, where there is no skopeo. It writes the same files. */

import { readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { runLocal } from '../../local/run-local.ts';
import type { Architecture } from '../../model/bundle.ts';
import { Failure } from '../../model/failure.ts';
import { fieldsOf, parseJson } from '../../model/json.ts';
import { Secret } from '../../model/secret.ts';
import type { BuildContext } from '../build-context.ts';
import { sha256 } from '../hash-file.ts';
import { download } from './download.ts';
import { downloadsDirectory } from './official-programs.ts';

export interface ImagePull {
  /** HOST/NAME:TAG or HOST/NAME@DIGEST. */
  readonly place: string;
  readonly tls: boolean;
  readonly architecture: Architecture;
  readonly directory: string;
}

const types = ['oci.image.index.v1', 'oci.image.manifest.v1', 'docker.distribution.manifest.list.v2', 'docker.distribution.manifest.v2'];
const accept = `Accept: ${types.map((type) => `application/vnd.${type}+json`).join(', ')}`;

const digest = z.string().regex(/^sha256:[0-9a-f]{64}$/);
const index = z.object({
  manifests: z.array(z.object({ digest, platform: z.object({ os: z.string(), architecture: z.string() }).optional() })),
});
const image = z.object({ config: z.object({ digest }), layers: z.array(z.object({ digest })) });

/** Verifies all that has a digest. Throws BUNDLE_BUILD or DISK_FULL. */
export async function pullImage(context: BuildContext, { place, tls, architecture, directory }: ImagePull): Promise<void> {
  const [, host = '', name = '', tag = 'latest', pinned] = /^([^/]+)\/([^:@]+)(?::([^@]+))?(?:@(.+))?$/.exec(place) ?? [];
  const base = `${tls ? 'https' : 'http'}://${host.replace(/^docker\.io$/, 'registry-1.docker.io')}/v2/${name}`;
  const path = join(directory, 'manifest.json');
  const failure = (reason: string) =>
    new Failure('BUNDLE_BUILD', `cannot copy the image ${place}: ${reason}`, {
      remedy: 'check the name, the network and HTTPS_PROXY, or use another --mirror. A login or a private CA needs skopeo on this computer',
    });
  let headers = new Secret(accept);
  const curl = async (...args: readonly string[]): Promise<string> => {
    const argv = ['curl', '-sSL', '--proto', '=http,https', '--max-time', '60', '--retry', '2', ...args];
    const { code, stdout, stderr } = await runLocal(argv, { stdin: headers, ...(context.signal && { signal: context.signal }) });
    if (code !== 0) throw failure(/curl: \(\d+\) (.+)/.exec(stderr)?.[1] ?? `curl failed (exit ${code})`);
    return stdout;
  };
  const getManifest = async (reference: string): Promise<unknown> => {
    const get = () => curl('-H', '@-', '-D', '-', '-o', path, '-w', '%{http_code}', `${base}/manifests/${reference}`);
    let answer = await get();
    const realm = answer.endsWith('401') ? tokenUrl(answer, name) : undefined;
    if (realm !== undefined) {
      const { access_token: other, token = other } = fieldsOf(parseJson(await curl('--fail', '--url', realm)));
      headers = new Secret(`${accept}\nAuthorization: Bearer ${token}`);
      answer = await get();
    }
    if (!answer.endsWith('200')) throw failure(`the registry answers ${answer.slice(-3)}`);
    const text = await readFile(path, 'utf8');
    if (reference.startsWith('sha256:') && reference !== `sha256:${sha256(text)}`) throw failure('its manifest has another digest');
    return parseJson(text);
  };
  const first = await getManifest(pinned ?? tag);
  const listed = index.safeParse(first).data?.manifests;
  const chosen = listed?.find(({ platform }) => platform?.os === 'linux' && platform.architecture === architecture);
  if (listed !== undefined && chosen === undefined) throw failure(`no image found for architecture ${architecture}`);
  const { data } = image.safeParse(chosen === undefined ? first : await getManifest(chosen.digest));
  if (data === undefined) throw failure('the answer is not the manifest of an image');
  let asked = Date.now();
  for (const blob of [data.config, ...data.layers]) {
    // A token lasts a minute or more.
    if (Date.now() - asked > 30_000) {
      headers = new Secret(accept);
      await getManifest(`sha256:${sha256(await readFile(path, 'utf8'))}`);
      asked = Date.now();
    }
    const sum = blob.digest.replace('sha256:', '');
    const partial = join(downloadsDirectory(context), `${sha256(place).slice(0, 8)}-${sum}`);
    await download(context, { url: `${base}/blobs/${blob.digest}`, sha256: sum, path: partial, headers });
    await rename(partial, join(directory, sum));
  }
}

/** From `WWW-Authenticate: Bearer realm="…",service="…",scope="…"`. */
function tokenUrl(headers: string, name: string): string | undefined {
  const [challenge = ''] = /^www-authenticate: *bearer .*/im.exec(headers) ?? [];
  const field = (key: string) => new RegExp(`${key}="([^"]*)"`).exec(challenge)?.[1];
  const url = URL.parse(field('realm') ?? '');
  url?.searchParams.set('service', field('service') ?? '');
  url?.searchParams.set('scope', field('scope') ?? `repository:${name}:pull`);
  return url?.href;
}
